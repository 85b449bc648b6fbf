import { constants, inflateSync } from 'node:zlib'
import { PDF, PdfArray, PdfDict, PdfName, PdfNumber, type PdfObject, type PdfRef, PdfStream } from '@libpdf/core'
import {
  type Budget,
  bufferOf,
  encrypted,
  HEAD_BYTES,
  LargePart,
  overLimit,
  PARTS_MAX,
  type Part,
  Refusal,
  type SizeLimit,
  SMALL_BYTES_MAX,
} from './part.ts'
import { checkObjects, countValues, PDF_OBJECT_BYTES_MAX, PDF_OBJECTS_MAX } from './pdf-syntax.ts'

/**
 * Maximum nesting depth of a PDF document's page tree.
 * @bound levels. Beyond the limit: The file is rejected.
 */
const PAGE_TREE_DEPTH_MAX = 1_000

interface Attached {
  readonly parts: readonly Part[]
  /** Whether the PDF document itself is digitally signed. */
  readonly isSigned: boolean
}

/** Returns the files that are attached to the newest revision of a document, or to its pages. */
export async function pdfParts(bytes: Uint8Array, budget: Budget): Promise<Attached> {
  checkObjects(bytes)
  const pdf = await load(bytes, budget)
  if (pdf.isEncrypted && !pdf.isAuthenticated) throw encrypted()
  // Reject a truncated document, because the library would read whatever it finds, which may be an older revision or a
  // partial file.
  if (isCutOff(bufferOf(bytes))) throw new Error('its end is missing')
  return withinLimits(budget, () => attachedTo(pdf, budget))
}

/**
 * Returns whether a document is truncated. In a complete document, each revision ends with `startxref`, and no object
 * follows the last `startxref` (ISO 32000-2, 7.5.5).
 */
function isCutOff(bytes: Buffer): boolean {
  const end = bytes.lastIndexOf('startxref')
  return end < 0 || /\d\s+obj\b/.test(bytes.toString('latin1', end, end + 1_024))
}

async function load(bytes: Uint8Array, budget: Budget): Promise<PDF> {
  try {
    // `PDF.load` does its parsing synchronously, so the limits apply to it. If a limit is exceeded, `withinLimits`
    // throws and nothing awaits the promise, so the promise must never reject.
    const pdf = await withinLimits(budget, () => PDF.load(bytes).catch((error: Error) => error))
    if (pdf instanceof Error) throw pdf
    return pdf
  } catch (error) {
    // Report an encrypted document as such, because without the password its compressed objects look damaged.
    throw !(error instanceof Refusal) && bufferOf(bytes).includes('/Encrypt') ? encrypted() : error
  }
}

/**
 * Entries that lead from the catalog to attachments and signatures (ISO 32000-2, 7.11.4, 12.5.6.15, 12.8 and 14.13).
 */
const PATHS = ['Names', 'EmbeddedFiles', 'Kids', 'AF', 'Pages', 'Annots', 'FS', 'AcroForm', 'Fields', 'V']

function attachedTo(pdf: PDF, budget: Budget): Attached {
  const resolve = (ref: PdfRef): PdfObject | null => pdf.getObject(ref)
  checkPageTree(pdf.getCatalog().get('Pages', resolve), resolve)
  const parts = new Map<PdfStream, Part>()
  let isSigned = false
  // The loop also visits the objects that it adds to the set, and visits each object only once.
  const objects = new Set<PdfObject | undefined>([pdf.getCatalog()])
  for (const object of objects) {
    if (objects.size > PDF_OBJECTS_MAX) throw overLimit(PDF_OBJECTS_MAX, 'objects')
    if (object instanceof PdfArray) for (let i = 0; i < object.length; i++) objects.add(object.at(i, resolve))
    if (!(object instanceof PdfDict)) continue
    for (const key of PATHS) objects.add(object.get(key, resolve))
    isSigned ||= object.has('ByteRange')
    const files = object.getDict('EF', resolve)
    if (files === undefined) continue
    const name = (object.getString('UF', resolve) ?? object.getString('F', resolve))?.asString() ?? 'attachment'
    const stream = files.get('UF', resolve) ?? files.get('F', resolve)
    if (!(stream instanceof PdfStream)) throw new Error(`the attachment ${name} has no content`)
    parts.set(stream, {
      name,
      read: async (bytesMaxOf = () => budget.left) => withinLimits(budget, () => stream.getDecodedData(), bytesMaxOf),
    })
    if (parts.size > PARTS_MAX) throw overLimit(PARTS_MAX, 'attachments')
  }
  return { parts: [...parts.values()], isSigned }
}

/**
 * Counts the levels of the page tree, in the order in which the library has walked it. The library recurses, and if its
 * stack overflows it silently drops an object, with the attachments below it.
 */
