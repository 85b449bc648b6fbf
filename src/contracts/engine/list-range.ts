import { type Format, formatGroup, formatRest, type Parts, tryFormat } from './id-format.ts'

/**
 * Interprets the options of `Table.list` for a table with a `format`. Releases up to 0.7.0 used `within` unformatted,
 * and formatted `after` on its own, without the parts in `within`. Existing contracts rely on that interpretation, so
 * it is tried first wherever it can apply.
 */

type Id = string | number | Parts

/** Returns the table's first formatted id with this prefix. */
type FirstId = (prefix: string) => Promise<string | undefined>

export const partsOf = (id: Id = []): Parts => [id].flat()

/** Joins parts into a key prefix, without formatting them. */
export const prefixOf = (parts: Parts): string => parts.map((part) => `${part}/`).join('')

const withNumbers = (parts: Parts): Parts => parts.map((part) => (/^(0|[1-9]\d*)$/.test(`${part}`) ? +part : part))

/**
 * Converts `within` and `after` to a key range. Returns the formatted prefix of the ids to list, and the formatted
 * `after` relative to that prefix.
 */
export async function listRange(
  format: Format,
  firstId: FirstId,
  within: Id | undefined,
  after: Id | undefined,
): Promise<readonly [prefix: string, rest: string | undefined]> {
  const group = partsOf(within)
  const literal = prefixOf(group)
  const formatted = formatGroup(format, group)
  // `within` may hold a number as a string of digits, which may or may not be formatted already. Format it as a number
  // only if the result is the same digits with padding in front.
  const numeric = formatGroup(format, withNumbers(group))
  const padded = numeric?.endsWith(literal) ? numeric : undefined
  const prefixes = typeof within === 'object' ? [formatted] : [literal, formatted, padded]
  const prefix = (await choose(prefixes, async (it) => (await firstId(it)) !== undefined)) ?? literal
  if (after === undefined) return [prefix, undefined]
  if (formatsAlone(format, group, after)) return [prefix, format(after as never)]

  // An already formatted `within` can hold several parts, and its numbers have become strings. Try each plausible way
  // to turn it back into parts, and use the first one that the format accepts.
  const segments = prefix.split('/').slice(0, -1)
  const groups = [...(prefix === literal ? [segments] : []), group, withNumbers(segments), segments.map(() => 1)]
  const restOf = (rest: Parts): string | undefined =>
    groups.reduce<string | undefined>((found, it) => found ?? formatRest(format, it, rest), undefined)

  let rests = [restOf(partsOf(after))]
  // Treat a slash in `after` as a separator only if the stored ids have several parts after the group, and the format
  // keeps all of them.
  const pieces = typeof after === 'string' ? after.split('/') : []
  if (pieces.length > 1 && (await firstId(prefix))?.includes('/', prefix.length)) {
    const split = [withNumbers(pieces), pieces].map(restOf)
    rests = [...split.filter((it) => it?.split('/').length === pieces.length), ...rests]
  }
  const rest = await choose(rests, async (it) => (await firstId(prefix + it)) === prefix + it)
  return [prefix, rest ?? format(after as never)]
}

/**
 * Returns whether `after` can be formatted on its own, without the parts in `group`. It cannot if the format throws, or
 * if the format expects an array of parts and misreads `after` as one.
 */
function formatsAlone(format: Format, group: Parts, after: Id): boolean {
  // Only a string can already be in its stored form. Any other `after` is the rest of an id that starts with `group`,
  // so it is formatted together with those parts.
  if (typeof after !== 'string' && group.length > 0) return false
  const alone = tryFormat(format, after)
  // A format that expects an array sees a string as code units if it indexes it, and as code points if it destructures
  // it. Check for both.
  const misreadings = typeof after === 'string' ? [after.split(''), [...after]] : [[]]
  return alone !== undefined && misreadings.every((parts) => tryFormat(format, parts) !== alone)
}

/**
 * Returns the first candidate that exists in the state, or else the first candidate. A single candidate needs no read.
 */
async function choose(
  candidates: readonly (string | undefined)[],
  isStored: (candidate: string) => Promise<boolean>,
): Promise<string | undefined> {
  const distinct = candidates.filter((it, i): it is string => it !== undefined && candidates.indexOf(it) === i)
  if (distinct.length > 1) {
    for (const candidate of distinct) if (await isStored(candidate)) return candidate
  }
  return distinct[0]
}
