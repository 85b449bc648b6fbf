import { Random } from '../../base/random.ts'
import type { ReplicaId } from '../../protocol/types/index.ts'
import type { Fault } from '../faults/fault.ts'
import { type Address, GOOD_LINK } from '../network.ts'
import { type BatchOptions, failuresOf } from './batch.ts'
import type { Plan } from './plan.ts'
import type { Done, Task } from './worker.ts'
import { WorkerPool } from './worker-pool.ts'

/** Number of replicas in a Twins network. The second twin runs on an additional machine. */
const N = 4
const MACHINES = N + 1
/** Duration of a round, in ms. It is long enough for a stalled regency to time out and for the next one to begin. */
const TWINS_ROUND_MS = 4_000
/** Maximum duration of a scenario, in hours. */
const HOURS = 1
/**
 * Maximum number of rounds of a run. Each round multiplies the scenarios by 122, or by 16 if the halves are disjoint.
 */
export const TWINS_ROUNDS_MAX = { all: 2, disjoint: 3, sample: 4 } as const

/** The half of the network with which a machine can communicate in one round. */
type Side = 'a' | 'b' | 'both'

const SIDES: readonly Side[] = ['a', 'b', 'both']

/**
 * All partitions of five machines. Each machine reaches half a, half b, or both. To avoid mirror images, the first
 * machine that does not reach both is always in half a.
 */
const PARTITIONS: readonly (readonly Side[])[] = partitions()

/** Returns the indexes of all partitions or, if `disjoint`, of those in which no machine reaches both halves. */
const partitionNumbers = (disjoint: boolean): readonly number[] =>
  PARTITIONS.flatMap((sides, number) => (disjoint && sides.includes('both') ? [] : number))

/**
 * One Twins scenario (Bano et al., OPODIS 2021). `twins` lists the replicas that also run on a second machine. For each
 * round, `rounds` gives the half that each machine reaches, indexed by address, with the second twin last.
 */
export interface TwinsScenario {
  readonly twins: readonly ReplicaId[]
  readonly rounds: readonly (readonly Side[])[]
}

export interface TwinsOptions {
  readonly rounds: number
  /** Runs only the scenarios in which no machine reaches both halves. */
  readonly disjoint: boolean
  /** Number of scenarios to sample at random, using `firstSeed` as the seed. By default, all scenarios run. */
  readonly sample?: number
  readonly firstSeed: number
  readonly onDone?: BatchOptions['onDone']
}

export interface TwinsFailure {
  readonly scenario: TwinsScenario
  readonly seed: number
  readonly kind: string
  readonly detail: string
}

export interface TwinsResult {
  /**
   * Number of distinct scenarios with this many rounds. Scenarios that differ only in the numbering of the machines
   * count once.
   */
  readonly enumerated: number
  /** Number of scenarios that were run. */
  readonly scenarios: number
  readonly violations: number
  readonly seconds: number
  readonly acknowledged: number
  readonly blocks: number
  readonly failures: readonly TwinsFailure[]
}

/** A permutation of the machines, given as each machine's new address. */
type Renaming = readonly Address[]

function partitions(): readonly (readonly Side[])[] {
  const all: Side[][] = [[]]
  for (let machine = 0; machine < MACHINES; machine++) {
    all.push(...all.splice(0).flatMap((sides) => SIDES.map((side) => [...sides, side])))
  }
  return all.filter((sides) => sides.find((side) => side !== 'both') !== 'b')
}

const numbers = new Map(PARTITIONS.map((sides, number) => [sides.join(), number]))

/** Returns the index of a partition after a renaming, with its halves swapped if needed. */
function renamed(partition: readonly Side[], to: Renaming): number {
  const image: Side[] = new Array(MACHINES)
  for (const [address, side] of partition.entries()) image[to[address] as number] = side
  if (image.find((side) => side !== 'both') !== 'b') return numbers.get(image.join()) as number
  const swapped = image.map((side) => (side === 'both' ? side : side === 'a' ? 'b' : 'a'))
  return numbers.get(swapped.join()) as number
}

/** For each renaming, maps the index of each partition to the index of the renamed partition. */
const imagesOf = (renamings: readonly Renaming[]): readonly (readonly number[])[] =>
  renamings.map((to) => PARTITIONS.map((partition) => renamed(partition, to)))

/** Returns all renamings of interchangeable replicas: those that lead none of the regencies from 0 to `rounds`. */
function alike(rounds: number): readonly Renaming[] {
  const identity = Array.from({ length: N }, (_, replica) => replica)
  const same = identity.filter((replica) => replica > rounds)
  const arrange = (left: readonly number[]): readonly number[][] =>
    left.length === 0
      ? [[]]
      : left.flatMap((first) => arrange(left.filter((other) => other !== first)).map((rest) => [first, ...rest]))
  return arrange(same).map((order) => [...identity.slice(0, N - same.length), ...order])
}

/**
 * Returns the replicas to twin, one from each group of interchangeable replicas. Each comes with `images`: the result
 * of `imagesOf` for the renamings under which that replica remains the twinned one.
 */
function twinned(
  rounds: number,
): readonly { readonly twin: ReplicaId; readonly images: readonly (readonly number[])[] }[] {
  const symmetries = alike(rounds)
  return Array.from({ length: N }, (_, twin) => twin)
    .filter((twin) => !symmetries.some((to) => (to[twin] as number) < twin))
    .map((twin) => {
      const own = symmetries
        .filter((to) => to[twin] === twin)
        .flatMap((to) => [
          [...to, N],
          [...to.slice(0, twin), N, ...to.slice(twin + 1), twin],
        ])
      return { twin, images: imagesOf(own) }
    })
}

