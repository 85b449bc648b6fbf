import { readFileSync } from 'node:fs'
import { sha256Of } from '../../src/apps/measuring/programs.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { uploadFileCalls } from '../../src/contracts/measuring/model.ts'
import { EtalonClient, readMemberKey, type VerifiedReceipt } from '../../src/entries/client.ts'
import type { LocalCluster } from '../../src/node/cluster/local-cluster.ts'
import { BenchError } from '../report/bench-error.ts'

export const VERSION = '1.0.0'

export function clientOf(cluster: LocalCluster, organization: string, urls: readonly string[]): EtalonClient {
  const identity = readMemberKey(readFileSync(cluster.adminKeyFile(organization), 'utf8'))
  return new EtalonClient({ genesis: cluster.genesis, urls, identity, suite: nativeSuite })
}

export function done<R extends VerifiedReceipt>(receipt: R): R {
  if (receipt.status !== 'done') throw new BenchError(`a call was refused with ${receipt.code}: ${receipt.detail}`)
  return receipt
}

/** Approves a program without running its test vector, and registers a system of the same name. */
export async function install(
  as: (organization: string) => EtalonClient,
  { name, file, operator }: { readonly name: string; readonly file: Uint8Array; readonly operator: string },
  parameters = '{}',
): Promise<void> {
  const [maker, hash] = [as('maker'), sha256Of(file)]
  for (const part of uploadFileCalls(file, hash)) done(await maker.submit('measuring', 'uploadFile', part))
  done(await maker.submit('measuring', 'completeFile', { hash }))
  const vectors = [{ rawData: hash, result: { values: [], checks: [], amounts: [] } }]
  const version = { software: name, version: VERSION, codeHash: hash }
  const proposal = { ...version, parameters, sourceHash: hash, vectors, certificate: 'none', profile: 1 as const }
  const { result } = done(await maker.submit('measuring', 'proposeProgram', proposal))
  const parametersHash = result?.parametersHash ?? ''
  done(await as('notified').submit('measuring', 'approve', { ...version, parametersHash }))
  done(await as(operator).submit('measuring', 'register', { system: name, software: name }))
}
