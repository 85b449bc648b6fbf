import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { copyData } from '../../src/apps/operations/backup/checkpoints.ts'
import { BUILT_IN_CONTRACTS, defineLog } from '../../src/contracts/index.ts'
import { startNetwork } from '../../src/index.ts'
import { readConfig } from '../../src/node/config/config.ts'
import { startNode } from '../../src/node/create-node.ts'
import { stableIn } from '../../src/node/services/checkpoints/log-state.ts'
import { backUpLedger } from '../../src/node/storage/ledger-backup.ts'
import { silent } from '../support/in-process.ts'
import { PATIENTLY } from '../support/replicated.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

const at = temporaryFolder()
const stock = defineLog({ name: 'stock', checkpointEvery: 3 })
const CONFIG = at('network', 'nmi', 'config.json')
const DATA = at('network', 'nmi', 'data')
const CHUNKS = join(DATA, 'checkpoints')
let network: Awaited<ReturnType<typeof startNetwork>>
let service: ReturnType<typeof listOn>
/** The stable checkpoints of the stopped replica, newest first. */
let stable: ReturnType<typeof stableIn>

/** Starts a service that lists its commands. */
function listOn(node) {
  const state = { rows: [] as string[], loads: 0 }
  const replicated = node.replicate(stock, {
    apply: ({ commands }) => commands.map(({ bytes }) => state.rows.push(Buffer.from(bytes).toString())),
    save: () => Buffer.from(JSON.stringify(state.rows)),
    async load(bytes) {
      state.rows = JSON.parse((await buffer(bytes)).toString())
      state.loads += 1
    },
  })
  return { state, replicated }
}

const listed = () => stableIn(network.nodes[0].ledger, 'stock').toReversed()

/** Submits commands until both stable checkpoints are new. */
async function replaceCheckpoints(): Promise<void> {
  const height = listed()[0]?.height ?? 0
  while ((listed()[1]?.height ?? 0) <= height) await service.replicated.submit(Buffer.from('a pallet'), PATIENTLY)
}

/** Writes a config for a copy of the replica, which has its own data folder and key file. */
function configFor(name: string): string {
  const path = at('network', 'nmi', `${name}.json`)
  const changes = { data: at(name, 'data'), keys: at(name, 'keys.json') }
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(CONFIG, 'utf8')), ...changes }))
  return path
}

/** Backs up a copy of the stopped replica, after `spoil` has changed its chunks. */
async function backUpSpoilt(name: string, spoil: (chunks: string) => void, ...flags: string[]) {
  cpSync(at('network', 'nmi'), at(name), { recursive: true })
  spoil(at(name, 'data', 'checkpoints'))
  return await inProcess('backup', '--config', configFor(name), '--out', at(`${name}-backup`), ...flags)
}

const states = (outcome): string[] => lastJson(outcome).checkpoints.map(({ state }) => state)

beforeAll(async () => {
  network = await startNetwork({ replicas: 1, contracts: [stock], folder: at('network'), logger: silent })
  service = listOn(network.nodes[0])
  await replaceCheckpoints()
})
afterAll(() => network.stop())

it('a backup starts again if the running replica deletes the checkpoints of the copied ledger', async () => {
  const copyLedger = vi.fn(backUpLedger).mockImplementationOnce(async (config, to) => {
    const tip = await backUpLedger(config, to)
    const replaced = readdirSync(CHUNKS)
    await replaceCheckpoints()
    await replaceCheckpoints()
    await service.replicated.sync(PATIENTLY)
    await network.stop()
    // Do the collector's work, instead of waiting for it.
    for (const name of replaced) rmSync(join(CHUNKS, name), { force: true })
    return tip
  })
  const { checkpoints, damage } = await copyData(readConfig(CONFIG), at('overtaken'), copyLedger)
  expect([copyLedger.mock.calls.length, checkpoints.map(({ state }) => state), damage]).toEqual([
    2,
    ['whole', 'whole'],
    [],
  ])
  // Each checkpoint has a head, an index and one chunk of state.
  expect(readdirSync(at('overtaken', 'checkpoints'))).toHaveLength(6)
  stable = checkpoints
})

it('a restored replica rebuilds its service from the checkpoint, and neither command needs the log', async () => {
  const done = await inProcess('backup', '--config', CONFIG, '--out', at('backup'))
  expect([done.exit, done.stdout]).toEqual([0, expect.stringMatching(/checkpoint +stock at block \d+, \d+ bytes/)])
  expect(done.stderr).not.toContain('warning')
  expect(existsSync(at('backup', 'checkpoints.json'))).toBe(false)
  const config = configFor('restored')
  expect(states(await inProcess('restore', at('backup'), '--config', config, '--json'))).toEqual(['whole', 'whole'])
  // A sole voter cannot start without its votes.
  for (const name of ['wal', 'starts']) cpSync(join(DATA, name), at('restored', 'data', name), { recursive: true })
  const node = await startNode(readConfig(config), { logger: silent, contracts: [...BUILT_IN_CONTRACTS, stock] })
  onTestFinished(() => node.stop())
  await node.ledger.prune(stable[1].height + 1)
  const rebuilt = listOn(node)
  await rebuilt.replicated.sync(PATIENTLY)
  expect(rebuilt.state).toEqual({ rows: service.state.rows, loads: 1 })
})

it('a restore refuses a backup with a changed chunk', async () => {
  writeFileSync(at('backup', 'checkpoints', stable[0].root), 'changed')
  const done = await inProcess('restore', at('backup'), '--config', configFor('refused'), '--json')
  expect(lastJson(done)).toMatchObject({ error: { code: 'backup/damaged' } })
})

it('a backup and its restore name the checkpoints that the replica lacks', async () => {
  const backup = await backUpSpoilt('lacking', (chunks) => rmSync(chunks, { recursive: true }), '--json')
  const restore = await inProcess('restore', at('lacking-backup'), '--config', configFor('without'), '--json')
  for (const done of [backup, restore]) {
    expect([done.exit, states(done)]).toEqual([0, ['missing', 'missing']])
    expect(done.stderr).toContain(`lacks the stable checkpoint of stock at block ${stable[0].height}, which is missing`)
  }
})

it('a backup warns of a damaged checkpoint, and fails if the other one is damaged too', async () => {
  const damage = (count: number) => (chunks: string) => {
    for (const { root } of stable.slice(0, count)) writeFileSync(join(chunks, root), 'changed')
  }
  const one = await backUpSpoilt('one', damage(1), '--json')
  expect([one.exit, states(one)]).toEqual([0, ['damaged', 'whole']])
  expect(one.stderr).toContain('which is damaged. A service can start from the other one')
  const both = await backUpSpoilt('both', damage(2), '--json')
  const error = { code: 'backup/damaged', message: expect.stringMatching(/^the checkpoint of stock .* was written/) }
  expect([both.exit, lastJson(both)]).toMatchObject([1, { error }])
  expect((await inProcess('restore', at('both-backup'), '--config', configFor('bare'))).exit).toBe(0)
})
