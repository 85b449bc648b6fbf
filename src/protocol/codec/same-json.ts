import { canonicalText } from './genesis.js'

/**
 * Returns whether two values are the same in JSON. The order of the members of an object has no meaning there, and
 * databases and formatters change it. Parse a file with `parseExactJson`, which refuses duplicate members.
 */
export function isSameJson(one: unknown, other: unknown): boolean {
  const [first, second] = [JSON.stringify([one]), JSON.stringify([other])]
  if (first.length !== second.length) return false
  return first === second || canonicalText(JSON.parse(first)) === canonicalText(JSON.parse(second))
}
