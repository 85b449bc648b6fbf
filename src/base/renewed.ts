/**
 * Copies a map with high turnover, to reduce garbage collection work. When V8 resizes a map, the old table keeps its
 * entries and points to the new one. Once one table is in the old generation, all later entries are therefore promoted
 * too, and survive until a full collection. Replacing the map after deletions breaks this chain.
 */
export const renewed = <K, V>(map: ReadonlyMap<K, V>): Map<K, V> => new Map(map)
