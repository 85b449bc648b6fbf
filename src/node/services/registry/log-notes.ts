import { fromUtf8, utf8 } from '../../../base/bytes.ts'
import { unlessDamaged } from '../../../base/damage.ts'
import { readText } from '../../../contracts/engine/block-state.ts'
import { stateOf } from '../../../contracts/engine/system-contracts.ts'
import { contractVersions, GOVERNANCE } from '../../../contracts/governance/model.ts'
import type { Ledger } from '../../../protocol/ports.ts'
import type { Height, HeightRanges } from '../../../protocol/types/index.ts'
import type { LogHold } from '../../../replica/index.ts'
import { stableIn } from '../checkpoints/log-state.ts'

/**
 * What a replica stores about a log, in its ledger. It describes only written blocks, so it stays true in a backup and
 * after a recovery. It is enough to prune without the log's definition.
 */
export interface LogNote {
  /** Heights that are known to have no commands. Nothing is known about the others. */
  readonly quiet: HeightRanges
  /** The lowest `after` with which a service may resume. Absent if the log has no service here. */
  readonly position?: Height | undefined
  /** The version that is in force until a vote changes it. */
  readonly initial?: string | undefined
  /** `checkpointEvery` of each version that has it. */
  readonly intervals: Readonly<Record<string, number>>
  /** The oldest checkpoint that was due above the stable ones when it was noted. */
  readonly due?: Height | undefined
}

export type LogNotes = ReadonlyMap<string, LogNote>

type Reader = Pick<Ledger, 'get' | 'tip'>

/** Returns `undefined` if the notes are damaged. Any log may then have a service that needs any block. */
export function readLogNotes(ledger: Pick<Ledger, 'logNotes'>): LogNotes | undefined {
  return unlessDamaged(() => {
    const bytes = ledger.logNotes()
    return new Map(bytes && (JSON.parse(fromUtf8(bytes) ?? '') as [string, LogNote][]))
  })
}

export const encodeLogNotes = (notes: LogNotes): Uint8Array => utf8(JSON.stringify([...notes]))

/** Returns the first height above a position that may have commands. */
export const nextUnquiet = (quiet: HeightRanges, position: Height): Height =>
  (quiet.find(({ from, to }) => from <= position + 1 && position < to)?.to ?? position) + 1

export interface Checkpointing {
  readonly every: number
  /** The first height of the version in force. */
  readonly from: Height
  /** The heights of the stable checkpoints, oldest first. */
  readonly stable: readonly Height[]
}

/** Returns `undefined` unless the log's version at the newest written block has checkpoints. */
export function checkpointingOf(ledger: Reader, log: string, note: LogNote): Checkpointing | undefined {
  if (Object.keys(note.intervals).length === 0) return undefined
  const { height } = ledger.tip().header
  const governance = stateOf((key) => readText(ledger, key), GOVERNANCE)
  const approved = contractVersions.get(governance, log)?.findLast(({ from }) => from <= height)
  const every = note.intervals[approved?.version ?? note.initial ?? '']
  if (every === undefined) return undefined
  return { every, from: approved?.from ?? 1, stable: stableIn(ledger, log).map((it) => it.height) }
}

/**
 * Returns the blocks that pruning must keep for a log.
 * @param running the lowest position of a service that has not ended
 */
export function holdsOf(ledger: Reader, log: string, note: LogNote, running?: Height): readonly LogHold[] {
  const after = (position: Height | undefined): readonly LogHold[] =>
    position === undefined ? [] : [{ log, needs: nextUnquiet(note.quiet, position), reason: 'service' }]
  const checkpointing = checkpointingOf(ledger, log, note)
  if (checkpointing === undefined) return after(note.position)
  const [older] = checkpointing.stable
  if (older === undefined) return [{ log, needs: checkpointing.from, reason: 'checkpoint' }, ...after(note.position)]
  // A service that has ended can load the checkpoint.
  return [{ log, needs: older + 1, reason: 'checkpoint' }, ...after(running)]
}
