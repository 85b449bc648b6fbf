/**
 * Returns a copy of a map through which many entries pass. When V8 resizes a map, the old table keeps its entries and points
 * to the new one. So once a table is in the old generation, all later entries are moved there too, and wait for a full
 * collection. Replacing the map after deletions breaks this chain.
 */
export const renewed = <K, V>(map: ReadonlyMap<K, V>): Map<K, V> => new Map(map)
