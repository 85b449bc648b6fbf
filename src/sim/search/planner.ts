import type { Random } from '../../base/random.ts'
import { quorumOf } from '../../consensus/index.ts'
import { FAULT_KINDS, type Fault, type FaultKind, LASTING, type Round } from '../faults/fault.ts'
import type { Address } from '../network.ts'
import type { SimMs } from '../scheduler.ts'

const ROUND_MS_MIN = 10_000
const ROUND_MS_SPREAD = 70_000
const QUIET_MS_MIN = 1_000
/** Minimum duration of a fault, in ms. It also bounds the random delay before a sequence of faults starts. */
const FAULT_MS_MIN = 300

/**
 * Probability that a round consists only of ambushes. `BLACKOUTS_CHANCE` is the probability that any other round
 * consists only of blackouts. Both apply only to networks of at least four replicas.
 */
const AMBUSHES_CHANCE = 0.13
const BLACKOUTS_CHANCE = 0.1
/**
 * Probability that an operator restarts all replicas in turn, for a round without ambushes or blackouts in a network of
 * at least four.
 */
const ROLLING_CHANCE = 0.05
const AMBUSH_MS_MIN = 800
const AMBUSH_MS_SPREAD = 3_200
const AMBUSH_HOLD_MS_MIN = 20
const AMBUSH_HOLD_MS_SPREAD = 400
const BLACKOUT_MS_MIN = 4_000
const BLACKOUT_MS_SPREAD = 8_000
const RESTART_MS_MIN = 400
const RESTART_MS_SPREAD = 3_000
/** Roughly how long a replica abstains after it has lost its votes, in ms. */
const AMNESIA_MS = 5_000
const WALL_JUMP_MS_MAX = 10_000

/**
 * Share of quiet periods in which the liveness check runs (liveness-check.ts), and the possible numbers of transactions
 * that it sends to each replica.
 */
const SERVED_CHANCE = 0.4
const SERVED = [3, 3, 3, 20] as const

/** Faults that need a specific replica, specific timing or their own round, and so are not among the usual draws. */
const SPECIAL: readonly FaultKind[] = ['congestion', ...LASTING, 'ambush', 'blackout', 'disk-full', 'stalled-ledger']

/** Possible one-way delays of long-distance links, in ms. */
const FAR_MS = [1, 50, 150, 400, 1_500] as const

/** Draws the rounds of one history. */
export class Planner {
  readonly #random: Random
  readonly #restMsSpread: number
  readonly #n: number
  /** The machines whose disk may lose synced data. There are at most f. */
  readonly #faultyDisks: Address[]
  /**
   * The machines whose clock may exceed the drift bound for a long time. Together with `#faultyDisks`, there are at
   * most f.
   */
  readonly #faultyClocks: readonly Address[]

  constructor(random: Random, n: number, restMsSpread: number) {
    this.#random = random
    this.#restMsSpread = restMsSpread
    this.#n = n
    const bad = this.#shuffled().slice(0, quorumOf(n).f)
    this.#faultyDisks = bad.filter(() => random.chance(0.5))
    this.#faultyClocks = bad.filter((address) => !this.#faultyDisks.includes(address))
  }

