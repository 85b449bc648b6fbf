import type { Static, TObject } from 'typebox'
import { Value } from 'typebox/value'
import type { EtalonError } from '../base/errors.ts'
import { FILE_JSON, parseJson } from '../base/file-json.ts'
import { jsonExcess } from '../base/json-limits.ts'
import { readTextFile } from './whole-file.ts'

/**
 * Reads a JSON file that must match a schema. @throws EtalonError `cli/unreadable`, or the error that `fail` creates
 */
export function readDocument<T extends TObject>(
  path: string,
  schema: T,
  fail: (path: string, detail: string) => EtalonError,
): Static<T> {
  const text = readTextFile(path)
  const excess = jsonExcess(text, FILE_JSON)
  if (excess !== undefined) throw fail(path, `it has ${excess}`)
  const document = parseJson(text)
  if (document === undefined) throw fail(path, 'it is not JSON')
  if (Value.Check(schema, document)) return document
  const first = Value.Errors(schema, document)[0]
  throw fail(path, `invalid value at ${first?.instancePath || '/'}: ${first?.message ?? 'unknown'}`)
}
