import { defined } from '../../../base/defined.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { MethodArgs, MethodResult } from '../../../client/calls/typed.ts'
import type { VerifiedReceipt } from '../../../client/calls/verified-receipt.ts'
import { CoreClient } from '../../../client/client.ts'
import type { VerifiedState } from '../../../client/reads/state-answer.ts'
import {
  attestersNeeded,
  RAW_DATA_BYTES_MAX,
  SALT_BYTES,
  saltedInputHash,
} from '../../../metrology/rules/attestation.ts'
import type { Height } from '../../../protocol/types/index.ts'
import type { Attesters, AttestersSetting } from './attestation.ts'
import type { Answers, ReplicaAttestation } from './attestation-answers.ts'
import type { Needs } from './attestation-round.ts'

/**
 * The maximum number of attempts to collect signatures. A new attempt is needed if the view, the software version or
 * the device values (the instrument's calibration) change in the meantime.
 */
const ROUNDS_MAX = 4
const SETTINGS_KEY = 'governance/parameters/measuring'

/** Raw data for a software version whose algorithm is a measuring program. */
export interface ProgramMeasurement {
  readonly system: string
  readonly version: string
  /** Arbitrary bytes, up to 8 MiB. */
  readonly rawData: Uint8Array
  /**
   * A 32-byte salt, random by default. An instrument that signs its raw data chooses the salt itself. Preferably store
   * a salt first and pass it here: a call that fails with an unknown outcome returns no salt, but may still record the
   * result.
   */
  readonly salt?: Uint8Array
  /** The instrument's counter, and its signature on {@link inputHashStatement} in base64. */
  readonly signed?: { readonly counter: number; readonly signature: string }
}

/** Options for {@link EtalonClient.measure}. */
export interface MeasureOptions {
  /**
   * The height that replicas must reach before they run the program, such as that of the block that approved the
   * version.
   */
  readonly minHeight?: Height
  /**
   * How long to wait for each replica's attestation, in ms. By default, the client waits as long as the replica's time
   * limit and queue call for, and also asks another voter if a single one holds up the result for 30 s.
   */
  readonly timeoutMs?: number
  /** Overrides how `measureAttested` is submitted, for example to journal the transaction first. */
  readonly submit?: (args: MethodArgs<'measuring', 'measureAttested'>) => Promise<VerifiedReceipt>
}

/** The outcome of {@link EtalonClient.measure}. */
export interface AttestedMeasurement {
  readonly receipt: VerifiedReceipt<MethodResult<'measuring', 'measureAttested'>>
  /** Store this with the raw data. Without it, the raw data cannot be matched to the hash on the ledger. */
  readonly salt: Uint8Array
  /**
   * Voters that signed a different result. This suggests that they or the attesters are faulty, or that the program is
   * not deterministic.
   */
  readonly dissent: readonly ReplicaAttestation[]
  /** Replicas that were asked but did not sign, by URL. */
  readonly failures: readonly { readonly url: string; readonly error: EtalonError }[]
}

