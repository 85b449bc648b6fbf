import { toHex } from '../../base/bytes.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { PROOF_JSON, refuseCostly } from '../../base/file-json.ts'
import type { LightClient, ProvenState } from '../../client/index.ts'
import type { BatchLegalVerdict } from '../../metrology/rules/pki/batch-verdict.ts'
import type { InstrumentRecord } from '../../metrology/rules/pki/key-status.ts'
import type { Height } from '../../protocol/types/index.ts'
import { judgeResult } from '../measuring/index.ts'
import {
  type ApprovalNotice,
  approvalNotice,
  type DatedState,
  judgeAnchored,
  judgeReceipt,
  readDatedState,
  resultSigner,
} from '../records/index.ts'
import { type ReceiptSummary, summarize } from '../verdicts/index.ts'

/** The verdict on a proven receipt. */
export interface ReceiptVerdict extends ReceiptSummary {
  /**
   * `false` if the anchored record, or a measuring result's raw data, was signed by a key that is not proven to have
   * been entitled.
   */
  readonly valid: boolean
  /** Whether white space or key order differs from what a replica writes. */
  readonly reformatted: boolean
  /**
   * Present if the transaction anchored a single record, or recorded a measuring result of signed raw data. A result
   * from before `measuring` 1.4.0 has verdicts only if the instrument's state is given.
   */
  readonly verdicts?: AnchoredVerdicts
}

/** The verdicts on an anchored record. */
export interface AnchoredVerdicts extends ApprovalNotice {
  /** The key's number within the instrument. */
  readonly key: number
  readonly cryptographic: { readonly verdict: string }
  readonly legal: BatchLegalVerdict
  /** The verdicts reflect events up to this height. Later ones, such as a revocation, are unknown. */
  readonly knownAtHeight: number
  readonly quality: { readonly findings: readonly string[] }
}

/** The text of a file, and its name in messages. */
export interface NamedText {
  readonly name: string
  readonly text: string
}

/**
 * Verifies a receipt. For an anchored record, the receipt's own verdict on the key reflects only the events known when
 * the record was anchored.
 * @param proof a newer state file of the instrument, which may reveal a later revocation. It is used to judge the key
 * only if the transaction anchored a single record, or recorded a measuring result of signed raw data.
 * @throws EtalonError `receipt/other-network`, `receipt/not-proven`, and those of `readInstrumentState`
 */
export function verifyReceipt(light: LightClient, text: string, proof?: NamedText): ReceiptVerdict {
  light.learnLinks([text, proof?.text])
  const read = light.readReceipt(text)
  if ('problem' in read) throw notProven(text, toHex(light.networkId), read.problem)
  const summary = summarize(light.genesis, light.networkId, read.proven)
  const verdicts = anchoredVerdicts(summary, light, proof) ?? resultVerdicts(summary, light, proof)
  const valid = verdicts === undefined || verdicts.legal.verdict === 'entitled'
  return { valid, ...summary, reformatted: read.isReformatted, ...(verdicts === undefined ? {} : { verdicts }) }
}

function resultVerdicts(
  summary: ReceiptSummary,
  light: LightClient,
  proof: NamedText | undefined,
): AnchoredVerdicts | undefined {
  if (resultSigner(summary) === undefined) return undefined
  const state = proof && readInstrumentState(light, proof, summary.height)
  const verdicts = judgeResult({ ...summary, timeMs: Date.parse(summary.time) }, state)
  return verdicts && { ...verdicts, ...noticeOf(state) }
}

function anchoredVerdicts(
  summary: ReceiptSummary,
  light: LightClient,
  proof: NamedText | undefined,
): AnchoredVerdicts | undefined {
  const event = summary.events.find(({ name }) => name === 'pki/anchored')
  if (event === undefined) return undefined
  const { key } = event.data as { readonly key: number }
  const { legal, cryptographic, quality } = summary.result as AnchoredVerdicts
  const judged = { key, cryptographic, quality }
  const receipt = { ...summary, timeMs: Date.parse(summary.time) }
  if (proof === undefined) return { ...judged, legal: judgeReceipt(receipt), knownAtHeight: summary.height }
  const state = readInstrumentState(light, proof, summary.height)
  const current = judgeAnchored(state, receipt)
  return { ...judged, legal: current ?? legal, knownAtHeight: state.height, ...noticeOf(state) }
}

const noticeOf = (state: ProvenState | undefined): ApprovalNotice =>
  approvalNotice(state?.value as InstrumentRecord | undefined)

/**
 * Verifies a file from `etalon meter proof` that will be used to judge an anchored record. A proof older than the
 * record is rejected: it may lack an event such as a suspension, and so make an invalid record look valid.
 * @param anchored the height at which the record was anchored
 * @throws EtalonError `proof/too-old`, and those of `readStateFile`
 */
export function readInstrumentState(light: LightClient, { name, text }: NamedText, anchored: Height): DatedState {
  const state = readDatedState(light, nativeSuite.sha256, text)
  if (state.height >= anchored) return state
  const message = `${name} is from height ${state.height}, but the record was anchored later, at height ${anchored}`
  throw new EtalonError('proof/too-old', message)
}

/** @param text a JSON object, which `kindOf` has already checked */
function notProven(text: string, networkId: string, problem: string): EtalonError {
  refuseCostly(text, PROOF_JSON, 'the receipt')
  const { network } = JSON.parse(text) as { readonly network?: unknown }
  if (network === networkId) return new EtalonError('receipt/not-proven', problem)
  const named = typeof network === 'string' ? network.slice(0, 128) : '(none)'
  return new EtalonError(
    'receipt/other-network',
    `the receipt belongs to network ${named}, but the genesis file to ${networkId}`,
  )
}
