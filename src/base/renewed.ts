/**
 * Copies a map with high turnover, to reduce garbage collection work. When V8 resizes a map, the old hash table keeps
 * its entries and points to the new table. Once one of these tables is in the old generation, it therefore keeps all
 * later tables and their entries alive until a full collection. Replacing the map with a copy after deletions breaks
 * this chain.
 */
export const renewed = <K, V>(map: ReadonlyMap<K, V>): Map<K, V> => new Map(map)