/** Collects signatures and submits them. Starts over if the network's state changes in between and invalidates them. */
export async function measureProgram(
  client: CoreClient,
  attesters: Attesters,
  { system, version, rawData, salt = crypto.getRandomValues(new Uint8Array(SALT_BYTES)), signed }: ProgramMeasurement,
  { minHeight = 0, timeoutMs, submit = (args) => client.submit('measuring', 'measureAttested', args) }: MeasureOptions,
): Promise<AttestedMeasurement> {
  const { options, suite, light, requests, blocks, ownReceipts } = CoreClient.partsOf(client)
  const { identity } = options
  if (identity === undefined || !('signer' in identity)) {
    const remedy = "Use a member's key. Only the organization's own replica knows a token."
    throw new EtalonError('client/no-identity', 'a request for an attestation must be signed', { remedy })
  }
  checkBytes(rawData, salt)
  // Reads reflect the client's own calls, in case it has just registered the system.
  const ownHeight = ownReceipts.height
  const state = (key: string, atLeast: Height): Promise<VerifiedState> => client.state(key, { minHeight: atLeast })
  const inputHash = saltedInputHash(suite, salt, rawData)
  const question = { system, version, counter: signed?.counter, inputHash, salt, rawData, timeoutMs }
  let height = minHeight
  await requests.views.refresh()
  for (let round = 1; ; round++) {
    const setting = await attesters.setting(height, async () => settingIn(await state(SETTINGS_KEY, height)))
    const least = Math.max(setting.height, ownHeight)
    const partiesAt = (atLeast: Height): Promise<readonly string[]> =>
      attesters.parties(system, () => partiesOf(system, (key) => state(key, atLeast)))
    const known = await partiesAt(least)
    // If the system seems unknown, check again at the latest height. A faulty voter could serve a state from before the
    // registration in order to appear independent.
    const parties = known.length > 0 ? known : await partiesAt((await blocks.newest())?.height ?? 0)
    const { view } = light
    const needs: Needs = {
      signatures: attestersNeeded(view.replicas.length, setting.attestersMin),
      independent: view.replicas.filter(({ organization }) => !parties.includes(organization)).map(({ id }) => id),
      demandsIndependent: setting.independentAttester,
    }
    // Differing parameters suggest a recalibration, so ask the same voters again. Do so only once, because a faulty
    // voter can fake this.
    const isRecalibrated = (answers: Answers): boolean => round === 1 && answers.parametersDiffer
    const answers = await attesters.collect({ ...question, minHeight: least }, needs, isRecalibrated)
    const mayRetry = round < ROUNDS_MAX
    if ((light.newestView !== view.id || isRecalibrated(answers)) && mayRetry) continue
    const attested = suffice(answers, needs) ? attestedBy(answers) : undefined
    if (attested === undefined) {
      const error = attesters.errorOf(answers, needs)
      // An attempt to use a version that is not in force must appear in the system's log, so submit it without a
      // result.
      if (error.code !== 'measure/not-in-force') throw error
    }
    const receipt = await submit({ system, version, inputHash, ...defined({ signed, attested }) })
    const isOutdated = receipt.code === 'measuring/other-view' || receipt.code === 'measuring/not-attested'
    if (!isOutdated || !mayRetry) {
      const failures = answers.failures.map(({ url, error }) => ({ url, error }))
      return { receipt: receipt as AttestedMeasurement['receipt'], salt, dissent: answers.dissent, failures }
    }
    height = receipt.height
  }
}

function settingIn({ value, height }: VerifiedState): AttestersSetting {
  const { values } = (value ?? {}) as { readonly values?: Partial<AttestersSetting> }
  return { attestersMin: values?.attestersMin ?? 1, independentAttester: values?.independentAttester === true, height }
}

/** Returns a system's operator and its software's manufacturer, or an empty list if either is unknown. */
async function partiesOf(system: string, read: (key: string) => Promise<VerifiedState>): Promise<readonly string[]> {
  const { value } = await read(`measuring/systems/${system}`)
  if (value === undefined) return []
  const { operator, software } = value as { readonly operator: string; readonly software: string }
  const maker = (await read(`measuring/makers/${software}`)).value
  return typeof maker === 'string' ? [operator, maker] : []
}

const suffice = ({ agreeing, isIndependent }: Answers, { signatures, demandsIndependent }: Needs): boolean =>
  agreeing.length >= signatures && (!demandsIndependent || agreeing.some(isIndependent))

function checkBytes(rawData: Uint8Array, salt: Uint8Array): void {
  const reject = (problem: string, remedy: string) => new EtalonError('client/bad-arguments', problem, { remedy })
  if (!(rawData instanceof Uint8Array)) throw reject('the raw data is not a Uint8Array', 'Encode text as UTF-8 first.')
  if (rawData.length > RAW_DATA_BYTES_MAX)
    throw reject(`the raw data has ${rawData.length} bytes, and the limit is ${RAW_DATA_BYTES_MAX}`, 'Split it up.')
  if (salt.length !== SALT_BYTES) throw reject(`the salt has ${salt.length} bytes`, `Use ${SALT_BYTES} random bytes.`)
}

type AttestedArgs = NonNullable<MethodArgs<'measuring', 'measureAttested'>['attested']>

function attestedBy({ agreeing }: Answers): AttestedArgs {
  const [{ view, result }] = agreeing as [ReplicaAttestation]
  const signatures = agreeing.map(({ replica, signature }) => ({ replica, signature }))
  return { view, result: result as AttestedArgs['result'], signatures }
}
