/**
 * Returns a function that computes each result once. It never forgets, so the program must determine the set of keys.
 *
 * @example
 * const counterOf = memoize((kind: string) => `frames.${kind}`)
 */
export function memoize<K, V extends object | string | number>(compute: (key: K) => V): (key: K) => V {
  const results = new Map<K, V>()
  return (key) => {
    let result = results.get(key)
    if (result === undefined) {
      result = compute(key)
      results.set(key, result)
    }
    return result
  }
}
