import { type FileHandle, open, truncate } from 'node:fs/promises'
import { encodingOf, textLines } from '../../base/file-text.ts'
import { unreadable } from '../../platform/bounded-file.ts'
import { OWNER_ONLY } from '../../platform/private-files.ts'
import { unfinishedFile } from '../../platform/unfinished-file.ts'
import type { ViewLinkDocument } from '../../protocol/codec/view-links.ts'
import type { Height, ViewId } from '../../protocol/types/index.ts'
import { type BlockLine, EXPORT_LINE_LENGTH_MAX, type LinkLine, lineTooLong } from '../evidence/index.ts'
import type { StateLine, UnprovenLine } from '../ledger-format-2/index.ts'
import type { BlockRange } from '../operations/index.ts'
import { atMostEvery, type Say } from '../reporting/index.ts'

/** Writes and reads the JSON lines of `etalon export`. */

/** Verified blocks, from replicas or from a data folder. */
export interface BlockSource {
  range(): Promise<BlockRange>
  blocks(from: Height, to: Height): AsyncIterable<BlockLine>
  /** Returns the view links after view `after`, up to view `to`, which must be the view of a block already read. */
  links(after: ViewId, to: ViewId): readonly ViewLinkDocument[]
  /** The height at which the entries from `state` apply. Only format-2 ledgers export their state. */
  readonly stateHeight?: Height
  state?(): AsyncIterable<StateLine>
  /** Yields the data that a format-2 ledger holds above its newest final block. */
  unproven?(finalized: Height): AsyncIterable<UnprovenLine>
}

const PROGRESS_MS = 5_000

const textOf = (line: BlockLine | LinkLine | StateLine | UnprovenLine): string => `${JSON.stringify(line)}\n`

/**
 * Writes an export file. After an error, the file contains only whole blocks, or is deleted if it has none. A partial
 * state is removed, because it proves nothing. A process that is killed leaves no file with that name.
 */
export async function writeExport(
  source: BlockSource,
  { from, to }: { readonly from: Height; readonly to: Height },
  out: string,
  say: Say,
): Promise<{ readonly transactions: number; readonly stateKeys?: number }> {
  const unfinished = unfinishedFile(out)
  const file = await open(unfinished.path, 'ax', OWNER_ONLY)
  let transactions = 0
  let view = 0
  let wholeBytes = 0
  let next = from
  const report = atMostEvery(PROGRESS_MS, say)
  try {
    for await (const block of source.blocks(from, to)) {
      const { certificate } = block.proof
      const links = source.links(view, certificate.view).map((link): LinkLine => ({ format: 'etalon-view-1', link }))
      view = Math.max(view, certificate.view)
      const lines = Buffer.from([...links, block].map(textOf).join(''))
      await file.appendFile(lines)
      wholeBytes += lines.length
      transactions += block.transactions.length
      next = block.height + 1
      report(`  block ${block.height} of ${to}`)
    }
    const state = source.stateHeight === to ? source.state?.() : undefined
    const written = state === undefined ? { transactions } : { transactions, stateKeys: await appendState(file, state) }
    await file.sync()
    return written
  } catch (error) {
    // Truncate by path, because Windows cannot truncate a file through a handle opened for appending.
    await truncate(unfinished.path, wholeBytes)
    if (next === from) throw error
    if (next > to) say(`${out} has the blocks ${from} to ${to}, and no state`)
    else say(`${out} has the blocks ${from} to ${next - 1}; continue in another file with --from ${next}`)
    throw error
  } finally {
    await file.close()
    if (next > from) unfinished.finish()
    else unfinished.discard()
  }
}

/** Appends the state lines. @returns the number of keys */
async function appendState(file: FileHandle, lines: AsyncIterable<StateLine>): Promise<number> {
  let keys = 0
  for await (const line of lines) {
    await file.appendFile(textOf(line))
    keys += 1
  }
  return keys
}

/** Writes the lines that have no proof. They go into a separate file, so that every line of an export is proven. */
export async function writeUnproven(lines: AsyncIterable<UnprovenLine>, out: string): Promise<void> {
  const unfinished = unfinishedFile(out)
  try {
    const file = await open(unfinished.path, 'ax', OWNER_ONLY)
    try {
      for await (const line of lines) await file.appendFile(textOf(line))
      await file.sync()
    } finally {
      await file.close()
    }
    unfinished.finish()
  } finally {
    unfinished.discard()
  }
}

/** @throws EtalonError `cli/unreadable`, `proof/too-large` */
export async function* linesOf(path: string): AsyncGenerator<string> {
  let file: FileHandle | undefined
  try {
    file = await open(path)
    if (!(await file.stat()).isFile()) throw new Error('it is not a regular file')
  } catch (cause) {
    await file?.close()
    throw unreadable(path, cause)
  }
  const input = file.createReadStream()
  // The unfinished line is kept as UTF-8, so that a long one is not on the heap twice when its parts are joined.
  let parts: Buffer[] = []
  let length = 0
  let endedInReturn = false
  try {
    for await (const chunk of decoded(input)) {
      const lines = [...textLines(endedInReturn ? chunk.replace(/^\n/, '') : chunk)]
      endedInReturn = chunk.endsWith('\r')
      const unfinished = lines.pop() ?? ''
      if (lines.length > 0) {
        lines[0] = Buffer.concat([...parts, Buffer.from(lines[0] ?? '')]).toString()
        parts = []
        length = 0
      }
      yield* lines
      parts.push(Buffer.from(unfinished))
      length += unfinished.length
      if (length > EXPORT_LINE_LENGTH_MAX) throw lineTooLong(path)
    }
    if (length > 0) yield Buffer.concat(parts.splice(0)).toString()
  } finally {
    input.destroy()
    await file.close()
  }
}

async function* decoded(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined
  for await (const chunk of chunks) {
    decoder ??= new TextDecoder(encodingOf(chunk))
    yield decoder.decode(chunk, { stream: true })
  }
  yield decoder?.decode() ?? ''
}
