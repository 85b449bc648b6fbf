import { type ApprovalStatus, approvalRows } from '../../apps/meters/index.ts'
import type { SignedTime } from '../../apps/records/index.ts'
import { keyReason, keyReasonText } from '../../apps/records/index.ts'
import { timeText } from '../../base/time-text.ts'
import type { BatchLegalVerdict } from '../../metrology/rules/pki/batch-verdict.ts'
import { RECORD_FINDINGS, type RecordFinding } from '../../metrology/rules/pki/findings/findings.ts'

/** Formats the three verdicts on a record (signature, key status and quality), and what the evidence cannot show. */

interface Verdicts {
  /** The key's number among the instrument's keys on the ledger, or a description of the key if it has no number. */
  readonly key: number | string
  readonly cryptographic: { readonly verdict: string; readonly problem?: string | undefined }
  /** The verdict on the key's legal status, or `null` if nothing is known about the key. */
  readonly legal: BatchLegalVerdict | null
  /** Height at which the key's status was read. */
  readonly knownAtHeight: number | null
  readonly quality: { readonly findings: readonly string[] }
  readonly typeApproval?: ApprovalStatus | undefined
}

const SIGNATURE: Readonly<Record<string, string>> = {
  good: 'good',
  bad: 'BAD: not made by this key, or the record was changed',
  malformed: 'MALFORMED: it cannot be checked',
  'not-checked': 'not checked',
}

export function verdictRows(it: Verdicts): readonly (readonly [string, string])[] {
  const { key, cryptographic, legal, knownAtHeight, quality } = it
  const { verdict, problem } = cryptographic
  const isChecked = verdict !== 'not-checked'
  const result = SIGNATURE[verdict] ?? verdict
  const signature = `${result}${problem === undefined ? '' : `: ${problem}`}`
  return [
    ['signature', problem === undefined && isChecked ? `${signature} (${named(key)})` : signature],
    ['key', legal === null ? 'status not checked' : legalText(legal)],
    ...(isChecked || quality.findings.length > 0 ? findingRows(quality.findings, verdict === 'good') : []),
    ...approvalRows(it.typeApproval),
    ['not known', unknownText(legal, knownAtHeight)],
  ]
}

const named = (key: number | string): string => (typeof key === 'number' ? `key ${key}` : key)

function legalText(legal: BatchLegalVerdict): string {
  const { verdict, status, usages, invalidSinceMs, undecided } = legal
  if (undecided === 'proof-too-old') return TOO_OLD
  const at = timesText(legal)
  if (undecided === 'not-anchored') return `NOT DECIDED${at}: ${keyReasonText(legal)}`
  if (undecided === 'dated-after-proof')
    return `NOT DECIDED${at}: ${keyReasonText(legal)}; pass a proof from after that time with --proof`
  if (undecided !== undefined)
    return `NOT DECIDED: ${status} at some of the possible times${at}; the zone is not signed`
  if (verdict === 'undecided')
    return `NOT DECIDED: entitled${at}, but not at all possible times; the zone is not signed`
  const since = invalidSinceMs === null ? '' : `; revoked as of ${timeText(invalidSinceMs)}`
  if (verdict === 'entitled') return `entitled to sign${at}${since}`
  const why = status === 'active' ? `it may only sign for ${usages.join(', ')}` : legal.rejected ? 'rejected' : status
  const late = keyReason(legal) === 'late' ? `; ${keyReasonText(legal)}` : ''
  return `NOT ENTITLED to sign${at}: ${why}${since}${late}`
}

/** Formats a local time in ISO 8601, without a time zone. */
export const localTimeText = (localMs: number): string => timeText(localMs).replace(/Z$/, '')

/** Formats the time of measurement, with any caveats about its time zone or clock. */
export function signedTimeText(time: SignedTime | null): string {
  if (time === null) return 'no signed time'
  const text = time.isLocal ? `${localTimeText(time.timeMs)} local time, zone not signed` : timeText(time.timeMs)
  return time.clock === 'unknown' ? `${text}, clock not set` : text
}

function timesText({ timeMs, possibleMs }: BatchLegalVerdict): string {
  if (possibleMs !== undefined) return ` from ${possibleMs.map(timeText).join(' to ')}`
  return timeMs === null ? '' : ` at ${timeText(timeMs)}`
}

const TOO_OLD =
  'NOT DECIDED: its status is only known up to a height before the record was anchored; pass a newer proof with --proof'

/**
 * Descriptions of the findings for a record whose signature is not known to be good. Unlike those in `RECORD_FINDINGS`,
 * none of them implies that the signature is valid.
 */
const UNPROVEN_FINDINGS = {
  ...RECORD_FINDINGS,
  'signature-not-der': 'The signature is not in the DER encoding that the format requires.',
}

export function findingRows(
  findings: readonly string[],
  isSignatureGood = true,
): readonly (readonly [string, string])[] {
  if (findings.length === 0) return [['quality', 'no findings']]
  const texts = isSignatureGood ? RECORD_FINDINGS : UNPROVEN_FINDINGS
  return findings.map((finding) => ['quality', `${finding}: ${texts[finding as RecordFinding] ?? ''}`])
}

function unknownText(legal: BatchLegalVerdict | null, knownAtHeight: number | null): string {
  if (legal === null || knownAtHeight === null) return 'whether the key was entitled to sign'
  return `events after height ${knownAtHeight}, such as a revocation; \`etalon meter proof\` returns a newer proof`
}
