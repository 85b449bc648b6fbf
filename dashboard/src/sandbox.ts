import { provenCode } from '../../src/apps/code/browser.ts'
import { nobleSuite } from '../../src/base/crypto/index.ts'
import type { CoreClient } from '../../src/client/client.ts'
import type { Evaluated, SoftwareRecord } from '../../src/contracts/measuring/model.ts'
import { evaluateCode } from '../../src/contracts/measuring/model.ts'
import { ENGINE, provideEngine } from '../../src/contracts/sandbox/engine.ts'
import { t } from './texts.ts'

export async function fetchEngine(): Promise<Uint8Array> {
  const response = await fetch(`engine-${ENGINE}.wasm`)
  if (!response.ok) throw new Error(`${response.url}: ${response.status}`)
  return new Uint8Array(await response.arrayBuffer())
}

/** Computes a finding with code from the ledger. This module and the sandbox engine are loaded on demand. */
export async function evaluateInSandbox(
  client: CoreClient,
  record: SoftwareRecord,
  inputs: object,
): Promise<Evaluated> {
  const file = await provenCode(client, 'measuring', record.codeHash)
  if (file === undefined) throw new Error(t('otherCode', { algorithm: record.algorithm }))
  provideEngine(await fetchEngine())
  return evaluateCode(nobleSuite, record, inputs, () => file.text)
}
