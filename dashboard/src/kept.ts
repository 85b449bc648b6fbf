/** The maximum number of lists and counts that are remembered. Beyond it, the least recently used is loaded again. */
const KEPT_MAX = 64

const values = new Map<string, unknown>()

/** Returns a value that outlives its component, so that Back finds it again. It is lost when the document is left. */
export function kept<T>(name: string, create: () => T): T {
  const value = values.has(name) ? (values.get(name) as T) : create()
  values.delete(name)
  values.set(name, value)
  if (values.size > KEPT_MAX) values.delete(values.keys().next().value as string)
  return value
}

/** Returns the page's address without its filters. */
export const currentPath = (): string => location.hash.split('?')[0] ?? ''
