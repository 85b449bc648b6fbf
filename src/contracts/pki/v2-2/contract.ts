import { readIsoTimedRecord } from '../../../metrology/rules/pki/any-record.ts'
import { withVerification } from '../../../metrology/rules/pki/findings/verification.ts'
import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { anchorBatchIn } from '../methods/anchor.ts'
import type { PkiRefusal } from '../refusals.ts'
import { examineIsoTimedRecord } from '../tasks.ts'
import { anchorIn } from '../v2-1/anchor.ts'
import { changes as before, pki21 } from '../v2-1/contract.ts'
import { verifyWith } from '../v2-1/verify.ts'
import { archiveEvents, archiveQueries, archiveRefusals, closeArchive, openArchive } from './archives.ts'
import { correctEndorsement, correctSerial, setVerification } from './authority.ts'
import { keepingExpiry, ofAddedKey, ofReplacedKey } from './expiry.ts'
import { lifeEvents, lifeRefusals } from './life-events.ts'
import { exchange, transfer } from './operation.ts'
import { bySerial, listingSerial } from './serials.ts'
import { seriesInBoth } from './series.ts'

const refusals = { ...archiveRefusals, ...lifeRefusals }

/** @internal Exported so that TypeScript types can be generated for the contract's methods and queries. */
export const changes = {
  version: '2.2.0',
  methods: {
    propose: listingSerial(before.methods.propose),
    addKey: keepingExpiry(before.methods.addKey, ofAddedKey),
    rotate: keepingExpiry(before.methods.rotate, ofReplacedKey),
    emergencyRotate: keepingExpiry(before.methods.emergencyRotate, ofReplacedKey),
    anchor: anchorIn(seriesInBoth, withVerification, examineIsoTimedRecord),
    anchorBatch: anchorBatchIn(seriesInBoth),
    openArchive,
    closeArchive,
    setVerification,
    transfer,
    exchange,
    correctSerial,
    correctEndorsement,
  },
  queries: { verify: verifyWith(withVerification, readIsoTimedRecord), bySerial, ...archiveQueries },
  events: { ...archiveEvents, ...lifeEvents },
  refusals,
} satisfies ContractChanges<PkiRefusal | keyof typeof refusals>

/**
 * Adds archives and instrument lifecycle events, and stores counters where programs from every release can read them.
 */
export const pki22 = nextVersion(pki21, changes)
