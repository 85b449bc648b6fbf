import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { parseExactJson } from '../../base/exact-json.ts'
import { newerFormat, refuseNewer } from '../../base/file-formats.ts'
import { PROOF_JSON } from '../../base/file-json.ts'
import { withoutMark } from '../../base/file-text.ts'
import { jsonExcess } from '../../base/json-limits.ts'
import type { LightClient } from '../../client/index.ts'
import { blockProblem } from '../../client/reads/block-document.ts'
import { isFormat2 } from '../../protocol/codec/format-2.ts'
import type { ProvenBlockDocument } from '../../protocol/codec/proven-block.ts'
import type { ViewLinkDocument } from '../../protocol/codec/view-links.ts'
import { readViewLinks } from '../../protocol/codec/view-links.ts'
import type { Height } from '../../protocol/types/index.ts'
import type { ArchiveCheck, StateLine, UnprovenLine } from '../ledger-format-2/index.ts'

/** Verifies the JSON lines of `etalon export`. */

export type BlockLine = Omit<ProvenBlockDocument, 'format'> & {
  readonly format: 'etalon-block-1' | 'etalon-archived-block-1'
}

/** A line that proves the next view. It precedes the first block that needs that view. */
export interface LinkLine {
  readonly format: 'etalon-view-1'
  readonly link: ViewLinkDocument
}

/** The verdict on a file written by `etalon export`. */
export interface ExportSummary {
  readonly valid: boolean
  readonly from?: Height
  readonly to?: Height
  readonly transactions: number
  /**
   * The height and key count of the state in the file, or `null` if it has none. Present only for an export of a ledger
   * in the old format 2.
   */
  readonly state?: { readonly height: Height; readonly keys: number } | null
  /** The first problem. All blocks before it are valid. */
  readonly problem?: string
}

/**
 * Maximum length of a line in a block export.
 * @limit characters. Beyond the limit: `proof/too-large`
 */
export const EXPORT_LINE_LENGTH_MAX = 128 * 1_048_576
/**
 * Maximum number of lines in a block export that are empty or shorter than 32 characters.
 * @bound lines. Beyond the limit: `proof/too-large`
 */
const SHORT_LINES_MAX = 1_048_576
const SHORT_LENGTH = 32

const tooLarge = (name: string, excess: string): EtalonError =>
  new EtalonError('proof/too-large', `${name} has ${excess}`, { remedy: 'Ask for the original export.' })

export const lineTooLong = (name: string): EtalonError =>
  tooLarge(name, `a line of more than ${EXPORT_LINE_LENGTH_MAX} characters`)

/**
 * Verifies an export, stopping at the first problem.
 * @param readLines returns the file's lines. They are read twice, because a later view link may be a recovery that
 * abandoned some earlier blocks.
 * @param name the file name to use in messages
 * @throws EtalonError `release/newer`, `proof/too-large`
 */
export async function verifyExport(
  light: LightClient,
  readLines: () => AsyncIterable<string> | Iterable<string>,
  name: string,
): Promise<ExportSummary> {
  let short = 0
  for await (const text of readLines()) {
    if (text.length > EXPORT_LINE_LENGTH_MAX) throw lineTooLong(name)
    if (text.includes('"etalon-view-1"')) light.learnLinks([text])
    if (text.length < SHORT_LENGTH && ++short > SHORT_LINES_MAX)
      throw tooLarge(name, `more than ${SHORT_LINES_MAX} short or empty lines`)
  }
  const archive = isFormat2(light.genesis)
    ? new (await import('../ledger-format-2/archive.ts')).ArchiveCheck(light)
    : undefined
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
  for await (const text of readLines()) {
    number += 1
    if (text.trim() === '') continue
    const excess = jsonExcess(text, PROOF_JSON)
    if (excess !== undefined) return summary(`line ${number}: it has ${excess}`)
    const line = parsed(text)
    refuseNewer(newerFormat(line, `line ${number} of ${name}`))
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

/** @param height the expected height of the next block */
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

/** Adds view links to the light client. Returns the problem with the first invalid link, or `undefined`. */
export function linksProblem(light: LightClient, documents: readonly ViewLinkDocument[]): string | undefined {
  const { links, problem } = readViewLinks(nativeSuite.sha256, documents)
  return problem ?? light.follow(links)
}

/**
 * Parses one line, or returns `undefined` if it is not valid JSON. The cast is unchecked, because `lineProblem`
 * verifies the content. Any line may start with a byte order mark, since the input may be several concatenated files.
 */
function parsed(text: string): Line {
  try {
    return (parseExactJson(withoutMark(text)) ?? undefined) as Line
  } catch {
    return undefined
  }
}
