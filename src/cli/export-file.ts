import { type FileHandle, open, rm } from 'node:fs/promises'
import { createInterface } from 'node:readline'
import { Readable } from 'node:stream'
import { EtalonError } from '../base/errors.js'
import { parseExactJson } from '../base/exact-json.js'
import { encodingOf, withoutMark } from '../base/file-text.js'
import { newerFormat, refuseNewer } from '../base/formats.js'
import { blockProblem } from '../client/block-document.js'
import type { LightClient, ViewLinkDocument } from '../client/index.js'
import { isFormat2 } from '../codec/format-2.js'
import type { ProvenBlockDocument } from '../codec/proven-block.js'
import { nativeSuite } from '../crypto/native.js'
import type { ArchiveCheck, StateLine, UnprovenLine } from '../format-2/index.js'
import type { Height, ViewId } from '../types/index.js'
import { linksProblem } from './block-reader.js'
import { say } from './output.js'

/** Writes and verifies the JSON lines of `etalon export`. */

type BlockLine = Omit<ProvenBlockDocument, 'format'> & {
  readonly format: 'etalon-block-1' | 'etalon-archived-block-1'
}

/** A line that proves the next view. It stands before the first block that needs it. */
interface LinkLine {
  readonly format: 'etalon-view-1'
  readonly link: ViewLinkDocument
}

/** Verified blocks, from replicas or from a data folder. */
export interface BlockSource {
  range(): Promise<{ readonly oldest: Height; readonly finalized: Height }>
  blocks(from: Height, to: Height): AsyncIterable<BlockLine>
  /** Returns the links from one view to a later one that a returned block belongs to. */
  links(after: ViewId, to: ViewId): readonly ViewLinkDocument[]
  /** Only a ledger of release 138621a exports its state, after the block of this height. */
  readonly stateHeight?: Height
  state?(): AsyncIterable<StateLine>
  /** Yields what that ledger holds above its newest final block. */
  unproven?(finalized: Height): AsyncIterable<UnprovenLine>
}

const PROGRESS_MS = 5_000

const textOf = (line: BlockLine | LinkLine | StateLine | UnprovenLine): string => `${JSON.stringify(line)}\n`

/** After an error, the file contains only what was verified. */
export async function writeExport(
  source: BlockSource,
  { from, to }: { readonly from: Height; readonly to: Height },
  out: string,
): Promise<{ readonly transactions: number; readonly stateKeys?: number }> {
  const file = await open(out, 'ax')
  let transactions = 0
  let view = 0
  let next = from
  let nextReportMs = Date.now() + PROGRESS_MS
  try {
    for await (const block of source.blocks(from, to)) {
      const { certificate } = block.proof
      const links = source.links(view, certificate.view).map((link): LinkLine => ({ format: 'etalon-view-1', link }))
      view = Math.max(view, certificate.view)
      await file.appendFile([...links, block].map(textOf).join(''))
      transactions += block.transactions.length
      next = block.height + 1
      if (Date.now() < nextReportMs) continue
      nextReportMs = Date.now() + PROGRESS_MS
      say(`  block ${block.height} of ${to}`)
    }
    const state = source.stateHeight === to ? source.state?.() : undefined
    const written = state === undefined ? { transactions } : { transactions, stateKeys: await appendState(file, state) }
    await file.sync()
    return written
  } catch (error) {
    if (next === from) await rm(out)
    else if (next > to) say(`${out} has the blocks ${from} to ${to}, and no state`)
    else say(`${out} has the blocks ${from} to ${next - 1}; continue in another file with --from ${next}`)
    throw error
  } finally {
    await file.close()
  }
}

/** Returns the number of keys. A part of the state proves nothing, so an error removes it. */
async function appendState(file: FileHandle, lines: AsyncIterable<StateLine>): Promise<number> {
  const { size } = await file.stat()
  let keys = 0
  try {
    for await (const line of lines) {
      await file.appendFile(textOf(line))
      keys += 1
    }
    return keys
  } catch (error) {
    await file.truncate(size)
    throw error
  }
}

/** Writes lines that nothing proves. They get their own file, so that every line of an export is proven. */
export async function writeUnproven(lines: AsyncIterable<UnprovenLine>, out: string): Promise<void> {
  const file = await open(out, 'ax')
  try {
    for await (const line of lines) await file.appendFile(textOf(line))
    await file.sync()
  } catch (error) {
    await rm(out)
    throw error
  } finally {
    await file.close()
  }
}

export interface ExportSummary {
  readonly valid: boolean
  readonly from?: Height
  readonly to?: Height
  readonly transactions: number
  /** Only of release 138621a: the state in the file, or `null` if it has none. */
  readonly state?: { readonly height: Height; readonly keys: number } | null
  /** The first problem. All blocks before it are valid. */
  readonly problem?: string
}

/** @throws EtalonError `cli/unreadable`, `release/newer` */
export async function verifyExport(path: string, light: LightClient): Promise<ExportSummary> {
  const archive = isFormat2(light.genesis) ? new (await import('../format-2/index.js')).ArchiveCheck(light) : undefined
  let range: { readonly from: Height; readonly to: Height } | undefined
  let transactions = 0
  let number = 0
  const summary = (problem: string | undefined): ExportSummary => ({
    valid: problem === undefined,
    ...range,
    transactions,
    ...(archive === undefined ? {} : { state: archive.state ?? null }),
    ...(problem === undefined ? {} : { problem }),
  })
  for await (const text of linesOf(path)) {
    number += 1
    if (text.trim() === '') continue
    const line = parsed(text)
    refuseNewer(newerFormat(line, `line ${number} of ${path}`))
    const height = range === undefined ? Number((line as BlockLine | undefined)?.height) : range.to + 1
    const problem = lineProblem(light, archive, line, height)
    if (problem !== undefined) return summary(`line ${number}: ${problem}`)
    if (line?.format !== 'etalon-block-1' && line?.format !== 'etalon-archived-block-1') continue
    range = { from: range?.from ?? height, to: height }
    transactions += line.transactions.length
  }
  return summary(range === undefined ? 'the file contains no block' : archive?.endOfStateProblem())
}

type Line = BlockLine | LinkLine | StateLine | UnprovenLine | undefined

/** @param height of the next block */
function lineProblem(
  light: LightClient,
  archive: ArchiveCheck | undefined,
  line: Line,
  height: Height,
): string | undefined {
  if (line?.format === 'etalon-unproven-1') return 'no quorum signed it, so nothing proves it'
  if (archive !== undefined && line?.format === 'etalon-archived-state-1') return archive.stateProblem(line)
  const before = archive?.endOfStateProblem()
  if (before !== undefined) return before
  if (line?.format === 'etalon-view-1') return linksProblem(light, [line.link])
  return archive === undefined
    ? blockProblem(light, nativeSuite.sha256, line, height)
    : archive.blockProblem(line, height)
}

/** @throws EtalonError `cli/unreadable` */
async function* linesOf(path: string): AsyncGenerator<string> {
  let file: FileHandle | undefined
  try {
    file = await open(path)
    if (!(await file.stat()).isFile()) throw new Error('not a file')
  } catch (cause) {
    await file?.close()
    throw new EtalonError('cli/unreadable', `cannot read ${path}`, { cause })
  }
  const input = Readable.from(decoded(file.createReadStream()))
  try {
    yield* createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY })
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

/** The cast is unchecked. `lineProblem` verifies the content. Each of several concatenated files may have a mark. */
function parsed(text: string): Line {
  try {
    return (parseExactJson(withoutMark(text)) ?? undefined) as Line
  } catch {
    return undefined
  }
}
