import { readIsoTimedRecord } from '../../../metrology/rules/pki/any-record.ts'
import { withVerification } from '../../../metrology/rules/pki/findings/verification.ts'
import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { anchorIn } from '../anchoring/anchor.ts'
import { archiveEvents, archiveQueries, archiveRefusals, closeArchive, openArchive } from '../anchoring/archives.ts'
import { anchorBatchIn } from '../anchoring/batches.ts'
import { verifyWith } from '../anchoring/verify.ts'
import { correctEndorsement, correctSerial, setVerification } from '../instruments/corrections.ts'
import { exchange, transfer } from '../instruments/operation.ts'
import { bySerial, listingSerial } from '../instruments/serials.ts'
import { keepingExpiry, ofAddedKey, ofReplacedKey } from '../keys/expiry.ts'
import type { PkiRefusal } from '../refusals.ts'
import { examineIsoTimedRecord } from '../tasks.ts'
import { changes as before, pki21 } from '../v2-1/contract.ts'
import { lifeEvents, lifeRefusals } from './life-events.ts'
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
