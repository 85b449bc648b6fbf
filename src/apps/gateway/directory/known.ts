import type { ArchiveStore } from '../archive/archive-store.ts'
import { KEYS } from '../store/keys.ts'
import type { Store } from '../store/store.ts'

/**
 * Returns whether an instrument is in the directory or the archive. After a network recovery, it may be in the archive
 * only.
 */
export async function isKnown(
  { store, archive }: { readonly store: Store; readonly archive: ArchiveStore },
  instrument: string,
): Promise<boolean> {
  if ((await store.get(KEYS.instrument(instrument))) !== undefined) return true
  return (await archive.summaries(instrument)).length > 0
}
