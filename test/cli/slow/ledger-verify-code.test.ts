import { rmSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { withLedger } from '../../../src/apps/operations/stopped-ledger.ts'
import type { Runtime } from '../../../src/contracts/index.ts'
import { Machine } from '../../../src/contracts/sandbox/machine.ts'
import { stateKey } from '../../../src/ledger/keyspaces.ts'
import { storageOf } from '../../../src/ledger/level/storage.ts'
import { readConfig } from '../../../src/node/config/config.ts'
import { handWritten } from '../../support/built-code.ts'
import { decide, uploaded } from '../../support/deploy.ts'
import { soleNode } from '../../support/real-network.ts'
import type { RealNode } from '../../support/real-node.ts'
import { inProcess, lastJson } from '../support.ts'

const fileOf = (name: string, major: number): string =>
  handWritten(`return '["done",${major}]'`, { name, version: `${major}.0.0` }, 10 * major)

const configOf = (files: RealNode): readonly string[] => ['--config', files.path('config.json')]

async function verify(files: RealNode, ...flags: readonly string[]) {
  const outcome = await inProcess('ledger', 'verify', ...configOf(files), '--json', ...flags)
  return { exit: outcome.exit, ...lastJson(outcome) }
}

/** Deploys `tally` three times, swaps it for `other`, and brings it back. Each version is called once. */
async function writeHistory(files: RealNode, prepare?: (runtime: Runtime) => void): Promise<void> {
  const node = await files.start()
  prepare?.(node.runtime)
  const admin = files.client()
  const deploy = async (name: string, major: number, ...more: readonly object[]): Promise<void> => {
    await decide(admin, await uploaded(admin, fileOf(name, major)), ...more)
    expect((await admin.submit<string, string>(name, 'call', {})).result).toBe(major)
  }
  for (const major of [1, 2, 3]) await deploy('tally', major)
  await deploy('other', 1, { kind: 'retire', contract: 'tally' })
  await deploy('tally', 4)
  await files.stop()
}

describe('a ledger with upgraded and retired contracts', () => {
  let files: RealNode
  beforeAll(async () => {
    files = await soleNode()
    await writeHistory(files)
  })
  afterAll(() => files.network.close())

  it('passes verification with and without --replay', async () => {
    expect(await verify(files)).toMatchObject({ exit: 0, holds: true, replayed: false })
    expect(await verify(files, '--replay')).toMatchObject({ exit: 0, holds: true, replayed: true })
  })

  it('is reported with a self-test error, not as invalid, if the sandbox cannot run during --replay', async () => {
    const begin = vi.spyOn(Machine.prototype, 'begin').mockImplementation(() => {
      throw new RangeError('no memory')
    })
    onTestFinished(() => begin.mockRestore())
    expect(await verify(files, '--replay')).toMatchObject({ error: { code: 'system/self-test' } })
  })

  it('passes verification after it is restored from a snapshot', async () => {
    const snapshot = files.path('snapshot')
    expect((await inProcess('snapshot', 'export', snapshot, ...configOf(files))).exit).toBe(0)
    rmSync(files.path('data'), { recursive: true })
    expect((await inProcess('snapshot', 'import', snapshot, ...configOf(files))).exit).toBe(0)
    expect(await verify(files, '--replay')).toMatchObject({ exit: 0, holds: true })
  })

  it('passes verification after the blocks with the first code upload and its vote are pruned', async () => {
    // The command would keep them, because they are so recent.
    await withLedger(readConfig(files.path('config.json')), (ledger) => ledger.prune(5))
    expect(await verify(files, '--replay')).toMatchObject({ exit: 0, holds: true, oldest: 5, replayed: false })
  })

  it('is reported as corrupt if a deployment record is damaged', async () => {
    const databases = await storageOf({ path: files.path('data', 'ledger') }).open()
    await databases.main.put(stateKey('governance/deployments/tally'), Buffer.from('damaged row'))
    await databases.close()
    const problems = expect.arrayContaining([expect.objectContaining({ code: 'ledger/corrupt' })])
    expect(await verify(files)).toMatchObject({ holds: false, problems })
  })
})

it('ledger verification rejects a certified header whose contract set hash belongs to an earlier height', async () => {
  const files = await soleNode()
  onTestFinished(() => files.network.close())
  let forgedAt: number | undefined
  await writeHistory(files, (runtime) => {
    const execution = runtime.execution.bind(runtime)
    const sets: string[] = []
    vi.spyOn(runtime, 'execution').mockImplementation(function* (block, transactions, state) {
      const result = yield* execution(block, transactions, state)
      if (!sets.includes(result.contractSet)) sets.push(result.contractSet)
      // The sets so far have no code, the first version and the second version.
      if (sets.length === 3) forgedAt ??= block.height
      return block.height === forgedAt ? { ...result, contractSet: sets[1] ?? '' } : result
    })
  })
  const problems = [{ code: 'ledger/wrong-body', height: forgedAt }]
  for (const flags of [[], ['--replay']])
    expect(await verify(files, ...flags)).toMatchObject({ holds: false, replayed: false, problems })
})