/** Counts the scenarios up to renaming, using Burnside's lemma. */
export function countTwins(rounds: number, disjoint = false): number {
  const allowed = partitionNumbers(disjoint)
  const fixed = (image: readonly number[]): number => allowed.filter((from) => image[from] === from).length
  return twinned(rounds).reduce(
    (sum, { images }) => sum + images.reduce((all, image) => all + fixed(image) ** rounds, 0) / images.length,
    0,
  )
}

/** Decodes the partitions of a scenario's rounds from its number, first round first. */
const digitsOf = (code: number, rounds: number, base = PARTITIONS.length): readonly number[] =>
  Array.from({ length: rounds }, (_, round) => Math.floor(code / base ** round) % base)

/** Returns a scenario's 1-based number among all scenarios, ordered by twin. It is also the seed of its history. */
const seedOf = (twin: ReplicaId, digits: readonly number[]): number =>
  1 +
  twin * PARTITIONS.length ** digits.length +
  digits.reduce((sum, digit, at) => sum + digit * PARTITIONS.length ** at, 0)

export function twinsScenario(seed: number, rounds: number): TwinsScenario {
  const each = PARTITIONS.length ** rounds
  const twin = Math.floor((seed - 1) / each)
  const digits = digitsOf((seed - 1) % each, rounds)
  return { twins: [twin], rounds: digits.map((digit) => PARTITIONS[digit] as readonly Side[]) }
}

/** Returns the smallest of the scenarios that are equal up to renaming. */
function canonical(digits: readonly number[], images: readonly (readonly number[])[]): readonly number[] {
  return images
    .map((image) => digits.map((digit) => image[digit] as number))
    .reduce((best, other) => (isLess(other, best) ? other : best), digits)
}

function isLess(a: readonly number[], b: readonly number[]): boolean {
  const at = a.findIndex((digit, index) => digit !== b[index])
  return at >= 0 && (a[at] as number) < (b[at] as number)
}

/**
 * Returns the seeds of all scenarios with the given number of rounds and one twinned replica, one per equivalence
 * class.
 */
export function enumerateTwins(rounds: number, disjoint = false): readonly number[] {
  const allowed = partitionNumbers(disjoint)
  const seeds: number[] = []
  for (const { twin, images } of twinned(rounds)) {
    for (let code = 0; code < allowed.length ** rounds; code++) {
      const digits = digitsOf(code, rounds, allowed.length).map((digit) => allowed[digit] as number)
      if (!isLess(canonical(digits, images), digits)) seeds.push(seedOf(twin, digits))
    }
  }
  return seeds
}

/** Returns the seeds of a random sample of up to `amount` distinct scenarios. */
export function sampleTwins(rounds: number, amount: number, seed: number, disjoint = false): readonly number[] {
  const allowed = partitionNumbers(disjoint)
  const random = new Random(seed)
  const kinds = twinned(rounds)
  const chosen = new Set<number>()
  const wanted = Math.min(amount, countTwins(rounds, disjoint))
  while (chosen.size < wanted) {
    const { twin, images } = random.pick(kinds)
    const digits = Array.from({ length: rounds }, () => random.pick(allowed))
    chosen.add(seedOf(twin, canonical(digits, images)))
  }
  return [...chosen]
}

/** Converts a scenario to a plan of faults. */
export function planOfTwins({ twins, rounds }: TwinsScenario): Plan {
  const faults = rounds.map((sides, round): Fault => {
    const addresses = sides.map((_, address) => address)
    const targets = addresses.filter((address) => sides[address] === 'b')
    const both = addresses.reduce((mask, address) => mask | (sides[address] === 'both' ? 1 << address : 0), 0)
    const at = round * TWINS_ROUND_MS
    return { kind: 'split', at, until: at + TWINS_ROUND_MS, targets, parameters: { both } }
  })
  return { n: N, twins, link: GOOD_LINK, rounds: [{ lastsMs: rounds.length * TWINS_ROUND_MS, restMs: 0, faults }] }
}

/** Runs all or some scenarios in worker threads. The seed of a scenario is its number, so a sample can be replayed. */
export async function runTwins({ rounds, disjoint, sample, firstSeed, onDone }: TwinsOptions): Promise<TwinsResult> {
  const startMs = performance.now()
  const seeds =
    sample === undefined ? enumerateTwins(rounds, disjoint) : sampleTwins(rounds, sample, firstSeed, disjoint)
  const tasks = seeds.map(
    (seed): Task => ({ seed, hours: HOURS, plan: planOfTwins(twinsScenario(seed, rounds)), twice: false }),
  )
  const pool = new WorkerPool<Task, Done>(new URL('./worker.js', import.meta.url))
  let count = 0
  const note = (one: Done): boolean => {
    count += 1
    onDone?.(count, failuresOf(one))
    return false
  }
  const done = await pool.run(tasks, note).finally(() => pool.close())
  const failures = done
    .flatMap(failuresOf)
    .sort((a, b) => a.seed - b.seed)
    .map(({ seed, kind, detail }) => ({ scenario: twinsScenario(seed, rounds), seed, kind, detail }))
  return {
    enumerated: countTwins(rounds, disjoint),
    scenarios: done.length,
    violations: failures.length,
    seconds: Math.round((performance.now() - startMs) / 100) / 10,
    acknowledged: done.reduce((sum, { result }) => sum + result.acknowledged, 0),
    blocks: done.reduce((sum, { result }) => sum + result.height, 0),
    failures,
  }
}
