import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { utf8 } from '../../../src/base/bytes.ts'
import { ed25519PublicKey } from '../../../src/base/crypto/native-keys.ts'
import { verifyWorkersDefault } from '../../../src/node/config/config-defaults.ts'
import { createSigner } from '../../../src/node/keys/signer.ts'
import { WorkerPool } from '../../../src/node/workers/worker-pool.ts'
import type { SignatureJob } from '../../../src/protocol/ports.ts'
import { silent } from '../../support/in-process.ts'

const SEED = new Uint8Array(32).fill(7)

function job(isValid: boolean, index: number): SignatureJob {
  const message = utf8(`message ${index}`)
  const signature = createSigner(SEED).sign(isValid ? message : utf8('another message'))
  return { keyType: 'ed25519', publicKey: ed25519PublicKey(SEED), message, signature }
}

describe('signature verification workers', () => {
  it.each([
    { replicas: 1, cores: 1, workers: 0 },
    { replicas: 1, cores: 2, workers: 1 },
    { replicas: 1, cores: 64, workers: 4 },
    { replicas: 4, cores: 2, workers: 0 },
    { replicas: 4, cores: 8, workers: 1 },
  ])('are limited to the free cores by default: $replicas replicas on $cores cores', ({ replicas, cores, workers }) => {
    expect(verifyWorkersDefault(replicas, cores)).toBe(workers)
  })

  it('find the forged signature in each of several concurrent batches', async () => {
    const verifier = new WorkerPool(2)
    onTestFinished(() => verifier.close())
    const batches = [40, 2, 5, 9].map((length, forged) => Array.from({ length }, (_, i) => i !== forged))
    expect(await Promise.all(batches.map((verdicts) => verifier.verify(verdicts.map(job))))).toEqual(batches)
  })

  it.each([
    ['throws', 'throw new Error("broken")', /broken/],
    ['exits', 'process.exit(3)', /status 3/],
  ])('fall back to the calling thread if a worker %s', async (_, source, problem) => {
    const folder = mkdtempSync(join(tmpdir(), 'etalon-worker-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const module = join(folder, 'module.mjs')
    writeFileSync(module, source)
    const warnings: unknown[] = []
    const logger = { ...silent, warn: (fields: unknown) => warnings.push(fields) }
    const pool = new WorkerPool(1, { modules: [module], contracts: [] }, logger)
    onTestFinished(() => pool.close())
    const verdicts = [true, true, false, true, true]
    const outputs = pool.run([{ task: () => 1, args: '{}', input: '{}' }])
    expect(await pool.verify(verdicts.map(job))).toEqual(verdicts)
    expect(await outputs).toEqual([])
    expect(await pool.verify(verdicts.map(job))).toEqual(verdicts)
    expect(warnings).toEqual([{ problem: expect.stringMatching(problem), workers: 0 }])
  })

  it('finish their pending jobs when the pool is closed', async () => {
    const pool = new WorkerPool(1)
    const verdicts = [true, false, true, true]
    const verifying = pool.verify(verdicts.map(job))
    await pool.close()
    expect(await verifying).toEqual(verdicts)
  })
})
