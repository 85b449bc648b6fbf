/** Number of cells whose meaning a function remembers. */
const REMEMBERED_MAX = 256

/** Caches a function of a cell, because a list repeats a few words in all its rows. */
export function remembering<T>(read: (cell: string) => T): (cell: string) => T {
  const known = new Map<string, T>()
  return (cell) => {
    if (known.has(cell)) return known.get(cell) as T
    if (known.size === REMEMBERED_MAX) known.clear()
    const value = read(cell)
    known.set(cell, value)
    return value
  }
}
