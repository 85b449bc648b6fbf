/**
 * Returns a function that computes each result once. Results are never evicted, so the keys must come from a bounded
 * set.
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
