import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { anchorIn } from '../anchoring/anchor.ts'
import { anchorBatchIn } from '../anchoring/batches.ts'
import { anchoredRoot, anchorRecords, fleetEvents, fleetRefusals } from '../anchoring/fleets.ts'
import { verifyWith } from '../anchoring/verify.ts'
import { pki } from '../contract.ts'
import { instrumentIn } from '../instruments/queries.ts'
import { addKey, propose } from '../keys/proposal.ts'
import { emergencyRotate, rotate } from '../keys/rotation.ts'
import type { PkiRefusal } from '../refusals.ts'
import { withAnyRecord } from './arguments.ts'
import { directory } from './directory.ts'
import { lookUp } from './look-up.ts'
import { seriesInChain, seriesOfBatches } from './series.ts'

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
