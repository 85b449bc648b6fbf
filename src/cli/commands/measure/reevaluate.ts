import { existsSync } from 'node:fs'
import { readSavedCode } from '../../../apps/code/index.ts'
import {
  DisputeFolder,
  evaluateAgain,
  fetchApproval,
  type Measured,
  measuredReceipt,
  type ProvenApproval,
  readAlgorithm,
  readApproval,
  readVersion,
} from '../../../apps/measuring/index.ts'
import { defined } from '../../../base/defined.ts'
import { EtalonError } from '../../../base/errors.ts'
import { timeText } from '../../../base/time-text.ts'
import type { Evaluated, Finding } from '../../../contracts/measuring/model.ts'
import { profileOf, programKind } from '../../../contracts/measuring/model.ts'
import type { EtalonClient } from '../../../entries/client.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import { lightOf } from '../../check.ts'
import { type NetworkOptions, reading } from '../../command.ts'
import { namesReplica } from '../../connect/named-replica.ts'
import { parseArguments } from '../../options/arguments.ts'
import { failUnless, printResult, say, usage } from '../../output.ts'
import { readerOf } from '../../submit/submit-call.ts'
import { optionalReader } from '../../submit/submitter.ts'
import { noteValuesNow } from './device-notices.ts'
import { disputedVerdicts } from './instrument-verdicts.ts'
import { RAW_DATA, readRawData, withTableOptions } from './raw-data.ts'
import { type Recomputed, recomputeProgram } from './recompute-program.ts'
import { measuredText } from './systems.ts'

/**
 * How long each replica gets to report a withdrawn version or a revoked key, in ms. The command works without a
 * response only if no replica is given, or with `--proof`.
 */
const REPLICA_TIMEOUT_MS = 10_000

/**
 * Recomputes a disputed result without trusting anyone. The receipt is verified against the genesis, and contains the
 * hashes of the raw data, the parameters and the code, so these can come from any source.
 */
export const reevaluate = withTableOptions(reading('reevaluate'))
  .description("recompute a receipt's result locally from its raw data")
  .argument('<receipt>', 'receipt file of the result')
  .argument('[inputs]', `${RAW_DATA} (default for a program: the folder RECEIPT.data)`)
  .option('--parameters <file>', 'parameters saved by `etalon measure show`, to work offline')
  .option('--code <file>', 'code saved by `etalon measure show`, for a custom algorithm')
  .option('--salt <hex>', "salt of a program's raw data")
  .option('--proof <file>', "the instrument's state from `etalon meter proof`, to judge its key offline")
  .action(async (receipt, rawData, options) => {
    const light = lightOf(options)
    const proven = measuredReceipt(light, receipt)
    const measured = proven.result
    const { finding, origin = 'operator', signed = null, attestation = null, calibration = null } = measured
    const { software, version } = finding
    const kind = programKind(finding)
    const { approval: path } = new DisputeFolder(receipt)
    const saved = existsSync(path) ? readApproval(light, path, finding) : undefined
    const client = replicaIfAny(options)
    const online = client && (await onlineApproval(client, finding))
    const verdicts = await disputedVerdicts(proven, {
      light,
      proof: options.proof,
      client,
      isReplicaNamed: namesReplica(options),
    })
    const approval = online !== undefined && online.height >= (saved?.height ?? 0) ? online : saved
    const evaluated: Recomputed = await (kind === undefined
      ? recomputeAlgorithm(measured, rawData, options)
      : recomputeProgram(measured, kind, { receipt, rawData, record: approval?.record }, options))
    const deviceValuesNow = client && online && (await noteValuesNow(client, proven, online.record))
    const again = 'finding' in evaluated ? evaluated.finding : null
    const same = 'hash' in evaluated && evaluated.hash === measured.findingHash
    const { sawNaN } = evaluated
    const about = { origin, signed, attestation, calibration, approval: approvalDocument(approval) }
    const isEntitled = verdicts === undefined || verdicts.legal.verdict === 'entitled'
    // If the recomputed result differs from the receipt's, label it as computed locally, because no replica vouches for
    // it.
    const text =
      again === null
        ? 'the raw data produces no result'
        : measuredText({ ...measured, finding: again }, { isLocal: !same, verdicts })
    printResult(
      options.json,
      {
        same,
        software,
        version,
        recorded: finding,
        again,
        ...about,
        ...defined({ sawNaN, verdicts, deviceValuesNow }),
      },
      text,
    )
    if (kind !== undefined || approval?.record.withdrawn) say(approvalText(approval))
    if (signed !== null && verdicts === undefined)
      say("the instrument's verification and key were not checked again; that needs a replica or --proof")
    if (signed !== null && calibration !== null && deviceValuesNow === undefined)
      say('later corrections of the device values were not checked; that needs a replica')
    if (!same && sawNaN === true)
      say('a NaN arose, and without a profile its sign can differ between runs; this may explain the difference')
    say(same ? 'identical to the receipt' : 'DIFFERENT from the receipt')
    if (!isEntitled) say('NOT VALID: the key was not entitled to sign the raw data')
    failUnless(same && isEntitled)
  })

