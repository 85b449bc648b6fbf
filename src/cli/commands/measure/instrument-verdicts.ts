import { readInstrumentState } from '../../../apps/evidence/index.ts'
import { judgeResult, type ResultVerdicts } from '../../../apps/measuring/index.ts'
import { type ApprovalStatus, readApproval } from '../../../apps/meters/index.ts'
import { type AnchoringReceipt, approvalNotice, resultSigner } from '../../../apps/records/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import { type EtalonClient, instrumentStateKey, type LightClient, type ProvenState } from '../../../entries/client.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import { say, usage } from '../../output.ts'

const OFFLINE = 'to work offline, pass --proof, or give no replica'

interface Sources {
  readonly light: LightClient
  /** The path of a file from `etalon meter proof`. */
  readonly proof: string | undefined
  /** A client for reading the instrument's state, or `undefined` if no replica is known. */
  readonly client: EtalonClient | undefined
  /** Whether the user named the replica. Without a proof it must answer, or a later revocation would go unnoticed. */
  readonly isReplicaNamed: boolean
}

/**
 * Judges the instrument behind a disputed result. It uses the newest available state, which may include a later
 * revocation. Returns `undefined` if no instrument signed the raw data, or if an older result cannot be judged because
 * no state is available.
 */
export async function disputedVerdicts(
  receipt: AnchoringReceipt,
  { light, proof, client, isReplicaNamed }: Sources,
): Promise<(ResultVerdicts & { readonly typeApproval?: ApprovalStatus | undefined }) | undefined> {
  const signer = resultSigner(receipt)
  if (signer === undefined && proof !== undefined)
    throw usage('no instrument signed the raw data of this result', 'Leave out --proof.')
  if (signer === undefined) return undefined
  const saved =
    proof === undefined
      ? undefined
      : readInstrumentState(light, { name: proof, text: readTextFile(proof) }, receipt.height)
  const isRequired = isReplicaNamed && saved === undefined
  if (isRequired && client === undefined)
    throw usage(
      `cannot read the current state of ${signer.instrument} from the given replica`,
      `Correct that, or ${OFFLINE}.`,
    )
  const online = client && (await currentState(client, signer.instrument, receipt, isRequired))
  const state = online !== undefined && online.height >= (saved?.height ?? 0) ? online : saved
  const record = state?.value as InstrumentRecord | undefined
  const verdicts = judgeResult(receipt, state)
  const typeApproval =
    client && online
      ? await readApproval(client, record?.approval, { timeMs: receipt.timeMs, minHeight: online.height })
      : approvalNotice(record).typeApproval
  return verdicts && { ...verdicts, typeApproval }
}

async function currentState(
  client: EtalonClient,
  instrument: string,
  { height: minHeight }: AnchoringReceipt,
  isRequired: boolean,
): Promise<ProvenState | undefined> {
  const key = instrumentStateKey(instrument)
  try {
    return { key, ...(await client.state(key, { minHeight })) }
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    if (isRequired) {
      const message = `cannot read the current state of ${instrument}: ${error.message}; ${OFFLINE}`
      throw EtalonError.reported(error.code, message, error.remedy)
    }
    say(`warning: cannot read the current state of ${instrument}: ${error.message}`)
    return undefined
  }
}
