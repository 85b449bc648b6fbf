import type { Height } from '../../protocol/types/index.ts'
import type { HashName } from './age/hash-tree.ts'
import type { Round, StampFolder, StoredStamp } from './folder.ts'
import { halfLifeMs } from './renew.ts'
import { newestStamp, stampsOf } from './rounds.ts'

/** A summary of all rounds in a folder. */
export interface Summary {
  /** The stamping progress, indexed by the authority that first stamped the rounds. */
  readonly stamped: Map<string, Progress>
  /** The segments up to and including this number must not change, because they are or may be stamped. */
  sealed: number
  /** The hash algorithm for new rounds. It becomes SHA-512 as soon as any round uses that. */
  hash: HashName
  /** The earliest expiry and the earliest renewal time of any round, or infinity if there are no rounds. */
  expiresMs: number
  renewalDueMs: number
}

/** An authority's progress: the last segment that it stamped, that segment's last block, and the time of the stamp. */
interface Progress {
  readonly segment: number
  readonly height: Height
  readonly timeMs: number
  /** Earlier segments without a stamp, because they or their rounds were damaged. */
  readonly gaps: Set<number>
}

export function renewalDueMs(round: Round, renewBeforeMs: number): number {
  const stamp = newestStamp(round)
  return Math.max(stamp.expiresMs - renewBeforeMs, halfLifeMs(stamp))
}

export function summarize(folder: StampFolder, renewBeforeMs: number, onDamage: (error: Error) => void): Summary {
  const never = Number.POSITIVE_INFINITY
  const summary: Summary = { stamped: new Map(), sealed: 0, hash: 'sha256', expiresMs: never, renewalDueMs: never }
  const rounds = folder.rounds.all((error) => {
    // An unreadable round may cover any segment, so none of the existing segments may change.
    summary.sealed = Math.max(summary.sealed, folder.segments.last())
    onDamage(error)
  })
  for (const [, round] of rounds) {
    const { authority, timeMs } = stampsOf(round)[0] as StoredStamp
    for (const { number, to } of round.segments) {
      const { segment = 0, gaps = new Set<number>() } = summary.stamped.get(authority) ?? {}
      for (let gap = segment + 1; gap < number; gap++) gaps.add(gap)
      gaps.delete(number)
      if (number > segment) summary.stamped.set(authority, { segment: number, height: to, timeMs, gaps })
      summary.sealed = Math.max(summary.sealed, number)
    }
    if (round.chains.some(({ hash }) => hash === 'sha512')) summary.hash = 'sha512'
    summary.expiresMs = Math.min(summary.expiresMs, newestStamp(round).expiresMs)
    summary.renewalDueMs = Math.min(summary.renewalDueMs, renewalDueMs(round, renewBeforeMs))
  }
  return summary
}
