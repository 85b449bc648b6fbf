import { statSync } from 'node:fs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { prune } from '../../src/apps/operations/stopped-ledger.ts'
import { readConfig } from '../../src/node/config/config.ts'
import { openConfiguredLedger } from '../../src/node/storage/configured-ledger.ts'
import { soleNode } from '../support/real-network.ts'
import type { RealNode } from '../support/real-node.ts'
import { inProcess, lastJson } from './support.ts'

const BLOCKS = 8
let files: RealNode

beforeAll(async () => {
  files = await soleNode()
  await files.start()
  for (let i = 0; i < BLOCKS; i++) await files.append(`entry ${i}`)
  await files.stop()
})
afterAll(() => files?.network.close())

const command = (...args: readonly string[]) =>
  inProcess('ledger', 'prune', '--config', files.path('config.json'), ...args)

it('pruning removes nothing from a ledger of eight recent blocks, even with --keep 2, and rejects --keep 0', async () => {
  const kept = await command('--keep', '2', '--json')
  expect([kept.exit, lastJson(kept)]).toMatchObject([0, { removed: 0, oldest: 1 }])
  expect((await command('--keep', '2')).stdout).toBe('no blocks can be removed\n')
  expect((await command('--keep', '0')).exit).toBe(2)
})

it('pruning leaves the reserve of a running replica alone', async () => {
  await files.start()
  const reserve = () => statSync(files.path('data', 'wal.reserve'), { bigint: true }).mtimeNs
  const before = reserve()
  expect(lastJson(await command('--keep', '2', '--json'))).toMatchObject({ error: { code: 'ledger/locked' } })
  expect(reserve()).toBe(before)
  await files.stop()
})

it('pruning keeps the blocks within the deduplication window', async () => {
  const config = readConfig(files.path('config.json'))
  const { genesisDocument: genesis } = config
  const ledger = await openConfiguredLedger(config)
  const oldest = await prune(ledger, { ...genesis, parameters: { ...genesis.parameters, window: 1 } }, 4)
  await ledger.close()
  expect(oldest).toBe(1)
})

it('pruning removes all but the requested number of newest blocks, and leaves a valid ledger', async () => {
  const config = readConfig(files.path('config.json'))
  const { genesisDocument: genesis } = config
  const parameters = { ...genesis.parameters, dedupWindowMs: 0, window: 1 }
  const ledger = await openConfiguredLedger(config)
  const { height } = ledger.tip().header
  expect(await prune(ledger, { ...genesis, parameters }, 4)).toBe(height - 3)
  await ledger.close()
  const verified = await inProcess('ledger', 'verify', '--config', files.path('config.json'), '--json')
  expect(lastJson(verified)).toMatchObject({ holds: true, oldest: height - 3 })
})
