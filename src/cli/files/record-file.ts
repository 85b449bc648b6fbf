import { existsSync } from 'node:fs'
import { formatOf } from '../../apps/records/index.ts'
import { fromUtf8, toHex } from '../../base/bytes.ts'
import { withoutMark } from '../../base/file-text.ts'
import { readContainer } from '../../metrology/formats/containers/container.ts'
import { recordFileText } from '../../metrology/formats/containers/file-text.ts'
import { isProblem } from '../../metrology/formats/frozen/problem.ts'
import { FILE_BYTES_MAX, readBinaryFile } from '../../platform/whole-file.ts'
import { say } from '../output.ts'
import { readUnwrapped } from './wrapped-file.ts'

/**
 * Reads a record from an argument that is either a file name or the record itself. As in other commands, a file name
 * may be prefixed with `@`.
 * @param hasSignature whether the signature is given separately, in which case any text can be the message
 * @throws EtalonError `cli/unreadable`. Unless `hasSignature` is set, this includes an argument that looks like a path,
 * such as `a.xml` or `./a`, but names no existing file.
 */
export async function recordText(text: string, part?: string, hasSignature = false): Promise<string> {
  const read = hasSignature ? messageOfFile : (path: string) => recordsOfFile(path, part)
  if (text.startsWith('@')) return await read(text.slice(1))
  if (text.length >= PATH_LENGTH_MAX) return text
  const isFile = existsSync(text) || (!hasSignature && isFileName(text))
  return isFile ? await read(text) : text
}

/** An argument this long or longer cannot be a file name. */
const PATH_LENGTH_MAX = 4_096
/**
 * Maximum size of a message file. It is half the text limit, because a binary message doubles in size as hexadecimal.
 */
const MESSAGE_BYTES_MAX = Math.floor(FILE_BYTES_MAX.text / 2)

const isFileName = (text: string): boolean =>
  /\.[a-z]\w{0,7}$|^\.{0,2}\//i.test(text) && !/[|;{<\n]/.test(text) && formatOf(text) === undefined

async function recordsOfFile(path: string, part: string | undefined): Promise<string> {
  const { bytes } = await readUnwrapped(path, { code: 'records/invalid', part, bytesMax: FILE_BYTES_MAX.record })
  const text = recordFileText(bytes)
  if (text.trim() === '') say(`${path} is empty`)
  for (const [name, mark] of EDITS) {
    if (!mark.test(text) || !payloadsOf(text).some((it) => mark.test(it))) continue
    say(`a signed payload in ${path} has ${name}; if an editor or a file transfer added them, its signature is invalid`)
  }
  return text
}

/** Changes that editors typically make to a payload, and that meters rarely write themselves. */
const EDITS = [
  ['CR LF line breaks', /\r/],
  ['trailing whitespace', /[ \t]\r?\n/],
  ['no-break spaces', /\u00a0/],
] as const

/** Returns the payloads of the OCMF records in a text. */
function payloadsOf(text: string): readonly string[] {
  const contained = readContainer(text) ?? [{ text }]
  if (isProblem(contained)) return []
  return contained.flatMap(({ text: it }) =>
    formatOf(it) === 'ocmf' ? it.slice(it.indexOf('|'), it.lastIndexOf('|')) : [],
  )
}

/**
 * Reads a message file as UTF-8 text, or as hexadecimal if it is binary. Other encodings are not converted, because the
 * signature covers the exact bytes.
 */
function messageOfFile(path: string): string {
  const bytes = new Uint8Array(readBinaryFile(path, MESSAGE_BYTES_MAX))
  const text = fromUtf8(bytes)
  return text === undefined || text.includes('\0') ? toHex(bytes) : withoutMark(text)
}
