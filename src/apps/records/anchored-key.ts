import { EtalonError } from '../../base/errors.ts'
import type { VerifiedReceipt } from '../../client/calls/verified-receipt.ts'
import type { CoreClient } from '../../client/client.ts'
import type { ChainedEvent } from '../../client/reads/event-chain.ts'
import type { ProvenState } from '../../client/reads/state-file.ts'
import { type BatchLegalVerdict, judgeLocalTime } from '../../metrology/rules/pki/batch-verdict.ts'
import { type InstrumentRecord, keyOf, statusAt } from '../../metrology/rules/pki/key-status.ts'
import { judgeKey, type LegalVerdict } from '../../metrology/rules/pki/record-verdict.ts'
import type { Height } from '../../protocol/types/index.ts'
import { type DatedState, knownUntilMs, withinEvidence } from './coverage.ts'
import { markingRejection } from './key-reason.ts'
import { instrumentStateKey } from './pki.ts'
import { anchoredRecords, type RecordFilter } from './records.ts'

/** The parts of a verified receipt that say which key signed a record, and when. */
export type AnchoringReceipt = Pick<VerifiedReceipt, 'events' | 'result' | 'height' | 'timeMs'>

/** Identifies a key, as in the event that anchored a record. */
interface NamedKey {
  readonly instrument: string
  readonly key: number
}

const ANCHORED = ['pki/anchored', 'pki/batch-anchored']

/** Returns the key that signed the raw data of a measuring result, or `undefined` for any other receipt. */
export function resultSigner({ events }: Pick<AnchoringReceipt, 'events'>): NamedKey | undefined {
  const data = events.find(({ name }) => name === 'measuring/measured')?.data
  return (data as { readonly signed?: NamedKey | null } | null | undefined)?.signed ?? undefined
}

const namedKey = (receipt: Pick<AnchoringReceipt, 'events'>): NamedKey | undefined =>
  (receipt.events.find(({ name }) => ANCHORED.includes(name))?.data as NamedKey | undefined) ?? resultSigner(receipt)

/**
 * Checks an anchored record's key against the instrument's state, which may include later events such as a revocation.
 * The receipt alone reflects only the events before its block. A measuring result with signed raw data counts as a
 * record without a signed time.
 * @param state the instrument's state at or above the receipt's height. A record that is dated after it is `undecided`
 * @param knownAtHeight only events recorded up to this height count
 * @returns `null` for a batch, unless its key was already revoked when it was anchored. The receipt does not include
 *   the times of a batch's records, so each must be checked separately.
 * @throws EtalonError `proof/too-old`, or `proof/not-proven` if the state does not contain the key
 * @example
 * const key = instrumentStateKey('meter-7')
 * const legal = judgeAnchored({ key, ...(await client.state(key, { minHeight: receipt.height })) }, receipt)
 */
export function judgeAnchored(
  state: DatedState,
  receipt: AnchoringReceipt,
  knownAtHeight?: Height,
): BatchLegalVerdict | null {
  const { height, timeMs: anchoredMs } = receipt
  if (state.height < height) {
    const message = `the state is from height ${state.height}, but the record was anchored later, at height ${height}`
    throw new EtalonError('proof/too-old', message)
  }
  const named = namedKey(receipt)
  if (named === undefined) throw new EtalonError('proof/not-proven', 'the receipt does not belong to a record')
  const { instrument, key: number } = named
  const record =
    state.key === instrumentStateKey(instrument) ? (state.value as InstrumentRecord | undefined) : undefined
  const key = record && keyOf(record, number)
  if (record === undefined || key === undefined) {
    throw new EtalonError('proof/not-proven', `${state.key} does not contain key ${number} of ${instrument}`)
  }
  const { legal } = (receipt.result ?? {}) as { readonly legal?: LegalVerdict & { readonly localMs?: number } }
  const isBatch = legal === undefined && resultSigner(receipt) === undefined
  if (isBatch && statusAt(record, number, anchoredMs, knownAtHeight) !== 'revoked') return null
  const stated = judgeKey(record, key, { timeMs: legal?.timeMs ?? anchoredMs, anchoredMs, knownAtHeight })
  const judged = markingRejection(record, judgeLocalTime(record, { key, legal: stated }, legal?.localMs, anchoredMs))
  return withinEvidence(judged, { anchoredMs, provenAtMs: Math.max(knownUntilMs(state), anchoredMs) })
}

/** Returns the verdict on the key of a single anchored record, by its receipt alone, which knows no later events. */
export function judgeReceipt({ result, timeMs }: Pick<AnchoringReceipt, 'result' | 'timeMs'>): BatchLegalVerdict {
  const { legal } = result as { readonly legal: Omit<LegalVerdict, 'usages' | 'invalidSinceMs'> }
  const stated = { ...legal, usages: ['measure'], invalidSinceMs: null } as const
  return withinEvidence(stated, { anchoredMs: timeMs, provenAtMs: timeMs })
}

/** The verdict on a record's key, as of a given height. */
export interface CurrentVerdict {
  /** `null` for most batches, see `judgeAnchored`. */
  readonly legal: BatchLegalVerdict | null
  readonly knownAtHeight: Height
}

/**
 * Checks an anchored record's key against the instrument's current, proven state.
 * @returns `undefined` if the transaction has neither a record nor a measuring result with signed raw data
 * @throws EtalonError in the same cases as `client.state`
 * @example
 * const verdict = await currentVerdict(client, await client.receipt(id))
 * if (verdict?.legal?.verdict === 'not-entitled') console.error('the reading is not valid')
 */
export async function currentVerdict(
  client: CoreClient,
  receipt: AnchoringReceipt,
): Promise<CurrentVerdict | undefined> {
  const named = namedKey(receipt)
  if (named === undefined) return undefined
  const state = await stateOf(client, named.instrument, receipt.height)
  return { legal: judgeAnchored(state, receipt), knownAtHeight: state.height }
}

async function stateOf(client: CoreClient, instrument: string, minHeight: Height): Promise<ProvenState> {
  const key = instrumentStateKey(instrument)
  return { key, ...(await client.state(key, { minHeight })) }
}

/** An anchored record with the current verdict on its key. */
export type JudgedRecord = ChainedEvent & CurrentVerdict

/**
 * Iterates over an instrument's anchored records like `anchoredRecords`, and checks each record's key against the
 * instrument's current state.
 * @throws EtalonError in the same cases as `anchoredRecords`
 * @example
 * for await (const { receipt, legal } of judgedRecords(client, 'meter-1')) console.log(receipt.timeMs, legal?.status)
 */
export async function* judgedRecords(
  client: CoreClient,
  instrument: string,
  filter: RecordFilter = {},
): AsyncGenerator<JudgedRecord> {
  let state: ProvenState | undefined
  for await (const record of anchoredRecords(client, instrument, filter)) {
    // The newest record comes first, so a state that is new enough for it also covers all the older records.
    state ??= await stateOf(client, instrument, record.receipt.height)
    yield { ...record, legal: judgeAnchored(state, record.receipt), knownAtHeight: state.height }
  }
}
