import { readText } from '../../../../contracts/engine/block-state.js'
import type { StateView } from '../../../../contracts/engine/contract.js'
import { stateOf } from '../../../../contracts/engine/system-contracts.js'
import { attestations, type Checkpoint, stableCheckpoints } from '../../../../contracts/log/records.js'
import type { StateReader } from '../../../../protocol/ports.js'

/** Reads a log's checkpoints as of the newest written block. It needs no contract. */

const stateIn = (ledger: StateReader, log: string): StateView => stateOf((key) => readText(ledger, key), log)

/** Returns at most two, oldest first. */
export const stableIn = (ledger: StateReader, log: string): readonly Checkpoint[] =>
  stableCheckpoints.get(stateIn(ledger, log))

/** Returns an organization's newest attestations, oldest first. */
export const attestedIn = (ledger: StateReader, log: string, organization: string): readonly Checkpoint[] =>
  attestations.get(stateIn(ledger, log), organization) ?? []