  #shuffled(): Address[] {
    const addresses = Array.from({ length: this.#n }, (_, address) => address)
    for (let i = addresses.length - 1; i > 0; i--) {
      const j = this.#random.below(i + 1)
      const moved = addresses[i] as Address
      addresses[i] = addresses[j] as Address
      addresses[j] = moved
    }
    return addresses
  }

  round(): Round {
    const random = this.#random
    const lastsMs = ROUND_MS_MIN + random.below(ROUND_MS_SPREAD)
    const restMs = QUIET_MS_MIN + random.below(this.#restMsSpread)
    const served = random.chance(SERVED_CHANCE) ? { served: random.pick(SERVED) } : {}
    return { lastsMs, restMs, faults: this.#faults(lastsMs), ...served }
  }

  #faults(lastsMs: SimMs): readonly Fault[] {
    const random = this.#random
    if (this.#n >= 4) {
      if (random.chance(AMBUSHES_CHANCE)) return this.ambushes(lastsMs)
      if (random.chance(BLACKOUTS_CHANCE)) return this.#inSequence(lastsMs, (at) => this.#blackout(at))
      if (random.chance(ROLLING_CHANCE)) return this.#rolling(lastsMs)
    }
    return this.mixedFaults(lastsMs)
  }

  /** Draws one to six random faults. Of the `SPECIAL` kinds, it draws only the lasting ones, and only rarely. */
  mixedFaults(lastsMs: SimMs): readonly Fault[] {
    const faults = Array.from({ length: 1 + this.#random.below(6) }, () => this.#fault(lastsMs))
    return faults.sort((a, b) => a.at - b.at)
  }

  #inSequence(lastsMs: SimMs, next: (at: SimMs) => Fault): readonly Fault[] {
    const faults: Fault[] = []
    for (let at = this.#random.below(FAULT_MS_MIN); at < lastsMs - FAULT_MS_MIN; at = faults.at(-1)?.until ?? lastsMs) {
      const fault = next(at)
      faults.push({ ...fault, until: Math.min(lastsMs, fault.until) })
    }
    return faults
  }

  /** Draws a round of ambushes, which leave locks of several regencies. */
  ambushes(lastsMs: SimMs): readonly Fault[] {
    return this.#inSequence(lastsMs, (at) => this.#ambush(at))
  }

  /**
   * Draws a disk loss or a power cut that makes a replica abstain, and a second fault that strikes while the replica
   * abstains or just afterwards. The second is a restart, a power cut or an ambush (rules D3, D4 and T2). The round
   * also begins with a stall of that replica's ledger.
   * @param faultyDisk the only replica that may lose its disk
   */
  amnesia(faultyDisk: Address): readonly Fault[] {
    const random = this.#random
    const loses = random.chance(0.5)
    const target = loses ? faultyDisk : random.below(this.#n)
    const brief = (kind: FaultKind, at: SimMs, targets: readonly Address[] = [target]): Fault => {
      return { kind, at, until: at + FAULT_MS_MIN, targets, parameters: {} }
    }
    // A stalled ledger also makes clients send a stream of transactions, so that several heights are open.
    const stall = { ...brief('stalled-ledger', 0), until: random.pick([FAULT_MS_MIN, AMNESIA_MS]) }
    const first = brief(loses ? 'lost-disk' : 'power', random.below(AMBUSH_MS_MIN))
    const at = first.until + random.below(AMNESIA_MS)
    const second = random.pick([
      brief('restart', at),
      brief('restart', at),
      brief('power', at),
      brief('restart', at, this.#shuffled().slice(0, 2)),
      this.#ambush(at),
    ])
    return [stall, first, second]
  }

  /** Draws an ambush on a random replica (see ambush.ts). */
  #ambush(at: SimMs): Fault {
    const random = this.#random
    const until = at + AMBUSH_MS_MIN + random.below(AMBUSH_MS_SPREAD)
    const holdMs = AMBUSH_HOLD_MS_MIN + random.below(AMBUSH_HOLD_MS_SPREAD)
    const parameters = { accept: random.chance(0.3) ? 1 : 0, holdMs }
    return { kind: 'ambush', at, until, targets: [random.below(this.#n)], parameters }
  }

  /** Draws a blackout that spares one random replica (see blackout.ts). */
  #blackout(at: SimMs): Fault {
    const random = this.#random
    const until = at + BLACKOUT_MS_MIN + random.below(BLACKOUT_MS_SPREAD)
    const parameters = {
      depth: 1 + random.below(8),
      holdMs: random.pick([0, 5, 50, 300]),
      lone: random.chance(0.7) ? 1 : 0,
    }
    return { kind: 'blackout', at, until, targets: [random.below(this.#n)], parameters }
  }

  /** Draws a rolling upgrade, in which each replica in turn shuts down gracefully and restarts. */
  #rolling(lastsMs: SimMs): readonly Fault[] {
    const random = this.#random
    const each = Math.floor(lastsMs / this.#n)
    return this.#shuffled().map((target, index): Fault => {
      const at = index * each + random.below(FAULT_MS_MIN)
      const until = Math.min(lastsMs, at + RESTART_MS_MIN + random.below(RESTART_MS_SPREAD))
      return { kind: 'restart', at, until, targets: [target], parameters: {} }
    })
  }

  #fault(lastsMs: SimMs): Fault {
    const random = this.#random
    const at = random.below(lastsMs - FAULT_MS_MIN)
    const until = at + FAULT_MS_MIN + random.below(lastsMs - at - FAULT_MS_MIN + 1)
    const kind = this.#kind()
    const ends = kind === 'wall-jump' ? Math.min(until, at + FAULT_MS_MIN + random.below(WALL_JUMP_MS_MAX)) : until
    return { kind, at, until: ends, targets: this.#targets(kind), parameters: this.#parameters(kind) }
  }

  #kind(): FaultKind {
    const random = this.#random
    if (this.#faultyDisks.length > 0 && random.chance(0.05)) {
      return random.pick(['rot-log', 'rot-ledger', 'lost-disk', 'old-disk'])
    }
    if (this.#faultyClocks.length > 0 && random.chance(0.05)) return 'jump'
    const usual = FAULT_KINDS.filter((kind) => !SPECIAL.includes(kind))
    // A network with a single replica gets no `wall-jump`, because its wrong clock would determine the block time.
    return random.pick(this.#n === 1 ? usual.filter((kind) => kind !== 'wall-jump') : usual)
  }

  #targets(kind: FaultKind): readonly Address[] {
    if (LASTING.includes(kind)) {
      if (kind === 'jump') return [this.#random.pick(this.#faultyClocks)]
      return this.#faultyDisks.splice(0, 1)
    }
    const shuffled = this.#shuffled()
    if (kind === 'power-all') return shuffled
    // Keep the wrong clocks below a quorum. A quorum of them would shift the block time itself, which no rule can
    // prevent.
    const most = kind === 'wall-jump' ? Math.max(1, quorumOf(this.#n).votes - 1 - this.#faultyClocks.length) : this.#n
    return shuffled.slice(0, 1 + this.#random.below(most))
  }

  #parameters(kind: FaultKind): Readonly<Record<string, number>> {
    const random = this.#random
    const sign = (): number => (random.chance(0.5) ? 1 : -1)
    switch (kind) {
      case 'loss':
        return { percent: 1 + random.below(30) }
      case 'delay':
        return {
          delayMs: random.pick([20, 100, 400]),
          tailPercent: random.below(30),
          tailMs: 200 + random.below(8_000),
        }
      case 'far':
        return { outMs: random.pick(FAR_MS), inMs: random.pick(FAR_MS) }
      case 'duplicate':
        return { percent: 1 + random.below(50) }
      case 'reorder':
        return { jitterMs: random.pick([20, 200, 2_000]) }
      case 'narrow':
        return { outboxBytes: random.pick([600, 2_000, 20_000]) }
      case 'compaction':
        return { step: random.below(5), power: random.chance(0.7) ? 1 : 0 }
      case 'skew':
        return { errorMs: random.below(4_000) - 2_000 }
      case 'jump':
        return { errorMs: sign() * (6_000 + random.below(24_000)) }
      case 'wall-jump':
        return { errorMs: sign() * random.pick([8_000, 70_000, 600_000]) }
      case 'lost-disk':
        return { joined: random.chance(0.5) ? 1 : 0 }
      case 'old-disk':
        return { running: random.chance(0.5) ? 1 : 0 }
      case 'slow-disk':
        return { syncMs: random.pick([20, 200, 1_500]), jitterMs: random.below(500) }
      default:
        return {}
    }
  }
}
