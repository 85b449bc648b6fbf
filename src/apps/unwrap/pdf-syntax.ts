import { PdfArray, PdfDict, PdfName, PdfNumber, PdfRef, PdfString } from '@libpdf/core'
import { bufferOf, overLimit } from './part.ts'

/** Bounds what the PDF library allocates for objects. It parses each object in one piece, and has no limits. */

/**
 * Maximum number of objects in a PDF document, across all revisions.
 * @limit objects. Beyond the limit: The file is rejected.
 */
export const PDF_OBJECTS_MAX = 1_000_000
/**
 * Maximum size of an object in a PDF document, without its stream, and of a stream of objects or cross-references.
 * @bound bytes. Beyond the limit: The file is rejected.
 */
export const PDF_OBJECT_BYTES_MAX = 8 * 1_048_576
/**
 * Maximum number of strings, arrays and dictionaries in one object of a PDF document, or in one stream of objects.
 * @bound values. Beyond the limit: The file is rejected.
 */
const PDF_NESTED_MAX = 262_144
/**
 * Maximum number of values in the objects that lead to a PDF document's pages and attachments. A page has about 70.
 * It also limits the strings, arrays and dictionaries in the whole document, outside of streams.
 * @bound values. Beyond the limit: The file is rejected.
 */
const PDF_VALUES_MAX = 4_194_304

/** Matches the end of an object, the start of a stream, an opening bracket, or an entry of a cross-reference table. */
const MARKS = /\bobj\b|endobj|stream[\r\n]|<<|[(<[]|\d [nf]\b/g

/**
 * Checks the size of each object in a document, or of a decoded stream of objects.
 * @throws Refusal
 */
export function checkObjects(bytes: Uint8Array): void {
  const text = bufferOf(bytes).toString('latin1')
  const marks = new RegExp(MARKS)
  let [objects, entries, nested, allNested] = [0, 0, 0, 0]
  let start: number | undefined
  const end = (at: number): void => {
    if (at - (start ?? at) > PDF_OBJECT_BYTES_MAX) throw overLimit(PDF_OBJECT_BYTES_MAX, 'bytes in one object')
    start = undefined
    nested = 0
  }
  for (let match = marks.exec(text); match !== null; match = marks.exec(text)) {
    const { 0: mark, index } = match
    if (mark === 'endobj') end(index)
    else if (mark.startsWith('stream')) {
      end(index)
      const close = text.indexOf('endstream', index)
      marks.lastIndex = close === -1 ? text.length : close + 'endstream'.length
    } else if (/^\d/.test(mark)) entries += 1
    else {
      start ??= index
      if (mark === 'obj') objects += 1
      else [nested, allNested] = [nested + 1, allNested + 1]
    }
    if (allNested > PDF_VALUES_MAX) throw overLimit(PDF_VALUES_MAX, 'values')
    if (Math.max(objects, entries) > PDF_OBJECTS_MAX) throw overLimit(PDF_OBJECTS_MAX, 'objects')
    if (nested > PDF_NESTED_MAX) throw overLimit(PDF_NESTED_MAX, 'values in one object')
  }
  // What follows the last cross-reference is not parsed.
  end(text.includes('startxref', start) ? text.lastIndexOf('startxref') : text.length)
}

/** A name also stands for the member that it names. Strings, arrays and dictionaries take the most memory. */
const WEIGHTS = { name: 5, nested: 8 }

const isNested = (item: unknown): boolean =>
  item instanceof PdfDict || item instanceof PdfString || item instanceof PdfArray

/**
 * Counts the values that the library creates, until the returned function is called.
 * @param fail receives the refusal, and throws it
 */
export function countValues(fail: (refusal: Error) => never): () => void {
  let values = 0
  const counted = <Args extends unknown[], Value>(
    type: { of: (...args: Args) => Value },
    weightOf: (...args: Args) => number,
  ): (() => void) => {
    const { of } = type
    type.of = (...args) => {
      values += weightOf(...args)
      if (values > PDF_VALUES_MAX) fail(overLimit(PDF_VALUES_MAX, 'values'))
      return of.apply(type, args)
    }
    return () => {
      type.of = of
    }
  }
  const undo = [
    counted(PdfName, () => WEIGHTS.name),
    counted(PdfNumber, () => 1),
    counted(PdfRef, () => 2),
    counted(PdfArray, (...items) => items.reduce((sum: number, it) => sum + (isNested(it) ? WEIGHTS.nested : 1), 0)),
  ]
  return () => {
    for (const restore of undo) restore()
  }
}
