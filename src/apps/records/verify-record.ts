import { toHex, utf8 } from '../../base/bytes.ts'
import { defined } from '../../base/defined.ts'
import { DAY_MS } from '../../base/units.ts'
import type { QueryArgs, QueryResult } from '../../client/calls/typed.ts'
import type { VerifiedReceipt } from '../../client/calls/verified-receipt.ts'
import { CoreClient } from '../../client/client.ts'
import type { ChainedEvent } from '../../client/reads/event-chain.ts'
import type { BatchLegalVerdict } from '../../metrology/rules/pki/batch-verdict.ts'
import { ZONES } from '../../metrology/rules/pki/findings/times.ts'
import type { BareRecord } from '../../metrology/rules/pki/signed-record.ts'
import type { Digest, Height, TimeMs } from '../../protocol/types/index.ts'
import { judgeAnchored } from './anchored-key.ts'
import { withinEvidence } from './coverage.ts'
import { instrumentStateKey } from './pki.ts'
import { anchoredRecords } from './records.ts'
import { isDated, type SignedTime, signedTimeOfReceipt, signedTimeOfRecord } from './signed-time.ts'

/** Verifies a signed record that comes without a proof, against the current state of the network. */

/**
 * Maximum number of an instrument's anchored records that are searched for a record whose key is revoked.
 * @limit records. Beyond the limit: The verdict is undecided. Verify the record's receipt instead.
 */
const SEARCHED_RECORDS_MAX = 100_000

type Question = QueryArgs<'pki', 'verify'>

/** The three verdicts on a record, as from the query `pki.verify`, but with a legal verdict that the evidence covers. */
export type RecordVerdicts = Omit<QueryResult<'pki', 'verify'>, 'legal'> & {
  readonly legal: BatchLegalVerdict
  /** The anchoring that shows the record to be older than the revocation of its key. */
  readonly anchored?: { readonly transaction: Digest; readonly height: Height; readonly timeMs: TimeMs }
}

/**
 * Verifies a signed record online. The query `pki.verify` believes the record's own time, which a stolen key can
 * choose. If the key is revoked, this function therefore looks for an earlier anchoring, and answers `undecided`
 * without one. It cannot find a record inside a batch, whose proof `readBatchRecord` or `readFleetRecord` verifies.
 * @throws EtalonError in the same cases as `client.query` and `anchoredRecords`
 * @example
 * const { cryptographic, legal } = await verifyRecord(client, { instrument: 'meter-7', format: 'ocmf', message })
 * const isValid = cryptographic.verdict === 'good' && legal.verdict === 'entitled'
 */
export async function verifyRecord(client: CoreClient, question: Question): Promise<RecordVerdicts> {
  const answer = await client.query('pki', 'verify', question)
  const { instrument, knownAtHeight, format = 'fabpki', timeMs } = question
  // Only `etalon-2` signs `timeMs`. For other formats it is just the time at which to judge the key.
  const record = { ...question, format, timeMs: format === 'etalon-2' ? timeMs : undefined } as BareRecord
  const time = signedTimeOfRecord({ instrument, record })
  const stated = answer.legal as BatchLegalVerdict
  const { invalidSinceMs, usages } = stated
  const isUndated = !isDated(time) && stated.timeMs === null
  const isOpen = stated.verdict !== 'not-entitled' || (isUndated && usages.includes('measure'))

  if (invalidSinceMs !== null && isOpen && answer.cryptographic.verdict === 'good') {
    const receipt = await anchoringBefore(client, { instrument, key: answer.key, record, time }, invalidSinceMs)
    if (receipt !== undefined) {
      const key = instrumentStateKey(instrument)
      const state = { key, ...(await client.state(key, { minHeight: receipt.height })) }
      const anchored = { transaction: receipt.transaction, height: receipt.height, timeMs: receipt.timeMs }
      return { ...answer, legal: judgeAnchored(state, receipt, knownAtHeight) ?? stated, anchored }
    }
  }

  const nowMs = Date.now()
  let legal = stated
  if (isUndated && isOpen && invalidSinceMs !== null) {
    // Without a time, the record may be from before the revocation or after it.
    legal = { ...stated, verdict: 'undecided' }
  } else if (isUndated && stated.verdict === 'entitled') {
    // The query has no clock, so for a record without a time it overlooks that the key has expired.
    const now = { instrument, key: answer.key, timeMs: nowMs, ...defined({ knownAtHeight }) }
    const { status } = await client.query('pki', 'statusAt', now)
    if (status === 'expired') legal = { ...stated, verdict: 'not-entitled', status }
  } else if (isDated(time) && time.isLocal && stated.timeMs === null) {
    legal = { ...stated, possibleMs: [time.timeMs - ZONES.east, time.timeMs - ZONES.west] }
  }
  return { ...answer, legal: withinEvidence(legal, { anchoredMs: undefined, provenAtMs: nowMs }) }
}

interface Sought {
  readonly instrument: string
  readonly key: number
  readonly record: BareRecord
  readonly time: SignedTime | null
}

/** Returns the receipt that anchored a record by itself before a time, or `undefined` if none is found. */
async function anchoringBefore(
  client: CoreClient,
  sought: Sought,
  endMs: TimeMs,
): Promise<VerifiedReceipt | undefined> {
  const { instrument, time } = sought
  const isSought = matcherOf(client, sought)
  // Most records are anchored within a day of their own time, so look there first.
  const soonMs = isDated(time) ? Math.min(time.timeMs + DAY_MS, endMs) : endMs
  const periods = [
    { fromMs: isDated(time) ? Math.max(0, time.timeMs - DAY_MS) : 0, toMs: soonMs - 1 },
    { fromMs: soonMs, toMs: endMs - 1 },
  ]
  let searched = 0
  for (const period of periods.filter(({ fromMs, toMs }) => fromMs <= toMs)) {
    for await (const event of anchoredRecords(client, instrument, period)) {
      if (isSought(event)) return event.receipt
      searched += 1
      if (searched >= SEARCHED_RECORDS_MAX) return undefined
    }
  }
  return undefined
}

/** Returns a test for whether an event anchored all that a record signs. Its hash covers only the message. */
function matcherOf(client: CoreClient, { key, record, time }: Sought): (event: ChainedEvent) => boolean {
  const { sha256 } = CoreClient.partsOf(client).suite
  const { format, message, signature, counter } = record
  // White space around a record that contains its signature is not signed, and a file often adds a line break.
  const messages = signature === undefined ? [message, message.trim(), `${message.trim()}\n`] : [message]
  const hashes: readonly unknown[] = messages.map((it) => toHex(sha256(utf8(it))))
  return ({ data, receipt }) => {
    if (data.key !== key || data.format !== format || !hashes.includes(data.messageHash)) return false
    if (data.counterSigned === true && counter !== undefined && data.counter !== counter) return false
    const anchored = signedTimeOfReceipt(receipt)
    return format !== 'etalon-2' || (anchored?.timeMs === time?.timeMs && anchored?.clock === time?.clock)
  }
}