function checkPageTree(root: PdfObject | undefined, resolve: (ref: PdfRef) => PdfObject | null): void {
  const visited = new Set<PdfDict>()
  const pending = [{ node: root, depth: 1 }]
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { node, depth } = next
    if (!(node instanceof PdfDict) || visited.has(node) || node.getName('Type')?.value !== 'Pages') continue
    if (depth > PAGE_TREE_DEPTH_MAX) throw overLimit(PAGE_TREE_DEPTH_MAX, 'levels in its page tree')
    visited.add(node)
    const kids = node.getArray('Kids', resolve)
    for (let i = (kids?.length ?? 0) - 1; i >= 0; i--) pending.push({ node: kids?.at(i, resolve), depth: depth + 1 })
  }
}

const { getDecodedData } = PdfStream.prototype

/**
 * Runs a synchronous library call with our resource limits enforced. The library has no limits of its own, and returns
 * partial data for a damaged stream. This function therefore patches `getDecodedData` to check each stream before the
 * library decodes it. The patch depends on the library's internals, so package.json pins its version.
 * @param bytesMaxOf given if the call decodes an attachment. Any other stream holds objects or cross-references.
 */
function withinLimits<Result>(budget: Budget, call: () => Result, bytesMaxOf?: SizeLimit): Result {
  let failure: unknown
  let objects = 0
  PdfStream.prototype.getDecodedData = function (this: PdfStream): Uint8Array {
    try {
      if (failure !== undefined) throw failure
      objects += objectsListedBy(this)
      if (objects > PDF_OBJECTS_MAX) throw overLimit(PDF_OBJECTS_MAX, 'objects')
      const data = checkStream(this, budget, bytesMaxOf)
      if (bytesMaxOf === undefined && this.has('First')) checkObjects(data)
      // Without a predictor, the library would only unpack the same data again.
      if (!this.has('DecodeParms')) return data
    } catch (error) {
      failure = error
      throw error
    }
    return getDecodedData.call(this)
  }
  const stopCounting = countValues((refusal) => {
    failure ??= refusal
    throw failure
  })
  try {
    const result = call()
    // The library may have caught the error, and gone on without the stream.
    if (failure !== undefined) throw failure
    return result
  } finally {
    stopCounting()
    PdfStream.prototype.getDecodedData = getDecodedData
  }
}

/** Returns the number of entries in an object stream or a cross-reference stream. */
function objectsListedBy(stream: PdfStream): number {
  const index = stream.getArray('Index')
  const counts = index ? [...index].filter((_, i) => i % 2 === 1) : [stream.get('Size')]
  return [...counts, stream.get('N')].reduce((sum, it) => sum + (it instanceof PdfNumber ? Math.abs(it.value) : 0), 0)
}

/** Returns the data of a stream, with its filters undone but not their predictors. */
function checkStream(stream: PdfStream, budget: Budget, bytesMaxOf: SizeLimit | undefined): Uint8Array {
  const filters = stream.get('Filter')
  let { data } = stream
  for (const filter of filters instanceof PdfArray ? filters : filters ? [filters] : []) {
    const name = filter instanceof PdfName ? filter.value : filter.type
    if (name === 'FlateDecode') data = inflated(data, budget, bytesMaxOf)
    else if (name.startsWith('ASCII')) data = getDecodedData.call(new PdfStream([['Filter', filter]], data))
    else
      throw new Refusal(`it uses the filter ${name}, which is not supported`, 'Save the attachment with a PDF viewer.')
    budget.spend(data.length)
    // Accept FlateDecode only as the last filter, because its predictor could change the data that the next filter
    // unpacks.
    if (name === 'FlateDecode' && filters instanceof PdfArray && [...filters].indexOf(filter) < filters.length - 1) {
      throw new Refusal('it has a stream that is compressed twice', 'Save the attachment with a PDF viewer.')
    }
  }
  return data
}

function inflated(data: Uint8Array, budget: Budget, bytesMaxOf: SizeLimit | undefined): Uint8Array {
  const within = (bytesMax: number): Uint8Array | undefined => {
    try {
      return inflateSync(data, { maxOutputLength: Math.min(bytesMax, budget.left) })
    } catch (error) {
      if (!(error instanceof RangeError)) throw error
      if (bytesMax >= budget.left) budget.spend(budget.left)
      return undefined
    }
  }
  const small = within(bytesMaxOf === undefined ? PDF_OBJECT_BYTES_MAX : SMALL_BYTES_MAX)
  if (small !== undefined) return small
  if (bytesMaxOf === undefined) throw overLimit(PDF_OBJECT_BYTES_MAX, 'bytes in one stream of objects')
  const bytesMax = bytesMaxOf(inflatedHead(data))
  const large = bytesMax > SMALL_BYTES_MAX ? within(bytesMax) : undefined
  if (large === undefined) throw new LargePart(bytesMax)
  return large
}

/** Unpacks the beginning of a long stream. It takes small steps, because one byte can stand for a thousand. */
function inflatedHead(data: Uint8Array): Uint8Array {
  for (let length = 1_024; ; length += Math.min(length, 2 * HEAD_BYTES)) {
    const head = inflateSync(data.subarray(0, length), { finishFlush: constants.Z_SYNC_FLUSH })
    if (head.length >= HEAD_BYTES || length >= data.length) return head
  }
}
