import { EtalonError } from '../../base/errors.ts'
import {
  compareDecimals,
  type Decimal,
  multiplyDecimals,
  parseDecimal,
  subtractDecimals,
} from '../../metrology/formats/frozen/decimal.ts'
import type { Computed } from '../../sealed/contracts/measuring/algorithms/algorithm.ts'

/**
 * Compares a program's result with one from a native build or a reference table. The reference has the shape of a
 * result, but may leave out any entry or field. Numbers must be equal unless the reference gives a `tolerance`, either
 * in an entry or at the top level for all entries.
 */

type Fields = Readonly<Record<string, unknown>>

export interface ExpectedResult {
  /** The name that identifies the expected result in messages. */
  readonly source: string
  readonly document: Fields
}

/** The field that identifies an entry of each list. */
const KEYS = { values: 'name', checks: 'rule', amounts: 'name' } as const
const NUMBER_FIELDS = ['value', 'uncertainty', 'amount', 'coverageFactor', 'coverageProbability']
/** The maximum number of differences listed in an error message. */
const DIFFERENCES_SHOWN_MAX = 5

const EXAMPLE = '{"values": [{"name": "heat", "value": "72.04", "tolerance": "0.005"}]}'
const malformed = (source: string, problem: string): EtalonError =>
  new EtalonError('cli/bad-arguments', `${source}: ${problem}`, { remedy: `State a result such as ${EXAMPLE}.` })

const magnitude = ({ unscaled, places }: Decimal): Decimal => ({
  unscaled: unscaled < 0n ? -unscaled : unscaled,
  places,
})

function numberOf(source: string, value: unknown): Decimal {
  const number = typeof value === 'string' || typeof value === 'number' ? parseDecimal(`${value}`.trim()) : undefined
  if (number === undefined) throw malformed(source, `${JSON.stringify(value)} is not a number`)
  return number
}

/**
 * Returns whether a number is within a tolerance of the expected one.
 * @param tolerance either an absolute amount, or a percentage of the expected number such as `0.01%`
 */
function isWithin(source: string, actual: unknown, expected: unknown, tolerance: unknown): boolean {
  const wanted = numberOf(source, expected)
  const isRelative = typeof tolerance === 'string' && tolerance.endsWith('%')
  const bound = numberOf(source, isRelative ? tolerance.slice(0, -1) : tolerance)
  if (bound.unscaled < 0n) throw malformed(source, `the tolerance ${tolerance} is negative`)
  const allowed = isRelative ? multiplyDecimals(magnitude(wanted), { ...bound, places: bound.places + 2 }) : bound
  return compareDecimals(magnitude(subtractDecimals(numberOf(source, actual), wanted)), allowed) <= 0
}

/**
 * Returns the differences between an expected entry and the actual one. It removes the actual entry from `unmatched`,
 * so that entries with the same name are paired in order.
 */
function differencesOf(source: string, key: string, expected: Fields, unmatched: Fields[]): readonly string[] {
  const { [key]: name, tolerance, ...fields } = expected
  if (typeof name !== 'string' || Object.keys(fields).length === 0)
    throw malformed(source, `each entry needs a "${key}" and a field to compare`)
  const at = unmatched.findIndex((entry) => entry[key] === name)
  if (at === -1) return [`${name} is missing`]
  const [entry] = unmatched.splice(at, 1) as [Fields]
  return Object.entries(fields).flatMap(([field, wanted]) => {
    if (!Object.hasOwn(entry, field)) return `${name} has no ${field}`
    const actual = entry[field]
    const matches = NUMBER_FIELDS.includes(field) ? isWithin(source, actual, wanted, tolerance) : actual === wanted
    return matches ? [] : `${name} has ${field} ${JSON.stringify(actual)} instead of ${JSON.stringify(wanted)}`
  })
}

/**
 * Throws unless a result matches the expected one.
 * @returns the number of entries that were compared, which is at least 1
 * @throws EtalonError `measure/vector-differs`, `cli/bad-arguments`
 */
export function demandExpected(vector: string, result: Computed, { source, document }: ExpectedResult): number {
  const { tolerance = 0, ...lists } = document
  const compared = Object.entries(lists).flatMap(([list, entries]) => {
    if (!Object.hasOwn(KEYS, list) || !Array.isArray(entries))
      throw malformed(source, `${JSON.stringify(list)} is not one of the lists values, checks and amounts`)
    const kind = list as keyof typeof KEYS
    const unmatched: Fields[] = [...result[kind]]
    return entries.map((entry: Fields) => differencesOf(source, KEYS[kind], { tolerance, ...entry }, unmatched))
  })
  if (compared.length === 0) throw malformed(source, 'it states nothing to compare')
  const differences = compared.flat()
  if (differences.length === 0) return compared.length
  const shown = differences.slice(0, DIFFERENCES_SHOWN_MAX)
  if (differences.length > shown.length) shown.push(`and ${differences.length - shown.length} more`)
  throw new EtalonError('measure/vector-differs', `${vector} does not match ${source}: ${shown.join('; ')}`, {
    remedy: 'If only the last digits differ, add a "tolerance" such as "0.005" or "0.01%" to the expected result.',
  })
}
