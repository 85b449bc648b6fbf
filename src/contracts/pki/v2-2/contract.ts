import { readIsoTimedRecord } from '../../../metrology/rules/pki/any-record.js'
import { withVerification } from '../../../metrology/rules/pki/findings/verification.js'
import { type ContractChanges, nextVersion } from '../../engine/next-version.js'
import { anchorBatchIn } from '../methods/anchor.js'
import type { PkiRefusal } from '../refusals.js'
import { examineIsoTimedRecord } from '../tasks.js'
import { anchorIn } from '../v2-1/anchor.js'
import { changes as before, pki21 } from '../v2-1/contract.js'
import { verifyWith } from '../v2-1/verify.js'
import { archiveEvents, archiveQueries, archiveRefusals, closeArchive, openArchive } from './archives.js'
import { correctEndorsement, correctSerial, setVerification } from './authority.js'
import { keepingExpiry, ofAddedKey, ofReplacedKey } from './expiry.js'
import { lifeEvents, lifeRefusals } from './life-events.js'
import { exchange, transfer } from './operation.js'
import { bySerial, listingSerial } from './serials.js'
import { seriesInBoth } from './series.js'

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
