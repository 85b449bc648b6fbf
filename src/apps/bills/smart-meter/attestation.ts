import { toHex } from '../../../base/bytes.ts'
import type { CryptoSuite } from '../../../base/crypto/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { LightClient } from '../../../client/light-client.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { causeOfStatus } from '../../../metrology/rules/pki/legal-status.ts'
import { judgeKey } from '../../../metrology/rules/pki/record-verdict.ts'
import {
  type ApprovalNotice,
  approvalNotice,
  instrumentStateKey,
  readDatedState,
  withinEvidence,
} from '../../records/index.ts'
import type { Period } from '../series/findings.ts'

/** The status of a smart meter gateway's key, as attested by a network. */
export interface KeyAttestation extends ApprovalNotice {
  /** Whether each key was entitled to sign from its first checked reading to its last, and has never been revoked. */
  readonly entitled: boolean
  /**
   * Present if nothing speaks against the key, but the proof does not cover the readings: the key was revoked as of a
   * later time and an export is never anchored, or a reading is dated after the proof.
   */
  readonly undecided?: 'not-anchored' | 'dated-after-proof'
  /** `active` if the key was entitled. Otherwise the status that speaks against it, such as `proposed` or `revoked`. */
  readonly status: string
  /** The network's id. Anyone can create a network, so compare it with an id you trust. */
  readonly network: string
  readonly instrument: string
  readonly type: string
  /** The organizations that endorsed the key. */
  readonly endorsedBy: readonly string[]
  /** Time of the proof's block. Later events are not covered. */
  readonly knownAtMs: number
}

/** State files from `etalon meter proof`, with the client that verifies them. */
export interface Proofs {
  readonly light: LightClient
  readonly texts: readonly string[]
}

/**
 * Judges each key at the times of the readings that it signed. Returns `null` unless every key is in one of the proofs,
 * and all keys belong to the same instrument.
 * @param readings sorted by time
 * @throws EtalonError `proof/not-a-proof`, and as `readStateFile`
 */
export function attestKeys(
  suite: CryptoSuite,
  proofs: Proofs,
  readings: readonly { readonly key: string | undefined; readonly timeMs: number }[],
): KeyAttestation | null {
  // If there are no readings, the set holds just `undefined`, so that `attestationOf` still verifies the proofs.
  const keys = new Set([readings[0]?.key, ...readings.map(({ key }) => key)])
  const timesOf = (key: string | undefined): number[] => readings.filter((it) => it.key === key).map((it) => it.timeMs)
  const period = { fromMs: readings[0]?.timeMs ?? 0, toMs: readings.at(-1)?.timeMs ?? 0 }
  const all = [...keys].map((key) => attestationOf(suite, proofs, key, timesOf(key), period))
  const [first] = all
  if (!first || !all.every((it): it is KeyAttestation => it?.instrument === first.instrument)) return null
  const endorsedBy = [...new Set(all.flatMap((it) => it.endorsedBy))]
  const against = all.filter(({ entitled }) => !entitled)
  return against.find(({ undecided }) => undecided === undefined) ?? against[0] ?? { ...first, endorsedBy }
}

/**
 * Judges a key using the newest proof that contains it. Returns `null` if no proof does.
 * @param timesMs times of the key's readings, sorted
 * @param period spans the readings of all keys
 * @throws EtalonError `proof/not-a-proof`, and as `readStateFile`
 */
function attestationOf(
  { sha256 }: CryptoSuite,
  { light, texts }: Proofs,
  point: string | undefined,
  timesMs: readonly number[],
  { fromMs, toMs }: Period,
): KeyAttestation | null {
  const holding = texts.flatMap((text) => {
    const { key: stateKey, value, height, provenAtMs } = readDatedState(light, sha256, text)
    const record = value as InstrumentRecord | undefined
    if (typeof record?.instrument !== 'string' || stateKey !== instrumentStateKey(record.instrument)) {
      const remedy = 'Pass a file written by `etalon meter proof`.'
      throw new EtalonError('proof/not-a-proof', 'the proof is not for a registered instrument', { remedy })
    }
    const key = record.keys.findLast((it) => it.curve === 'brainpoolP256r1' && it.key === point)
    return key === undefined ? [] : { record, key, height, provenAtMs }
  })
  const [newest] = holding.sort((a, b) => b.height - a.height)
  if (newest === undefined) return null
  const { record, key, provenAtMs } = newest
  const [firstMs = 0] = timesMs
  const lastMs = timesMs.at(-1) ?? 0
  const changesMs = record.history.map(({ sinceMs }) => sinceMs).filter((it) => it > fromMs && it < toMs)
  const evidence = { anchoredMs: undefined, provenAtMs }
  const doubts = [firstMs, ...changesMs, lastMs]
    .map((timeMs) => ({ ...withinEvidence(judgeKey(record, key, { timeMs }), evidence), timeMs }))
    // Outside the period of its own readings, a key need not be active. A suspension or a broken seal at such a time
    // still counts, so that renewing the key cannot hide the event.
    .filter(
      ({ timeMs, status }) => (timeMs >= firstMs && timeMs <= lastMs) || ['suspended', 'seal-broken'].includes(status),
    )
    .filter(({ verdict }) => verdict !== 'entitled')
  const against = doubts.find(({ verdict }) => verdict === 'not-entitled') ?? doubts[0]
  const undecided = against?.undecided as KeyAttestation['undecided']
  const status = against === undefined ? 'active' : causeOfStatus(record, against.status, against.timeMs)
  const endorsements = record.history.filter((it) => it.event === 'endorsed' && it.key === key.number)
  return {
    entitled: against === undefined,
    ...(undecided && { undecided }),
    status: undecided === 'not-anchored' ? 'revoked' : status,
    network: toHex(light.networkId),
    instrument: record.instrument,
    type: record.type,
    ...approvalNotice(record),
    endorsedBy: [...new Set(endorsements.map(({ by }) => by))],
    knownAtMs: provenAtMs,
  }
}
