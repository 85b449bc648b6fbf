/** The searches that the tests run briefly, and `npm run model` at any length. */
import { Random } from '../../src/base/random.ts'
import { Disagreement } from './compare.ts'
import { HISTORIES } from './histories.ts'
import { Lockstep } from './lockstep.ts'
import { PLANTS, type Plant, type PlantName } from './plants.ts'
import { VARIANTS, type Variant } from './variants.ts'
import { report, scopeText, type Walk, walkOnce } from './walk.ts'

/** Runs are numbered, and the number is the seed. */
export interface Runs {
  readonly first: number
  readonly runs: number
}

const numbers = ({ first, runs }: Runs): number[] => Array.from({ length: runs }, (_, i) => first + i)

/** @returns the number of certificates in all runs @throws with a shortened schedule if a property is violated */
export function walkMany(walk: Walk, runs: Runs): number {
  let certificates = 0
  for (const run of numbers(runs)) {
    const found = walkOnce(walk, run)
    if (found.broken !== '') throw new Error(report(run, found))
    certificates += found.state.certificates.length
  }
  return certificates
}

/** The walks that can drive real cores. A core serves one view. */
export const CORE_VARIANTS: readonly Variant[] = VARIANTS.filter(
  ({ walk }) => (walk.scope.change ?? walk.beginning?.scope.change ?? 0) === 0,
).map(({ name, walk }) => ({ name, walk: { ...walk, scope: { ...walk.scope, change: 0 }, progress: false } }))

/** @returns the number of compared messages by kind, and of decisions @throws if the cores and the model disagree */
export function driveCores(walk: Walk, runs: Runs): Record<string, number> {
  const sums: Record<string, number> = {}
  for (const run of numbers(runs)) {
    for (const [kind, count] of Object.entries(driveOnce(walk, run))) sums[kind] = (sums[kind] ?? 0) + count
  }
  return sums
}

function driveOnce(walk: Walk, run: number): Record<string, number> {
  const random = new Random(run)
  const planned = [...(walk.beginning?.actions ?? [])]
  const lines: string[] = []
  let counts = {}
  // A real leader proposes as early as it may. It takes the value that the written history gives it next.
  const choose = (x: number, k: number): number =>
    planned.find((next) => next.kind === 'propose' && next.x === x && next.a === k)?.b ?? 1 + random.below(2)
  try {
    const { broken } = walkOnce(walk, run, (s, c) => {
      const lockstep = new Lockstep(s, c, choose)
      counts = lockstep.comparison.counts
      lines.push(scopeText(c))
      return (action) => {
        lines.push(JSON.stringify(action))
        const isDone = lockstep.perform(action)
        planned.shift()
        return isDone
      }
    })
    if (broken !== '') throw new Disagreement(broken)
  } catch (cause) {
    throw new Error([`run ${run}: ${cause}`, ...lines].join('\n  '), { cause })
  }
  return counts
}

export function walkWith(name: PlantName): Walk {
  const { scope, from, only }: Plant = PLANTS[name]
  const walk: Walk = { scope: { ...scope, plant: name }, ...(only === undefined ? {} : { only }) }
  if (from === undefined) return walk
  const history = HISTORIES.find((one) => one.name === from[0])
  if (history === undefined) throw new Error(`there is no history ${from[0]}`)
  const beginning = { scope: history.scope, actions: history.actions.slice(0, from[1]) }
  return { ...walk, beginning, steps: from[1] + 60 }
}

/** Returns the first run that reveals a planted bug. */
export const firstRunOf = (name: PlantName, runs: Runs): number | undefined =>
  numbers(runs).find((run) => walkOnce(walkWith(name), run).broken !== '')
