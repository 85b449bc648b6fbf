import type { ProvenState } from '../../../client/reads/state-file.ts'
import { resultFindings } from '../../../metrology/rules/pki/findings/results.ts'
import { type InstrumentKey, type InstrumentRecord, keyOf } from '../../../metrology/rules/pki/key-status.ts'
import type { LegalVerdict } from '../../../metrology/rules/pki/record-verdict.ts'
import type { Height } from '../../../protocol/types/index.ts'
import { type AnchoringReceipt, judgeAnchored, resultSigner } from '../../records/index.ts'

/** The verdicts on the instrument that signed a result's raw data. They mean the same as those on a signed record. */
export interface ResultVerdicts {
  /** The key's number within the instrument. */
  readonly key: number
  readonly cryptographic: { readonly verdict: 'good' }
  readonly legal: LegalVerdict
  /** The verdicts reflect events up to this height. Later ones, such as a revocation, are unknown. */
  readonly knownAtHeight: Height
  readonly quality: { readonly findings: readonly string[] }
}

/**
 * Judges the instrument behind a measuring result. The CLI, the dashboard and the verification page all use this.
 * @param state the instrument's state at or above the receipt's height. Without it, the verdicts are as of the
 * receipt's block
 * @returns `undefined` if no instrument signed the raw data, or if there is no state and the result predates
 * `measuring` 1.4.0, which records the findings
 * @throws EtalonError as `judgeAnchored`
 */
export function judgeResult(receipt: AnchoringReceipt, state?: ProvenState): ResultVerdicts | undefined {
  const signer = resultSigner(receipt)
  if (signer === undefined) return undefined
  const { height, timeMs } = receipt
  // The contract records a result only if the signature is good and the key is active.
  const signature = { key: signer.key, cryptographic: { verdict: 'good' } } as const
  if (state === undefined) {
    const { quality } = receipt.result as Partial<Pick<ResultVerdicts, 'quality'>>
    const active = { verdict: 'entitled', status: 'active', usages: ['measure'], invalidSinceMs: null } as const
    const legal = { ...active, timeMs, knownAtHeight: height }
    return quality && { ...signature, legal, knownAtHeight: height, quality }
  }
  // `judgeAnchored` throws unless the state has the instrument and its key, so the casts below are safe.
  const legal = judgeAnchored(state, receipt) as LegalVerdict
  const instrument = state.value as InstrumentRecord
  const findings = resultFindings(instrument, keyOf(instrument, signer.key) as InstrumentKey, timeMs)
  return { ...signature, legal, knownAtHeight: state.height, quality: { findings } }
}
