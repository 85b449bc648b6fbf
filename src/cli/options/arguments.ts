import { EtalonError } from '../../base/errors.ts'
import { parseExactJson } from '../../base/exact-json.ts'
import { FILE_JSON } from '../../base/file-json.ts'
import { fileText } from '../../base/file-text.ts'
import { jsonExcess, VALUE_DEPTH_MAX } from '../../base/json-limits.ts'
import { errorMessage } from '../../base/thrown.ts'
import { FILE_BYTES_MAX, readBinaryFile, readTextFile } from '../../platform/whole-file.ts'
import { usage } from '../output.ts'

/** Reads the arguments of a call: JSON, `@FILE`, or `-` for standard input. @throws EtalonError `cli/bad-arguments` */
export function readArguments(text: string): Readonly<Record<string, unknown>> {
  const source = text === '-' ? 'standard input' : text.startsWith('@') ? text.slice(1) : 'the arguments'
  const json =
    text === '-'
      ? fileText(readBinaryFile(0, FILE_BYTES_MAX.record))
      : text.startsWith('@')
        ? readTextFile(source, FILE_BYTES_MAX.record)
        : text
  return parseArguments(json, source)
}

/** Like `readArguments`, but a file may also be named without the `@`. */
export const readJsonOrFile = (text: string): Readonly<Record<string, unknown>> =>
  readArguments(/^(\s*[{[@]|-$)/.test(text) ? text : `@${text}`)

/** @throws EtalonError `cli/bad-arguments` */
export function parseArguments(json: string, source: string): Readonly<Record<string, unknown>> {
  const excess = jsonExcess(json, { ...FILE_JSON, depthMax: VALUE_DEPTH_MAX })
  if (excess !== undefined) throw badArguments(`${source}: ${excess}`)
  let value: unknown
  try {
    value = parseExactJson(json)
  } catch (error) {
    throw badArguments(`${source}: ${errorMessage(error, 'not JSON')}`)
  }
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Record<string, unknown>
  throw badArguments(`${source}: expected a JSON object`)
}

function badArguments(message: string): EtalonError {
  return new EtalonError('cli/bad-arguments', message)
}

/** Parses the value of `--min-height`. @throws EtalonError `cli/usage` */
export function readHeight(text = '0'): number {
  if (!/^[0-9]{1,15}$/.test(text)) throw usage(`${text} is not a height`, 'Use an integer, such as --min-height 42.')
  return Number(text)
}
