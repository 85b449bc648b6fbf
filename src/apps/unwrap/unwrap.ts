import type { ErrorCode } from '../../base/error-catalogue.ts'
import { EtalonError } from '../../base/errors.ts'
import { errorCode, errorMessage } from '../../base/thrown.ts'
import {
  Budget,
  bufferOf,
  encrypted,
  LargePart,
  overLimit,
  type Part,
  Refusal,
  type SizeLimit,
  WRAPPER_BYTES_MAX,
} from './part.ts'
import type { SheetOptions } from './sheet.ts'

/**
 * Extracts one file from a ZIP archive or PDF document, or one sheet from a workbook. Libraries are loaded on demand.
 */

/**
 * Number of nested wrappers (ZIP archives, workbooks or PDF documents) around a file. A workbook in a ZIP archive has
 * two.
 * @limit levels. Beyond the limit: The file is rejected.
 */
const WRAPPER_DEPTH_MAX = 3

/**
 * A ZIP archive, workbook or PDF document from which one part was read. Anything that a command verifies applies only
 * to that part.
 */
export interface Wrapper {
  readonly format: 'zip' | 'xlsx' | 'pdf'
  /** Name of the file or sheet that was read. */
  readonly part: string
  /** Describes the remaining contents: other parts, and a PDF document's pages and signature. */
  readonly notChecked: readonly string[]
}

export interface UnwrapOptions extends SheetOptions {
  /** The file name to use in messages. */
  readonly name: string
  /** The code to use for all errors. */
  readonly code: ErrorCode
  /** The name of the part to read. For nested wrappers, the names are joined with slashes. */
  readonly part?: string | undefined
  /** Gives a lower limit than `bytesMax` for some kinds of part. */
  readonly bytesMaxOf?: SizeLimit
}

export interface Unwrapped {
  readonly bytes: Uint8Array
  /** The wrappers that were opened, outermost first. */
  readonly wrappers: readonly Wrapper[]
}

/** Detects the wrapper format from a file's first bytes. `ole` is used by legacy and encrypted Office documents. */
export function wrapperFormatOf(bytes: Uint8Array): 'zip' | 'pdf' | 'ole' | undefined {
  const head = bufferOf(bytes).subarray(0, 64)
  if (/^504b(?:0304|0506)/.test(head.toString('hex'))) return 'zip'
  if (head.toString('hex').startsWith('d0cf11e0a1b11ae1')) return 'ole'
  return head.toString().trimStart().startsWith('%PDF-') ? 'pdf' : undefined
}

/**
 * Returns the selected part of a wrapper. Any other file is returned unchanged, unless it is in a legacy Office format
 * or `options.part` is given.
 * @throws EtalonError with `options.code`
 */
export async function unwrap(file: Uint8Array, options: UnwrapOptions): Promise<Unwrapped> {
  const wrappers: Wrapper[] = []
  const budget = new Budget()
  let bytes = file
  let wanted = options.part
  const bytesMaxOf: SizeLimit = (head) =>
    wrapperFormatOf(head) === undefined
      ? Math.min(options.bytesMax, options.bytesMaxOf?.(head) ?? options.bytesMax)
      : WRAPPER_BYTES_MAX
  try {
    while (wrapperFormatOf(bytes) !== undefined) {
      if (bytes.length > WRAPPER_BYTES_MAX) throw overLimit(WRAPPER_BYTES_MAX, 'bytes')
      if (wrappers.length === WRAPPER_DEPTH_MAX) throw overLimit(WRAPPER_DEPTH_MAX, 'wrappers around its content')
      const { format, parts, rest = [] } = await open(bytes, budget, wanted, options)
      const { part, inner } = choose(parts, wanted, NOUNS[format])
      bytes = await part.read(bytesMaxOf).catch((error: unknown) => {
        if (!(error instanceof LargePart)) throw error
        // The message then names the part.
        wrappers.push({ format, part: part.name, notChecked: [] })
        throw overLimit(error.bytesMax, 'bytes')
      })
      if (inner !== undefined && wrapperFormatOf(bytes) === undefined) throw noSuch(parts, wanted, NOUNS[format])
      const others = parts.filter((it) => it !== part)
      wrappers.push({ format, part: part.name, notChecked: others.length > 0 ? [...rest, listOf(others)] : rest })
      wanted = inner
    }
    if (wanted !== undefined)
      throw new Refusal('it is not a workbook, ZIP archive or PDF document', 'Leave out --part.')
    if (wrappers.length > 0 && bytes.length > options.bytesMax) throw overLimit(options.bytesMax, 'bytes')
    return { bytes, wrappers }
  } catch (cause) {
    if (cause instanceof EtalonError) throw cause
    // A missing library does not mean that the file is damaged.
    if (errorCode(cause) === 'ERR_MODULE_NOT_FOUND') throw cause
    const damage = `it is damaged or cut off (${errorMessage(cause).slice(0, 200)})`
    const { message, remedy } = cause instanceof Refusal ? cause : new Refusal(damage, 'Get the file again.')
    const place = [options.name, ...wrappers.map(({ part }) => part)].join(': ')
    throw new EtalonError(options.code, `${place}: ${message}`, { remedy, cause })
  }
}

