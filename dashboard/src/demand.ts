import { formatDecimal } from './format.ts'
import { t } from './texts.ts'

/** The rules' demands as the built-in algorithms word them. A released algorithm never changes. */
const DEMANDS = [
  ['demandAtMost', /^at most ([\d.]+) %$/],
  ['demandAtLeast', /^at least ([\d.]+) %$/],
  ['demandAxles', /^the speed of each axle differs from their mean by at most ([\d.]+) km\/h$/],
  ['demandReference', /^the speed differs from the reference by at most ([\d.]+) km\/h$/],
] as const

/** Translates what a rule demands. Any other wording is that of a custom algorithm, and is returned as is. */
export function demandText(demand: string): string {
  for (const [key, pattern] of DEMANDS) {
    const limit = pattern.exec(demand)?.[1]
    if (limit !== undefined) return t(key, { limit: formatDecimal(limit) })
  }
  return demand
}
