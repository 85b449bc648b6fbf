/**
 * Formats partial ids, for listing a table by the leading parts of its ids. A table's `format` accepts only whole ids,
 * and declares neither the number nor the types of their parts. These functions therefore complete a partial id with
 * placeholders, and compare the resulting keys.
 */

export type Parts = readonly (string | number)[]
export type Format = (id: never) => string

/** Every combination of up to three placeholders, each a string (s) or a number (n). */
const PLACEHOLDER_TYPES = ['s', 'n', 'ss', 'sn', 'ns', 'nn', 'sss', 'ssn', 'sns', 'snn', 'nss', 'nsn', 'nns', 'nnn']

/** Returns the formatted id, or `undefined` if the format rejects it. */
export function tryFormat(format: Format, id: unknown): string | undefined {
  try {
    return String(format(id as never))
  } catch {
    return undefined
  }
}

/**
 * Returns the key prefix, ending in a slash, shared by all formatted ids that start with the parts in `group`. Returns
 * `undefined` if there is no such prefix, for example because the format reorders the parts.
 */
export function formatGroup(format: Format, group: Parts): string | undefined {
  const last = group.at(-1)
  if (last === undefined) return ''
  const sibling = group.with(-1, typeof last === 'number' ? Math.abs(last - 1) : `${last}1`)
  for (const types of PLACEHOLDER_TYPES) {
    const complete = (parts: Parts, digit: number): string | undefined =>
      tryFormat(format, [...parts, ...[...types].map((type) => (type === 'n' ? digit : `${digit}`))])
    const segments = complete(group, 1)?.split('/')
    if (segments === undefined) continue
    // The prefix ends with the last segment that depends on the group, and must not depend on the placeholders.
    const others = complete(sibling, 1)?.split('/')
    const length = others ? segments.findLastIndex((segment, i) => segment !== others[i]) + 1 : group.length
    const prefix = `${segments.slice(0, length).join('/')}/`
    if (length > 0 && complete(group, 2)?.startsWith(prefix)) return prefix
  }
  return undefined
}

/** Formats the parts of an id that follow `group`. Returns `undefined` if the format cannot separate them. */
export function formatRest(format: Format, group: Parts, rest: Parts): string | undefined {
  const prefix = formatGroup(format, group)
  const id = tryFormat(format, [...group, ...rest])
  return prefix !== undefined && id?.startsWith(prefix) ? id.slice(prefix.length) : undefined
}
