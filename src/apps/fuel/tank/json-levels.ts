import { EtalonError } from '../../../base/errors.ts'
import { FILE_JSON } from '../../../base/file-json.ts'
import { jsonExcess } from '../../../base/json-limits.ts'
import type { TankLevels } from '../commitments.ts'
import { FULL_PPM, LEVEL_PPM_MIN } from './log.ts'

/** Reads the levels before and after one refuel from two JSON arrays. */

export const isJson = (text: string): boolean => /^(?:\{|\[\s*[\d[\]{"])/.test(text.trimStart())

const LISTS = 'Write {"before": […], "after": […]} with many levels each, in ppm of the tank, or use --percent.'

/**
 * Parses the `before` and `after` arrays in a JSON file, and returns the levels in ppm.
 * @throws EtalonError `cli/bad-arguments`
 */
export function parseLists(text: string, isPercent: boolean): TankLevels {
  const bad = (why: string) => new EtalonError('cli/bad-arguments', why, { remedy: LISTS })
  const lists = parseJson(text)
  const [before = [], after = []] = [lists.before, lists.after].map((levels) => {
    if (!Array.isArray(levels) || levels.some((it) => typeof it !== 'number')) {
      throw bad('`before` and `after` must be lists of numbers')
    }
    return levels.map((level: number) => (isPercent ? Math.round(level * 10_000) : level))
  })
  const all = [...before, ...after]
  if (all.some((it) => it > FULL_PPM)) throw bad('a level is above 100 % of the tank')
  if (!isPercent && all.some((it) => it > 0) && all.every((it) => it < LEVEL_PPM_MIN)) {
    throw bad('the levels are too small for ppm of the tank; if they are in per cent, use --percent')
  }
  if (!all.every(Number.isSafeInteger)) throw bad('levels in ppm must be whole numbers')
  return { before, after }
}

function parseJson(text: string): Partial<Record<keyof TankLevels, unknown>> {
  const excess = jsonExcess(text, FILE_JSON)
  if (excess !== undefined) throw new EtalonError('cli/bad-arguments', `the file has ${excess}`, { remedy: LISTS })
  try {
    return JSON.parse(text) as Partial<Record<keyof TankLevels, unknown>>
  } catch (cause) {
    throw new EtalonError('cli/bad-arguments', 'the file is not valid JSON', { remedy: LISTS, cause })
  }
}

export function badLevels(path: string, why: string): EtalonError {
  return new EtalonError('cli/bad-arguments', `${path}: ${why}`, { remedy: LISTS })
}
