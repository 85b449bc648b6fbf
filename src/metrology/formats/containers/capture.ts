import type { ContainedRecord } from './found.js'

const START = '1b1b1b1b01010101'
const END = '1b1b1b1b1a'

/**
 * Splits a hexadecimal capture from a meter's interface into its SML files. A capture can start and end anywhere, so a
 * truncated first or last file is dropped. Returns `undefined` if the text is not a capture. A single complete file
 * with nothing before it counts as a record, not as a capture.
 */
export function captureRecords(text: string): readonly ContainedRecord[] | undefined {
  if (!/^[\da-f\s]+$/i.test(text)) return undefined
  const digits = text.replaceAll(/\s/g, '').toLowerCase()
  const [cut, ...files] = digits.split(START)
  if (files.at(-1)?.includes(END) === false) files.pop()
  if (files.length === 0 || (files.length === 1 && cut === '')) return undefined
  return files.map((file) => ({ format: 'sml', text: `${START}${file}`, publicKey: undefined }))
}