interface Opened extends Pick<Wrapper, 'format'> {
  readonly parts: readonly Part[]
  /** Descriptions of any contents other than the parts. */
  readonly rest?: readonly string[]
}

const otherOffice = (what: string): Refusal =>
  new Refusal(`it is ${what}, which is not supported`, 'Save it as xlsx or CSV.')

/** Other office documents that are ZIP archives, each with two files that identify it. */
const OTHER_OFFICE = [
  ['META-INF/manifest.xml', 'content.xml', 'an OpenDocument file (ods)'],
  ['[Content_Types].xml', 'xl/workbook.bin', 'a binary workbook (xlsb)'],
  ['[Content_Types].xml', 'word/document.xml', 'a text document (docx)'],
] as const

async function open(
  bytes: Uint8Array,
  budget: Budget,
  wanted: string | undefined,
  options: SheetOptions,
): Promise<Opened> {
  const format = wrapperFormatOf(bytes)
  if (format === 'ole') {
    if (bufferOf(bytes).includes(Buffer.from('EncryptedPackage', 'utf16le'))) throw encrypted()
    throw otherOffice('in a legacy Office format (xls)')
  }
  if (format === 'pdf') {
    const { parts, isSigned } = await (await import('./pdf.ts')).pdfParts(bytes, budget)
    if (parts.length === 0) {
      throw new Refusal(
        'it is a PDF document without attachments; its pages and any signature of its own are not checked',
        'Ask its issuer for the data as a file.',
      )
    }
    return { format, parts, rest: ['the visible pages of the PDF', ...(isSigned ? ["the PDF's own signature"] : [])] }
  }
  const parts = await (await import('./zip.ts')).zipParts(bytes, budget)
  const has = (name: string): boolean => parts.some((it) => it.name === name)
  for (const [first, second, what] of OTHER_OFFICE) if (has(first) && has(second)) throw otherOffice(what)
  if (!has('xl/workbook.xml')) return { format: 'zip', parts }
  return { format: 'xlsx', parts: await (await import('./workbook.ts')).sheetParts(parts, wanted, options) }
}

const NOUNS = { zip: 'file', xlsx: 'sheet', pdf: 'attachment' } as const

/**
 * Matches files that merely accompany the data: notes, pictures, keys, schemas, style sheets, and the XML of an
 * electronic invoice.
 */
const COMPANION =
  /(?:^|\/)(?:(?:readme|liesmich)(?:\.\w+)?|(?:factur-x|zugferd-invoice|xrechnung)\.xml)$|public[_-]?key\.\w+$|\.(?:png|jpe?g|svg|pem|pub|crt|cer|xsd|xslt?|css)$/i

/** Returns the requested part, and the remainder of the name, which selects a part in a nested wrapper. */
function choose(
  parts: readonly Part[],
  wanted: string | undefined,
  noun: string,
): { readonly part: Part; readonly inner: string | undefined } {
  if (parts.length === 0) throw new Refusal('it is empty', 'Get the file again.')
  const exact = parts.filter(({ name }) => name === wanted)
  const spellingOf = ({ name, aliases = [] }: Part): string | undefined =>
    [name, ...aliases].find((it) => wanted !== undefined && `${wanted}/`.startsWith(`${it}/`))
  const [named, duplicate] = exact.length > 0 ? exact : parts.filter((it) => spellingOf(it) !== undefined)
  if (duplicate !== undefined)
    throw new Refusal(
      `several ${noun}s have the name ${listOf([duplicate])}`,
      'Save the right one with another program.',
    )
  if (named !== undefined) return { part: named, inner: wanted?.slice(`${spellingOf(named)}/`.length) || undefined }
  const [only, other] =
    noun === 'sheet' || parts.length === 1 ? parts : parts.filter(({ name }) => !COMPANION.test(name))
  if (only !== undefined && other === undefined) return { part: only, inner: wanted }
  throw noSuch(parts, wanted, noun)
}

function noSuch(parts: readonly Part[], wanted: string | undefined, noun: string): Refusal {
  const found = wanted === undefined ? `${parts.length} ${noun}s:` : `no ${noun} ${JSON.stringify(wanted)}, only`
  return new Refusal(
    `it has ${found} ${listOf(parts)}`,
    'Choose one with --part NAME, or with --part FILE/NAME within a packed file.',
  )
}

const NAMES_SHOWN = 20

function listOf(parts: readonly Part[]): string {
  const names = parts.slice(0, NAMES_SHOWN).map(({ name }) => JSON.stringify(name.slice(0, 200)))
  return names.join(', ') + (parts.length > NAMES_SHOWN ? ` and ${parts.length - NAMES_SHOWN} more` : '')
}
