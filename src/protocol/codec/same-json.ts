import { isTooDeep } from '../../base/json-limits.ts'
import { canonicalText } from './genesis.ts'

/**
 * Returns whether two values are equal as JSON. Key order is ignored, because databases and formatters change it. Files
 * should be parsed with `parseExactJson` first, which rejects duplicate keys. A value that is too deep equals nothing.
 */
export function isSameJson(one: unknown, other: unknown): boolean {
  if (isTooDeep(one) || isTooDeep(other)) return false
  const [first, second] = [JSON.stringify([one]), JSON.stringify([other])]
  if (first.length !== second.length) return false
  return first === second || canonicalText(JSON.parse(first)) === canonicalText(JSON.parse(second))
}
