import type { Height } from '../../protocol/types/index.ts'
import { type PageKey, readHeight, writeHeight } from '../keyspaces.ts'
import { PAGE_BITS_MAX } from './index-page.ts'

/** Consecutive blocks whose transactions are indexed together, in 2^`bits` pages. */
export interface IndexRun {
  readonly first: Height
  readonly last: Height
  readonly bits: number
  /** Present while this run is still being built by merging smaller runs. */
  readonly merge?: Merge
}

export interface Merge {
  /** Runs of equal size, ascending by height. */
  readonly sources: readonly IndexRun[]
  /** Number of pages of each source run that have been merged and deleted so far. */
  readonly done: number
}

/** Identifies a page, along with the last height of the run that it belongs to. */
export interface IndexPage extends PageKey {
  readonly last: Height
}

/**
 * Returns the pages that may contain an id.
 * @param prefix first 32 bits of the id
 */
export function pagesOf(run: IndexRun, prefix: number): readonly IndexPage[] {
  const { sources, done } = run.merge ?? { sources: [], done: 0 }
  const pages = sources.map(({ first, last, bits }) => ({ first, last, bits, page: prefix >>> (32 - bits) }))
  const [page] = pages
  if (page !== undefined && page.page >= done) return pages
  const { first, last, bits } = run
  return [{ first, last, bits, page: prefix >>> (32 - bits) }]
}

export interface DueMerge {
  /** `at` is the merge's position in the list of runs, and `replaced` is the number of runs to replace there. */
  readonly at: number
  readonly replaced: number
  /** The merged run that takes the place of the replaced runs. */
  readonly run: IndexRun
}

/**
 * Returns the merge to continue or start, if any. The smallest runs have priority, because they accumulate fastest.
 * @param runs in ascending height order, so the largest runs come first. A run being merged comes before the runs added
 * since its merge began
 * @param mergeBits 2^`mergeBits` runs are merged at once
 */
export function dueMerge(runs: readonly IndexRun[], mergeBits: number): DueMerge | undefined {
  const sizeOf = ({ bits, merge }: IndexRun) => merge?.sources[0]?.bits ?? bits
  for (const size of new Set(runs.map(sizeOf).reverse())) {
    const at = runs.findIndex((run) => sizeOf(run) === size)
    const sources = runs.slice(at, at + 2 ** mergeBits)
    const [oldest, newest] = [sources[0], sources[2 ** mergeBits - 1]]
    if (oldest?.merge !== undefined) return { at, replaced: 1, run: oldest }
    const bits = size + mergeBits
    if (oldest === undefined || newest === undefined || sizeOf(newest) !== size || bits > PAGE_BITS_MAX) continue
    const run = { first: oldest.first, last: newest.last, bits, merge: { sources, done: 0 } }
    return { at, replaced: sources.length, run }
  }
  return undefined
}

/** Returns the run with its merge advanced by one page per source. */
export function withMerged({ first, last, bits }: IndexRun, { sources, done }: Merge): IndexRun {
  const isComplete = sources.every((source) => done + 1 === 2 ** source.bits)
  return { first, last, bits, ...(isComplete ? {} : { merge: { sources, done: done + 1 } }) }
}

/**
 * Size of an encoded run: first and last height (u64 each), bits (u8), pages merged (u32) and number of source runs
 * (u8). The source runs follow it.
 */
const RUN_LENGTH = 22

export function encodeRuns(runs: readonly IndexRun[]): Buffer {
  return Buffer.concat(
    runs.flatMap(({ first, last, bits, merge = { sources: [], done: 0 } }) => {
      const record = Buffer.allocUnsafe(RUN_LENGTH)
      writeHeight(record, first, 0)
      writeHeight(record, last, 8)
      record.writeUInt8(bits, 16)
      record.writeUInt32BE(merge.done, 17)
      record.writeUInt8(merge.sources.length, 21)
      return [record, encodeRuns(merge.sources)]
    }),
  )
}

/** @returns `undefined` if the list is malformed */
export function decodeRuns(bytes: Buffer): readonly IndexRun[] | undefined {
  let at = 0
  const next = (): IndexRun => {
    const run = { first: readHeight(bytes, at), last: readHeight(bytes, at + 8), bits: bytes.readUInt8(at + 16) }
    const done = bytes.readUInt32BE(at + 17)
    const count = bytes.readUInt8(at + 21)
    at += RUN_LENGTH
    return count === 0 ? run : { ...run, merge: { sources: Array.from({ length: count }, next), done } }
  }
  const runs: IndexRun[] = []
  try {
    while (at < bytes.length) runs.push(next())
  } catch {
    return undefined
  }
  return runs
}
