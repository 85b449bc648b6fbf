import { existsSync } from 'node:fs'
import { fromUtf8, toHex } from '../base/bytes.js'
import { formatOf } from '../verify/records.js'
import { FILE_BYTES_MAX, readBinaryFile } from './files.js'

/**
 * Reads a record: a file, or the record itself. Files may have an `@` before their name, as in other commands.
 * @param hasSignature whether the signature is given separately. Any text can then be the message.
 * @throws EtalonError `cli/unreadable`, also for a missing file whose name has an extension or a folder
 */
export function recordText(text: string, hasSignature = false): string {
  const bytesMax = hasSignature ? MESSAGE_BYTES_MAX : FILE_BYTES_MAX.record
  if (text.startsWith('@')) return fileText(text.slice(1), bytesMax)
  if (text.length >= PATH_LENGTH_MAX) return text
  const isFile = existsSync(text) || (!hasSignature && isFileName(text))
  return isFile ? fileText(text, bytesMax) : text
}

const PATH_LENGTH_MAX = 4_096
/** A binary message doubles in hexadecimal. */
const MESSAGE_BYTES_MAX = Math.floor(FILE_BYTES_MAX.text / 2)

const isFileName = (text: string): boolean =>
  /\.[a-z]\w{0,7}$|^\.{0,2}\//i.test(text) && !/[|;{<\n]/.test(text) && formatOf(text) === undefined

/** Returns the text of a file, in hexadecimal if the file is binary. */
function fileText(path: string, bytesMax: number): string {
  const bytes = new Uint8Array(readBinaryFile(path, bytesMax))
  const text = fromUtf8(bytes)
  return text === undefined || text.includes('\0') ? toHex(bytes) : text.replace(/^\uFEFF/, '')
}
