/** Deletes the entries that were inserted first from a map or set, until at most `sizeMax` remain. */
export function evictOldest<Key>(entries: Map<Key, unknown> | Set<Key>, sizeMax: number): void {
  while (entries.size > sizeMax) entries.delete(entries.keys().next().value as Key)
}
