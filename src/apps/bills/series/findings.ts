import type { TimeMs } from '../../../protocol/types/index.ts'

/** The findings that a verifier can report on a series. */

const ofRecords = {
  'bad-signature': 'A record is unreadable, or was not signed by the instrument.',
  'not-checked': 'This verifier cannot check the signature of a record.',
  'not-entitled': 'A key was not entitled to sign a record.',
} as const

const ofCompleteness = {
  'not-signed': 'The signature of a record does not cover its counter, its time or its time zone.',
  'counter-conflict': 'The instrument signed different records with the same counter.',
  'record-repeated': 'A record is in the archive more than once.',
  'counter-gap': 'Records are missing between two counters.',
  'counter-restarted': 'The counter restarted or the clock went back, so records may be missing at that point.',
  'begin-unproven': 'No record is at or before the start of the period, so its first records may be missing.',
  'end-unproven': 'No record is at or after the end of the period, so its last records may be missing.',
  'record-hidden': 'Records of the period are erased, or hidden because they belong to other customers.',
  'closings-missing': 'The series leaves out earlier closings, which may contain records of the period.',
  'other-archive': 'The instrument was not assigned to this archive for the whole period.',
  'proof-too-old': 'The state of the instrument is older than the last closing, or than the time of a record.',
  'time-in-future': 'A record was closed more than an hour before its signed time.',
  'session-unclear': 'One session was requested, but the series has no matching session, or several.',
} as const

const ofQuality = {
  'value-decreasing': 'A register that only counts up has decreased, or two transactions claim the same part of it.',
  'meter-error': 'The meter reported an error with a reading.',
  'time-flagged': 'The meter flagged the time of a reading as unreliable, but not its energy.',
  'serial-differs': "Records name a serial number other than the instrument's, or a register mixes several meters.",
  'other-meter': "The bill names a serial number other than the instrument's.",
  'other-charges': 'No charge has the meter, the outlet and the card that the bill names.',
  'several-users': 'The transactions of the period name several users.',
  rejected: 'The instrument had failed an inspection during part of the period.',
  'seal-broken': 'A seal of the instrument was broken during part of the period.',
  suspended: 'The instrument was suspended during part of the period.',
  'begin-missing': "A transaction's end is shown, but not its start.",
  'end-missing': "A transaction's start is shown, but not its end.",
  'register-changed': 'A transaction was signed with a different register from the billed one.',
  'boundary-apart': 'The reading used for the start or end of the period is more than an hour away from it.',
  'closed-late': 'Records were closed more than 48 hours after their signed time.',
  'verification-expired': "Records were signed after the instrument's verification had expired.",
  'key-changed': 'The instrument changed its key, and its counter continued.',
  installed: "The instrument replaced another one. Earlier records are in its predecessor's series.",
  exchanged: "The instrument was replaced. Later records are in its successor's series.",
} as const

/** Every finding code with its meaning. Later releases may add more. */
export const SERIES_FINDINGS = { ...ofRecords, ...ofCompleteness, ...ofQuality } as const
/** Code of a finding on a series. */
export type SeriesFindingCode = keyof typeof SERIES_FINDINGS

/** A problem with a series, or something else that its reader should know. */
export interface SeriesFinding {
  readonly code: SeriesFindingCode
  /**
   * The time that the finding refers to (the first record's, if it covers several). `null` if there is none or it is
   * not disclosed.
   */
  readonly timeMs: TimeMs | null
  /** The affected counter. For a gap, the first missing one. */
  readonly counter?: number
  /** Number of affected records. For `several-users` and `session-unclear`, the number of users or sessions. */
  readonly count?: number
  /**
   * For `not-signed`, the number of affected records whose energy still counts, because only their time is uncertain.
   */
  readonly placed?: number
  readonly register?: string
  /** For `closed-late`, the longest delay in ms. */
  readonly delayMs?: number
  /** For `installed` and `exchanged`, the other instrument. */
  readonly instrument?: string
  /**
   * For `serial-differs`, the serial number in the first record that names a different meter. For `other-meter`, the
   * serial number on the bill.
   */
  readonly serial?: string
}

export const makesInvalid = ({ code }: SeriesFinding): boolean => code in ofRecords

/** Returns whether nothing speaks against the records, but the proof is too old to show that their keys were entitled. */
export const isUndecided = (findings: readonly Pick<SeriesFinding, 'code'>[]): boolean =>
  findings.some(({ code }) => code === 'proof-too-old') && !findings.some(({ code }) => code in ofRecords)

/**
 * Returns whether a finding makes a series incomplete. All other findings are about quality.
 * @example
 * const lacks = verdict.findings.filter(makesIncomplete)
 */
export const makesIncomplete = ({ code }: SeriesFinding): boolean => !(code in ofQuality)

/** A period from `fromMs` (inclusive) to `toMs` (exclusive). */
export interface Period {
  readonly fromMs: TimeMs
  readonly toMs: TimeMs
}
