import type { Random } from '../../base/random.ts'
import { quorumOf } from '../../consensus/index.ts'
import { SPREADING_STRATEGIES, type Strategy } from '../adversary/strategies.ts'
import type { Fault, Round } from '../faults/fault.ts'

/** Share of the histories with limited links in which one member uploads, and of those in which a liar takes part. */
const UPLOADS_CHANCE = 0.6
const LIAR_CHANCE = 0.6
/** Uploads take much CPU time, so only the first rounds have one. An ambush needs its round to itself. */
const UPLOAD_ROUNDS = 4
/** Possible speeds of the author's uplink, in Mbit/s. Most of its peers are faster. */
const AUTHOR_MBIT = [0.5, 0.75] as const
const UPLOAD_MS = 12_000
/** An upload begins this long before the round's first fault, which then strikes while batches are spread, in ms. */
const LEAD_MS = [2_000, 5_000, 8_000] as const

/** The parts of a plan that uploads depend on. */
interface History {
  readonly n: number
  readonly rounds: readonly Round[]
  readonly lines?: readonly unknown[]
  readonly adversaries?: readonly { readonly strategy: Strategy }[]
}

const isAboutSpreading = (strategy: Strategy | undefined): boolean =>
  SPREADING_STRATEGIES.some((one) => one === strategy)

/** Returns whether a history gets uploads that make a member compress and spread its batches (rules L9 and L11). */
export const drawsUploads = ({ n, lines, adversaries }: History, random: Random): boolean =>
  quorumOf(n).f > 0 &&
  (isAboutSpreading(adversaries?.[0]?.strategy) || (lines !== undefined && random.chance(UPLOADS_CHANCE)))

/** Draws a liar for a history with uploads, or none. */
export const drawLiar = (random: Random): Strategy | undefined =>
  random.chance(LIAR_CHANCE) ? random.pick(SPREADING_STRATEGIES) : undefined

/** Makes one member at a time fill its uplink. */
export function withUploads<Plan extends History>(plan: Plan, random: Random): Plan {
  const first = random.below(plan.n)
  // After a failure, an author does not spread for a minute. So the members take turns.
  const rounds = plan.rounds.map((round, i) =>
    i < UPLOAD_ROUNDS && round.faults.every(({ kind }) => kind !== 'ambush')
      ? withUpload(round, (first + i) % plan.n, random)
      : round,
  )
  return { ...plan, rounds }
}

function withUpload({ faults, lastsMs, ...round }: Round, author: number, random: Random): Round {
  const byMs = Math.max(0, random.pick(LEAD_MS) - (faults[0]?.at ?? lastsMs))
  const later = faults.map((fault) => ({ ...fault, at: fault.at + byMs, until: fault.until + byMs }))
  const at = Math.max(0, (later[0]?.at ?? 0) - Math.max(...LEAD_MS))
  const parameters = { upMbit: random.pick(AUTHOR_MBIT), uploadMs: Math.min(UPLOAD_MS, lastsMs + byMs - at) }
  const upload: Fault = { kind: 'congestion', at, until: lastsMs + byMs, targets: [author], parameters }
  return { ...round, lastsMs: lastsMs + byMs, faults: [upload, ...later] }
}
