/**
 * Picks the contract or algorithm from a module's exports. That is the default export, or its last element if it is a
 * list of versions. Without a default export, the module must export exactly one contract or algorithm.
 */
export function select(exported: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  const isCode = (value: unknown): value is Readonly<Record<string, unknown>> =>
    typeof value === 'object' && value !== null && ('methods' in value || 'compute' in value)
  const candidates = exported.default === undefined ? Object.values(exported) : [exported.default].flat()
  const found = candidates.filter(isCode)
  const isOne =
    exported.default === undefined ? new Set(found).size === 1 : new Set(found.map(({ name }) => name)).size === 1
  const last = found.at(-1)
  if (last !== undefined && isOne) return last
  throw new Error(`it exports ${found.length} contracts or algorithms. Make one of them the default export`)
}
