import { packedChunks } from '../../../base/file-text.ts'
import { CONTAINER_LENGTH_MAX, type ContainedRecord, peek } from './found.ts'

const START = new RegExp([...'1b1b1b1b01010101'].join('\\s*'), 'gi')
const END = '1b1b1b1b1a'

/**
 * Splits a hexadecimal capture from a meter's interface into its SML files. A capture can start and end anywhere, so a
 * truncated first or last file is dropped. Returns `undefined` if the text is not a capture. A single complete file
 * with nothing before it counts as a record, not as a capture.
 */
export function captureRecords(text: string): Iterable<ContainedRecord> | undefined {
  const cut = /[^\da-f\s]/i.test(text) ? -1 : text.search(START)
  if (cut === -1) return undefined
  const [first, all] = peek(filesFrom(text, cut), 2)
  return first.length === 0 || (first.length === 1 && text.slice(0, cut).trim() === '') ? undefined : all
}

function* filesFrom(text: string, cut: number): Generator<ContainedRecord> {
  // What exceeds the length of a container is no SML file, whatever the rest of it is.
  const fileOf = (start: number, end: number): ContainedRecord => {
    const chunks = packedChunks(text.slice(start, Math.min(end, start + CONTAINER_LENGTH_MAX)), /\s+/g)
    return { format: 'sml', text: [...chunks].join('').toLowerCase(), publicKey: undefined }
  }
  let start = cut
  for (const { index } of text.matchAll(START)) {
    if (index > start) yield fileOf(start, index)
    start = index
  }
  const last = fileOf(start, text.length)
  if (last.text.includes(END)) yield last
}
