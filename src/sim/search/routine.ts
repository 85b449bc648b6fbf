import type { Random } from '../../base/random.ts'
import { DAY_MS } from '../../base/units.ts'
import { FATES } from '../clients/operators.ts'
import type { Fault, FaultKind, Round } from '../faults/fault.ts'

/** Probabilities that a round has each of these events. */
const CHANCES = { proposal: 0.8, restore: 0.7, rotation: 0.2, jump: 0.5, bridge: 0.25 } as const
/** Possible errors of a time server, in ms. */
const JUMP_MS = [DAY_MS / 2, 365 * DAY_MS, 15 * 365 * DAY_MS] as const
/** Possible times for which a time server is wrong, and the time that a restore takes at least, in ms. */
const WRONG_MS = [300, 4_000, 9_000] as const
const RESTORE_MS_MIN = 300

/** Adds the routine events of a network's life to a round: votes, restores, key rotations and a wrong time server. */
export function withRoutineEvents(round: Round, n: number, random: Random): Round {
  // Ambushes and blackouts depend on exact timing.
  if (round.faults.some(({ kind }) => kind === 'ambush' || kind === 'blackout')) return round
  const { lastsMs } = round
  const faults = [...round.faults]
  const add = (kind: FaultKind, at: number, until: number, parameters: Fault['parameters'] = {}): void => {
    faults.push({ kind, at, until: Math.min(until, lastsMs), targets: [random.below(n)], parameters })
  }
  const early = (): number => random.below(lastsMs / 2)
  while (faults.length < round.faults.length + 2 && random.chance(CHANCES.proposal))
    add('proposal', early(), lastsMs, { fate: random.below(FATES.length) })
  if (random.chance(CHANCES.restore)) {
    const at = early()
    add('restore', at, at + RESTORE_MS_MIN + random.below(lastsMs - at))
  }
  // Several organizations may rotate their keys at about the same time.
  const rotations = random.chance(CHANCES.rotation) ? 1 + random.below(3) : 0
  for (let i = 0; i < rotations; i++) add('key-rotation', early(), lastsMs)
  if (random.chance(CHANCES.jump)) {
    const at = early()
    add('time-server', at, at + random.pick(WRONG_MS), { errorMs: random.pick(JUMP_MS) })
  }
  const bridged = random.chance(CHANCES.bridge) ? { bridged: { first: random.below(n) } } : {}
  return { ...round, ...bridged, faults: faults.sort((a, b) => a.at - b.at) }
}
