import { putRow } from '../blocks/block-store.ts'
import { indexKey } from '../keyspaces.ts'
import type { WriteBatch } from '../level/database.ts'
import { splitEntries } from './index-page.ts'
import { dueMerge, type IndexPage, type IndexRun, withMerged } from './index-runs.ts'

export interface MergeOptions {
  /** 2^`mergeBits` runs are merged at once. */
  readonly mergeBits: number
  /** Maximum number of pages to merge from each source run in this call. */
  readonly pagesMax: number
  /** Returns a page, or `undefined` if it must be repaired first. */
  readonly read: (page: IndexPage) => Buffer | undefined
}

/**
 * Advances the pending merge, if there is one. Each source run's next page is merged and deleted in the same batch, so
 * every entry is always in exactly one page.
 * @returns the list of runs as it will be once the batch is written
 */
export function mergePages(
  batch: WriteBatch,
  runs: readonly IndexRun[],
  { mergeBits, pagesMax, read }: MergeOptions,
): readonly IndexRun[] {
  const due = dueMerge(runs, mergeBits)
  if (due === undefined) return runs
  let run: IndexRun = due.run
  for (let moved = 0; moved < pagesMax && run.merge !== undefined; moved++) {
    const { sources, done } = run.merge
    const pages = sources.map((source) => ({ ...source, page: done }))
    const contents = pages.flatMap((page) => read(page) ?? [])
    if (contents.length < pages.length) break
    const skipped = run.bits - mergeBits
    for (const [at, entries] of splitEntries(contents, skipped, mergeBits).entries()) {
      putRow(batch, indexKey({ ...run, page: done * 2 ** mergeBits + at }), entries)
    }
    for (const page of pages) batch.del(indexKey(page))
    run = withMerged(run, run.merge)
  }
  return runs.toSpliced(due.at, due.replaced, run)
}
