import { isDeepStrictEqual } from 'node:util'
import { expect, it } from 'vitest'
import { intervalsOf } from '../../../../src/apps/meters/readers/intervals/intervals.ts'
import type { IntervalOptions } from '../../../../src/apps/meters/readers/intervals/options.ts'
import { EtalonError } from '../../../../src/base/errors.ts'
import { DAMAGES, intervalFile } from '../../../support/interval-files.ts'
import { shortOrLong } from '../../../support/search.ts'

const FILES = shortOrLong(200, 10_000)
type File = ReturnType<typeof intervalFile>

/** The options of a remedy. Where it offers one value, the user takes it. Where it offers a choice, the user knows. */
function advised(remedy: string, { answers }: File): IntervalOptions {
  const named = Object.entries(answers).filter(([name]) => remedy.includes(`--${name}`))
  return Object.fromEntries(
    named.map(([name, answer]) => {
      const offered = new RegExp(`--${name} (\\w+)`).exec(remedy)?.[1]
      return [name, new RegExp(`\\b${answer}\\b`).test(remedy) ? answer : (offered ?? answer)]
    }),
  )
}

/** Returns `read`, `advised`, `refused`, or the description of a fault. */
function outcomeOf(file: File, options: IntervalOptions = {}): string {
  const { damage, language } = file.plan
  try {
    const { energy, direction, marked } = intervalsOf(file.text, { zone: language.zone, ...options })
    const found = { energy, direction, marked: Object.fromEntries(marked.map((it) => [it.status, it.count])) }
    const truth = { ...file.truth, direction: file.truth.direction ?? options.direction ?? null }
    const wrong = (['energy', 'direction', 'marked'] as const).filter((it) => !isDeepStrictEqual(found[it], truth[it]))
    if (wrong.length > 0 || damage === 'reactive') return `wrong ${wrong} with ${JSON.stringify(options)}`
    return Object.keys(options).length > 0 ? 'advised' : 'read'
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    const next = { ...advised(error.remedy, file), ...options }
    // An empty cell in the row of a day is a gap.
    const cause = damage === 'empty' && file.plan.times === 'days' ? 'gap' : damage
    const isTrue = cause !== undefined && DAMAGES[cause].test(error.message)
    if (!isDeepStrictEqual(next, options)) return outcomeOf(file, next)
    return isTrue ? 'refused' : `false cause: ${error.message} ${error.remedy}`
  }
}

/** An option is always needed for a file that has only feed-in, or only a day such as 12/02/2026. */
function isOpen({ plan, text, truth }: File): boolean {
  if (truth.direction === 'export') return true
  const last = text.trimEnd().split('\n').at(-1) ?? ''
  return plan.times !== 'days' && /\b(?:0\d|1[0-2])[/-](?:0\d|1[0-2])[/-]2026/.test(last)
}

it('generated interval data is parsed correctly, or fails with the right reason', () => {
  const results = Array.from({ length: FILES }, (_, seed) => {
    const file = intervalFile(seed)
    return { seed, damage: file.plan.damage, isOpen: isOpen(file), outcome: outcomeOf(file) }
  })
  expect(results.filter((it) => !['read', 'advised', 'refused'].includes(it.outcome))).toEqual([])
  const undamaged = results.filter((it) => it.damage === undefined && !it.isOpen)
  expect(undamaged.filter((it) => it.outcome === 'read').length / undamaged.length).toBeGreaterThanOrEqual(0.9)
}, 600_000)
