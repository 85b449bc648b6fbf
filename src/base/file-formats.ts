import { ERRORS, type ErrorCode } from './error-catalogue.ts'
import { type ErrorOptions, EtalonError } from './errors.ts'
import { FILE_JSON } from './file-json.ts'
import { withoutMark } from './file-text.ts'
import { jsonExcess } from './json-limits.ts'

/**
 * For each kind of file, the newest format number that this release can read. A file names its format as
 * `etalon-KIND-NUMBER`, and an incompatible change raises the number.
 */
export const FILE_FORMATS: Readonly<Record<string, number>> = {
  'archived-block': 1,
  'archived-state': 1,
  backup: 1,
  'batch-record': 1,
  benchmark: 1,
  block: 1,
  config: 1,
  contexts: 1,
  disclosure: 1,
  divergence: 1,
  encrypted: 1,
  envelope: 1,
  'fleet-record': 1,
  founder: 1,
  'fuel-opening': 1,
  'fuel-report': 1,
  gateway: 2,
  'gateway-backup': 1,
  genesis: 1,
  keys: 1,
  'log-export': 1,
  'member-key': 1,
  paillier: 1,
  pending: 1,
  receipt: 1,
  recipient: 1,
  recovery: 1,
  'recovery-candidate': 1,
  series: 1,
  // Format 1 snapshots do not state their format. Later formats start with a line of JSON that does.
  snapshot: 1,
  'stamped-header': 1,
  state: 1,
  tables: 1,
  timestamps: 1,
  unproven: 1,
  view: 1,
}

const FORMAT_NAME = /^etalon-([a-z-]{1,32})-([1-9][0-9]{0,8})$/

/**
 * Returns the error for data that a newer release wrote.
 * @param what the file or folder, as the subject of a sentence
 * @param code overrides the error code, for the ledger and the write-ahead log
 */
export function newerRelease(
  what: string,
  found: string | number,
  known: string | number,
  code: ErrorCode = 'release/newer',
): EtalonError {
  const message = `${what} was written by a newer release of etalon: it has format ${found}, and this release reads ${known}`
  return new EtalonError(code, message, { remedy: ERRORS['release/newer'].remedy })
}

/** Returns an error if a parsed document has a newer format than this release supports, and `undefined` otherwise. */
export function newerFormat(document: unknown, what: string): EtalonError | undefined {
  const { format } = (document ?? {}) as { readonly format?: unknown }
  const [name, kind = '', number] = (typeof format === 'string' ? FORMAT_NAME.exec(format) : null) ?? []
  const known = Object.hasOwn(FILE_FORMATS, kind) ? FILE_FORMATS[kind] : undefined
  if (name === undefined || known === undefined || Number(number) <= known) return undefined
  return newerRelease(what, name, `etalon-${kind}-${known}`)
}

/** Like `newerFormat`, for a text that may be JSON. If it is too costly to parse, its reader reports that. */
export function newerText(text: string, what: string): EtalonError | undefined {
  if (jsonExcess(text, FILE_JSON) !== undefined) return undefined
  try {
    return newerFormat(JSON.parse(withoutMark(text)), what)
  } catch {
    return undefined
  }
}

/** Throws the result of `newerFormat` or `newerText`, if there is one. @throws EtalonError `release/newer` */
export function refuseNewer(error: EtalonError | undefined): void {
  if (error !== undefined) throw error
}

/** Returns the error options for a document with an unknown field. The remedy suggests an upgrade. */
export function unknownFieldOptions(code: ErrorCode): ErrorOptions {
  return { remedy: `${ERRORS[code].remedy} A newer release may have written this field; if so, upgrade etalon.` }
}
