import { type ContractChanges, nextVersion } from '../../engine/next-version.js'
import { pki } from '../contract.js'
import { anchorBatchIn } from '../methods/anchor.js'
import { addKey, propose } from '../methods/proposal.js'
import { emergencyRotate, rotate } from '../methods/rotation.js'
import { instrumentIn } from '../queries.js'
import type { PkiRefusal } from '../refusals.js'
import { anchorIn } from './anchor.js'
import { anchoredRoot, anchorRecords, fleetEvents, fleetRefusals } from './anchor-records.js'
import { withAnyRecord } from './arguments.js'
import { directory } from './directory.js'
import { lookUp } from './look-up.js'
import { seriesInChain, seriesOfBatches } from './series.js'
import { verifyWith } from './verify.js'

/** @internal Exported so that TypeScript types can be generated for the contract's methods and queries. */
export const changes = {
  version: '2.1.0',
  methods: {
    propose: withAnyRecord(propose),
    addKey: withAnyRecord(addKey),
    rotate: withAnyRecord(rotate),
    emergencyRotate: withAnyRecord(emergencyRotate),
    anchor: anchorIn(seriesInChain),
    anchorBatch: anchorBatchIn(seriesOfBatches),
    anchorRecords,
  },
  queries: { instrument: instrumentIn(seriesInChain), verify: verifyWith(), anchoredRoot, lookUp, directory },
  events: fleetEvents,
  refusals: fleetRefusals,
} satisfies ContractChanges<PkiRefusal | keyof typeof fleetRefusals>

/** Accepts records in all supported formats, and judges each meter register separately. */
export const pki21 = nextVersion(pki, changes)
