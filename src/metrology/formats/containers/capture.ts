import type { ContainedRecord } from './found.js'

const START = '1b1b1b1b01010101'
const END = '1b1b1b1b1a'

/**
 * SML files that were recorded one after another at the interface of a meter, in hexadecimal. A capture begins and ends
 * anywhere, so its first and last file may be cut off and are left out then. A text with a single whole file from its
 * beginning on is no container.
 */
export function captureRecords(text: string): readonly ContainedRecord[] | undefined {
  if (!/^[\da-f\s]+$/i.test(text)) return undefined
  const digits = text.replaceAll(/\s/g, '').toLowerCase()
  const [cut, ...files] = digits.split(START)
  if (files.at(-1)?.includes(END) === false) files.pop()
  if (files.length === 0 || (files.length === 1 && cut === '')) return undefined
  return files.map((file) => ({ format: 'sml', text: `${START}${file}`, publicKey: undefined }))
}
