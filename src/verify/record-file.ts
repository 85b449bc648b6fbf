import { readContainer } from '../formats/containers/container.js'
import { recordFileText } from '../formats/containers/file-text.js'
import { isProblem } from '../formats/frozen/problem.js'
import { formatOf, type GivenKey, type OfflineVerdict, verifyContainer, verifyOffline } from './records.js'

/** The verdict on a file with one signed record, or a container of them. */
export interface RecordsVerdict {
  /** There is a record, and every signature is good. Findings on quality do not count. */
  readonly valid: boolean
  readonly records: readonly OfflineVerdict[]
}

/** Returns why a file is not one of signed records. */
export function recordsProblem(bytes: Uint8Array): string | undefined {
  const text = recordFileText(bytes)
  const contained = readContainer(text)
  if (contained !== undefined && !isProblem(contained)) return undefined
  if (formatOf(text) !== undefined) return undefined
  return contained?.problem ?? 'no reader recognizes its content'
}

/** Verifies the records of a file with the given key, or else with the keys that the file states. */
export function verifyRecords(bytes: Uint8Array, given: GivenKey | undefined): RecordsVerdict {
  const message = recordFileText(bytes)
  const format = formatOf(message)
  const records =
    verifyContainer(message, given) ?? (format === undefined ? [] : [verifyOffline({ format, message }, given)])
  const valid = records.length > 0 && records.every(({ cryptographic }) => cryptographic.verdict === 'good')
  return { valid, records }
}
