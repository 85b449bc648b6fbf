import { expect } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { type ContractDeclaration, readCodeFile } from '../../src/contracts/code/code-file.ts'
import { uploadCalls } from '../../src/contracts/code/store.ts'
import { hashText } from '../../src/contracts/engine/text.ts'
import type { EtalonClient } from '../../src/entries/client.ts'

/** Uploads a contract, and returns the change that deploys it. */
export async function uploaded(admin: EtalonClient, file: string): Promise<object> {
  const code = hashText(nativeSuite, file)
  const { name: contract, version } = readCodeFile(file) as ContractDeclaration
  for (const part of uploadCalls(file, code)) await admin.submit('governance', 'upload', part)
  return { kind: 'code', contract, version, code }
}

/** Proposes and approves changes on a network with a single voter. */
export async function decide(admin: EtalonClient, ...changes: readonly object[]): Promise<void> {
  const args = { title: 'code', changes, expiresMs: Date.now() + 3_600_000 }
  const proposed = await admin.submit<string, string>('governance', 'propose', args)
  const { proposal } = proposed.result as { readonly proposal: number }
  const voted = await admin.submit('governance', 'vote', { proposal, approve: true })
  expect(voted.result).toMatchObject({ status: 'approved' })
}
