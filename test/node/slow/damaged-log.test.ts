import { cpSync, readFileSync, statSync } from 'node:fs'
import { afterEach, expect, it } from 'vitest'
import { createNode } from '../../../src/entries/node.ts'
import { damagedLogsOf } from '../../../src/ledger/level/damaged-logs.ts'
import { readConfig } from '../../../src/node/config/config.ts'
import { spawned } from '../../cli/support.ts'
import { filesBelow, logOf, zero } from '../../support/level-files.ts'
import { RealNetwork } from '../../support/real-network.ts'

/** What a replica does about a hole in the log of its state, and about a second start (ADR 24). */

let network: RealNetwork | undefined
afterEach(({ task }) => network?.close(task.result?.state === 'fail'))

/** Makes blocks, stops a replica, and zeroes a sector in the middle of its log. Returns the hashes of the blocks. */
async function withHole(node, blocks) {
  const receipts = []
  for (let i = 0; i < blocks; i++) receipts.push(await network.node(0).append(`entry ${i}`))
  await node.reaches(receipts.at(-1).height)
  await node.stop()
  const log = logOf(node.path('data', 'ledger'))
  zero(log, Math.floor(statSync(log).size * 0.6), 4_096)
  return new Map(receipts.map(({ height, proven }) => [height, proven.sealed.hash]))
}

async function expectBlocks(node, hashes) {
  await node.reaches(Math.max(...hashes.keys()))
  for (const [height, hash] of hashes) expect((await node.block(height)).hash).toBe(hash)
}

it('a replica with peers continues from before the hole, keeps the log, and votes again', async () => {
  network = await RealNetwork.start(4)
  const node = network.node(3)
  const hashes = await withHole(node, 30)
  const { counters } = await node.start()
  await expectBlocks(node, hashes)
  await node.until(() => counters.get('scrub.damaged') === 1, 'the report')
  expect(damagedLogsOf(node.path('data', 'ledger'))).toHaveLength(1)
  await node.until(({ silent }) => silent === undefined, 'its votes')
  await network.stop(2)
  expect((await node.append('needs its vote')).status).toBe('done')
})

it('a sole voter refuses to start, and the guide restarts it with every block', async () => {
  network = await RealNetwork.start(1)
  const node = network.node(0)
  const hashes = await withHole(node, 30)
  await expect(node.start()).rejects.toMatchObject({ code: 'ledger/corrupt' })

  const steps = 'cp -r data/ledger damaged-ledger\netalon ledger import damaged-ledger --config config.json\n'
  expect(readFileSync('docs/how-to/recover.md', 'utf8')).toContain(steps)
  cpSync(node.path('data', 'ledger'), node.path('damaged-ledger'), { recursive: true })
  const imported = await spawned([
    'ledger',
    'import',
    node.path('damaged-ledger'),
    '--config',
    node.path('config.json'),
  ])
  expect(imported.exit, imported.stderr).toBe(0)
  const verified = await spawned(['ledger', 'verify', '--replay', '--config', node.path('config.json')])
  expect(verified.exit, verified.stdout).toBe(0)

  await node.start()
  await expectBlocks(node, hashes)
  expect((await node.append('afterwards')).height).toBeGreaterThan(Math.max(...hashes.keys()))
})

it('a second node for the same data folder is refused, and changes nothing', async () => {
  network = await RealNetwork.start(1)
  const node = network.node(0)
  const watched = () =>
    filesBelow(node.path('data')).filter((it) => /^(running|starts|ledger\/(CURRENT|LO|MANIFEST))/.test(it))
  const before = watched()
  await expect(createNode(readConfig(node.path('config.json')))).rejects.toMatchObject({ code: 'ledger/locked' })
  expect(watched()).toEqual(before)
})
