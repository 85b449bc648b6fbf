import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { type CoreClient, type LightClient, readStateFile, type VerifiedState } from '../../client/index.ts'
import type { Finding } from '../../contracts/measuring/model.ts'
import { measuringKeys, type SoftwareRecord } from '../../contracts/measuring/model.ts'
import { readTextFile } from '../../platform/whole-file.ts'
import type { Height } from '../../protocol/types/index.ts'

/**
 * The proven record of an approved version. A version's code, parameters and profile never change, so a proof from any
 * height establishes them. However, an old proof does not show a later withdrawal.
 */
export interface ProvenApproval {
  readonly record: SoftwareRecord
  readonly height: Height
}

function approvalIn({ value, height }: VerifiedState, { codeHash }: Finding): ProvenApproval | undefined {
  const record = value as SoftwareRecord | undefined
  return record?.codeHash === codeHash && record.approved !== null ? { record, height } : undefined
}

/**
 * Reads and verifies the proof of approval in a dispute folder.
 * @throws EtalonError `proof/not-proven`, and the errors of `readStateFile`
 */
export function readApproval(light: LightClient, path: string, finding: Finding): ProvenApproval {
  const { software, version } = finding
  const state = readStateFile(light, nativeSuite.sha256, readTextFile(path))
  const approval = state.key === measuringKeys.software(software, version) ? approvalIn(state, finding) : undefined
  if (approval !== undefined) return approval
  throw new EtalonError('proof/not-proven', `${path} does not prove the approval of ${software} ${version}`, {
    remedy: 'Remove the file, and pass the address of a replica with --url.',
  })
}

/**
 * Fetches the proven approval from a replica. Returns `undefined` if the version is missing or not approved in that
 * replica's state, or if its code hash differs from the finding's.
 */
export async function fetchApproval(client: CoreClient, finding: Finding): Promise<ProvenApproval | undefined> {
  return approvalIn(await client.state(measuringKeys.software(finding.software, finding.version)), finding)
}
