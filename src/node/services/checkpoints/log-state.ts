import { readText } from '../../../contracts/engine/block-state.ts'
import type { StateView } from '../../../contracts/engine/contract.ts'
import { stateOf } from '../../../contracts/engine/system-contracts.ts'
import { attestations, type Checkpoint, stableCheckpoints } from '../../../contracts/log/records.ts'
import type { StateReader } from '../../../protocol/ports.ts'

/** Reads a log's checkpoints as of the newest written block. It needs no contract. */

const stateIn = (ledger: StateReader, log: string): StateView => stateOf((key) => readText(ledger, key), log)

/** Returns at most two, oldest first. */
export const stableIn = (ledger: StateReader, log: string): readonly Checkpoint[] =>
  stableCheckpoints.get(stateIn(ledger, log))

/** Returns an organization's newest attestations, oldest first. */
export const attestedIn = (ledger: StateReader, log: string, organization: string): readonly Checkpoint[] =>
  attestations.get(stateIn(ledger, log), organization) ?? []