/** Returns `undefined` if the options name no replica that can be used. */
function replicaIfAny(options: NetworkOptions): EtalonClient | undefined {
  const reader = { ...optionalReader(options), timeoutMs: REPLICA_TIMEOUT_MS }
  try {
    return readerOf(options, reader)
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    const isOffline = error.code === 'cli/usage' && !namesReplica(options)
    if (!isOffline) say(`warning: cannot ask a replica about later events: ${error.message}`)
    return undefined
  }
}

async function onlineApproval(client: EtalonClient, finding: Finding): Promise<ProvenApproval | undefined> {
  try {
    return await fetchApproval(client, finding)
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    say(`warning: cannot ask whether the version was withdrawn: ${error.message}`)
    return undefined
  }
}

function approvalDocument(approval: ProvenApproval | undefined): object | null {
  if (approval === undefined) return null
  const { approvals, approved, withdrawn } = approval.record
  return { approvals, approved, withdrawn, profile: profileOf(approval.record) ?? null, knownAtHeight: approval.height }
}

function approvalText(approval: ProvenApproval | undefined): string {
  if (approval === undefined) return 'the approval and any withdrawal were not checked; that needs a replica'
  const { approvals, withdrawn } = approval.record
  if (withdrawn !== null)
    return `warning: ${withdrawn.organization} withdrew this version on ${timeText(withdrawn.timeMs)}: ${withdrawn.reason}`
  const by = approvals.length === 0 ? '' : ` by ${approvals.map(({ organization }) => organization).join(', ')}`
  return `the version was approved${by}, and not withdrawn as of height ${approval.height}`
}

type AlgorithmOptions = Parameters<typeof readRawData>[1] & {
  readonly code?: string
  readonly parameters?: string
  readonly salt?: string
}

async function recomputeAlgorithm(
  measured: Measured,
  rawData: string | undefined,
  options: AlgorithmOptions,
): Promise<Evaluated> {
  if (rawData === undefined) throw usage('no raw data given', 'Pass it after the receipt.')
  if (options.salt !== undefined) throw usage('only a program uses a salt', 'Leave out --salt.')
  const { software, version, codeHash } = measured.finding
  const inputs = await readRawData(rawData, options)
  const code = options.code === undefined ? undefined : readSavedCode(options.code, codeHash)
  const path = options.parameters
  if (path !== undefined)
    return evaluateAgain(measured, inputs, { parameters: parseArguments(readTextFile(path), path), code })
  const client = readerOf(options)
  const record = await readVersion(client, software, version)
  return evaluateAgain(measured, inputs, {
    parameters: record.parameters,
    code: code ?? (await readAlgorithm(client, record)),
  })
}
