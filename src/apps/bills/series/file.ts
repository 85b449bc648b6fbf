import { EtalonError } from '../../../base/errors.ts'
import { parseExactJson } from '../../../base/exact-json.ts'
import { newerFormat, refuseNewer } from '../../../base/file-formats.ts'
import { withoutMark } from '../../../base/file-text.ts'
import { jsonExcess } from '../../../base/json-limits.ts'
import { integer, list, optional, record, type Shape, text } from '../../../base/shape.ts'
import type { BareRecord } from '../../../metrology/rules/pki/signed-record.ts'
import type { Digest, TimeMs } from '../../../protocol/types/index.ts'
import { entryProblem } from '../../records/index.ts'
import { SERIES_CLOSINGS_MAX, SERIES_ENTRIES_MAX, SERIES_LENGTH_MAX, tooLarge, VALUES_MAX } from './size.ts'

/** The series file format: an instrument's records for a period, with the proof that none is omitted. */

/** The latest time that a series can contain: the last millisecond of the year 9999. */
export const SERIES_TIME_MS_MAX = 253_402_300_799_999

/**
 * A chain entry, in one of three forms:
 * - disclosed: the time, the key number and the record. A record given as a string is in OCMF.
 * - hidden: the time and the record's leaf hash
 * - hidden along with its time: only the entry's hash
 */
export type SeriesEntry =
  readonly [timeMs: TimeMs, key: number, record: BareRecord | string] | readonly [timeMs: TimeMs, leaf: Digest] | Digest

/** A closing of the archive, with the entries that it added to the instrument's chain. */
export interface SeriesClosing {
  readonly root: Digest
  /** Time of its block. */
  readonly timeMs: TimeMs
  /** Proves the end of the instrument's chain, or that it has no chain yet, against `root`. */
  readonly proof: {
    readonly siblings: readonly (Digest | null)[]
    readonly other?: { readonly keyHash: Digest; readonly valueHash: Digest } | undefined
  }
  readonly entries: readonly SeriesEntry[]
}

/** The records of one instrument in a period, with all proofs that an offline check needs. */
export interface SeriesFile {
  readonly format: 'etalon-series-1'
  readonly instrument: string
  /** The period for which the file was written. */
  readonly fromMs: TimeMs
  readonly toMs: TimeMs
  /** The contents of the state files for the instrument and for the last closing. */
  readonly states: { readonly instrument: string; readonly closing: string }
  /**
   * The archive's digest before the first listed closing, and the instrument's chain link in that closing. Absent if
   * the series begins with the empty archive.
   */
  readonly start?: { readonly digest: Digest; readonly link: Digest } | undefined
  readonly closings: readonly SeriesClosing[]
}

const RECORD_MEMBERS = ['format', 'message', 'signature', 'counter', 'timeMs', 'clock']

const hash = text('^[0-9a-f]{64}$', 64)
const time = integer({ minimum: 0, maximum: SERIES_TIME_MS_MAX })
const anyText = text('', SERIES_LENGTH_MAX)

export const bareRecordOf = (record: BareRecord | string): BareRecord =>
  typeof record === 'string' ? { format: 'ocmf', message: record } : record

const entry: Shape<SeriesEntry> = (value) => {
  if (!Array.isArray(value)) return hash(value)
  if (value.length === 2) return time(value[0]) ?? hash(value[1])
  if (value.length !== 3) return ' must have two or three items'
  const shown = bareRecordOf(value[2])
  const problem = entryProblem({ instrument: '-', key: value[1], record: shown })
  if (problem !== undefined) return `: ${problem}`
  return Object.keys(shown).every((name) => RECORD_MEMBERS.includes(name)) ? time(value[0]) : ' has an unknown field'
}

const closing = record<SeriesClosing>({
  root: hash,
  timeMs: time,
  proof: record({
    siblings: list<Digest | null>((value) => (value === null ? undefined : hash(value)), 0, 256),
    other: optional(record({ keyHash: hash, valueHash: hash })),
  }),
  entries: list(entry, 0, SERIES_ENTRIES_MAX),
})

const series = record<SeriesFile>({
  format: () => undefined,
  instrument: text('^[A-Za-z0-9][A-Za-z0-9._:-]*$', 96),
  fromMs: time,
  toMs: time,
  states: record({ instrument: anyText, closing: anyText }),
  start: optional(record({ digest: hash, link: hash })),
  closings: list(closing, 1, SERIES_CLOSINGS_MAX),
})

/**
 * Parses a series and validates its structure, without verifying any proof.
 * @throws EtalonError `proof/too-large`, `proof/not-a-proof`, `proof/not-proven`, `release/newer`
 */
export function parseSeries(content: string): SeriesFile {
  if (content.length > SERIES_LENGTH_MAX) throw tooLarge(`has more than ${SERIES_LENGTH_MAX} characters`)
  const excess =
    jsonExcess(content, { depthMax: DEPTH_MAX, valuesMax: VALUES_MAX }) ??
    jsonExcess(content, { depthMax: DEPTH_MAX, valuesMax: VALUES_MAX + SERIES_LENGTH_MAX / 32, isWeighed: true })
  if (excess !== undefined) throw tooLarge(`has ${excess}`)
  const file = parsed(content)
  refuseNewer(newerFormat(file, 'the series'))
  if (file?.format !== 'etalon-series-1') throw notASeries('its format is not etalon-series-1')
  const closings: readonly Partial<SeriesClosing | null>[] = Array.isArray(file.closings) ? file.closings : []
  if (closings.length > SERIES_CLOSINGS_MAX) throw tooLarge(`has more than ${SERIES_CLOSINGS_MAX} closings`)
  const entries = closings.reduce((sum, it) => sum + (Array.isArray(it?.entries) ? it.entries.length : 0), 0)
  if (entries > SERIES_ENTRIES_MAX) throw tooLarge(`has more than ${SERIES_ENTRIES_MAX} entries`)
  const problem = series(file)
  if (problem !== undefined) throw notProven(`the series is damaged: ${problem.trim()}`)
  const { fromMs, toMs } = file as SeriesFile
  if (fromMs >= toMs) throw notProven('the period of the series ends before it begins')
  return file as SeriesFile
}

/**
 * Maximum nesting depth of a series.
 * @bound levels. Beyond the limit: `proof/too-large`
 */
const DEPTH_MAX = 64

function parsed(content: string): Partial<SeriesFile> | null {
  try {
    return parseExactJson(withoutMark(content)) as Partial<SeriesFile> | null
  } catch {
    throw notASeries('it is not valid JSON, or was cut off')
  }
}

const ASK_AGAIN = 'Do not rely on it. Use the file as the operator handed it out, or ask for it again.'

export const notProven = (problem: string): EtalonError =>
  new EtalonError('proof/not-proven', problem, { remedy: ASK_AGAIN })

const notASeries = (cause: string): EtalonError =>
  new EtalonError('proof/not-a-proof', `this is not a series: ${cause}`, {
    remedy: ASK_AGAIN,
  })
