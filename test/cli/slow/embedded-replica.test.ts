import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { withLedger } from '../../../src/apps/operations/stopped-ledger.ts'
import { BUILT_IN_CONTRACTS, defineLog } from '../../../src/contracts/index.ts'
import { genesisHashOf, startNetwork } from '../../../src/index.ts'
import { readConfig } from '../../../src/node/config/config.ts'
import { openConfiguredLedger, partialRuntime } from '../../../src/node/storage/configured-ledger.ts'
import { eventually } from '../../support/eventually.ts'
import { silent } from '../../support/in-process.ts'
import { Journal, PATIENTLY } from '../../support/replicated.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

/** A program passes its contracts as objects, so the commands find no module in its replicas' configs. */

const at = temporaryFolder()
const orders = defineLog({ name: 'orders' })
const MEMBERS = ['nmi', 'notified', 'maker', 'utility']
const configOf = (member: string, network = 'network'): string => at(network, member, 'config.json')

async function succeeds(...args: string[]) {
  const done = await inProcess(...args, '--json')
  expect(done.exit, done.stdout + done.stderr).toBe(0)
  return lastJson(done)
}

const start = (network: string) => startNetwork({ contracts: [orders], folder: at(network), logger: silent })

/** Starts a network again, and checks that the last replica votes and has every command. */
async function expectWhole(name: string, view: number): Promise<void> {
  const { nodes, stop, genesis } = await start(name)
  onTestFinished(stop)
  const journal = new Journal()
  const service = nodes[3].replicate(orders, { apply: (block) => journal.apply(block) })
  await nodes[0].replicate(orders, { apply: (block) => new Journal().apply(block) }).submit(Buffer.from('b'), PATIENTLY)
  await service.sync(PATIENTLY)
  expect([journal.texts, nodes[3].replica.status().view]).toEqual([['a', 'b'], view])
  expect(nodes[3].ledger.header(0).hash).toBe(genesisHashOf(genesis, [...BUILT_IN_CONTRACTS, orders]))
  await stop()
  expect(await succeeds('ledger', 'verify', '--config', configOf('utility', name))).toMatchObject({ holds: true })
}

beforeAll(async () => {
  const { nodes, stop } = await start('network')
  try {
    const journal = new Journal()
    await nodes[0].replicate(orders, { apply: (block) => journal.apply(block) }).submit(Buffer.from('a'), PATIENTLY)
    const height = journal.last?.height ?? 0
    await eventually(() => nodes.every(({ ledger }) => ledger.tip().header.height >= height), 'the written block')
  } finally {
    await stop()
  }
  await succeeds('snapshot', 'export', at('snapshot'), '--config', configOf('nmi'))
})

/** Copies the stopped network, without the last replica's data. */
function withLostDisk(name: string): string {
  cpSync(at('network'), at(name), { recursive: true })
  rmSync(at(name, 'utility', 'data'), { recursive: true })
  return configOf('utility', name)
}

async function doctorOf(config: string) {
  const { findings } = lastJson(await inProcess('doctor', config, '--json'))
  return findings.filter(({ what }) => what === 'contracts' || what === 'ledger')
}

it('`recovery apply` works on an empty data folder, and the replica follows the recovery', async () => {
  const lost = withLostDisk('recovered')
  const genesis = ['--genesis', at('recovered', 'genesis.json')]
  const candidates = MEMBERS.map((member) => at(`${member}.json`))
  for (const [i, member] of MEMBERS.entries())
    await succeeds('recovery', 'key', '--config', configOf(member, 'recovered'), '--out', candidates[i])
  await succeeds('recovery', 'draft', ...candidates, '--reason', 'a fire', '--out', at('signed-0'), ...genesis)
  for (const [i, member] of MEMBERS.entries()) {
    const key = at('recovered', member, 'admin.key.json')
    await succeeds('recovery', 'sign', at(`signed-${i}`), '--key', key, '--out', at(`signed-${i + 1}`), ...genesis)
  }
  const apply = (config: string) => succeeds('recovery', 'apply', at('signed-4'), '--config', config, '--yes')
  for (const member of MEMBERS) expect(await apply(configOf(member, 'recovered'))).toMatchObject({ known: false })
  expect(await apply(lost)).toMatchObject({ known: true, height: 0 })
  // These commands must not fix block 0, although they lack the log.
  expect(await doctorOf(lost)).toMatchObject([{ isGood: true }, { isGood: true }])
  await succeeds('ledger', 'verify', '--config', lost)
  await expectWhole('recovered', 1)
})

it('`snapshot import` works, and the replica starts from the snapshot', async () => {
  const config = withLostDisk('seeded')
  await succeeds('snapshot', 'import', at('snapshot'), '--config', config)
  expect(await succeeds('ledger', 'verify', '--config', config)).toMatchObject({ holds: true, withoutModules: true })
  await succeeds('backup', '--config', config, '--out', at('backup'))
  await expectWhole('seeded', 0)
})

it('a start with other contracts leaves an imported snapshot usable', async () => {
  const path = withLostDisk('mistaken')
  await succeeds('snapshot', 'import', at('snapshot'), '--config', path)
  const config = readConfig(path)
  const before = await withLedger(config, (ledger) => ledger.header(0))
  const runtime = partialRuntime(config.genesisDocument)
  await expect(openConfiguredLedger(config, { runtime })).rejects.toThrow('its module is missing')
  expect(await withLedger(config, (ledger) => ledger.header(0))).toEqual(before)
})

it('`doctor` only warns of contracts for which the config names no module', async () => {
  const warning = { isGood: true, isWarning: true, text: expect.stringContaining('orders') }
  expect(await doctorOf(configOf('nmi'))).toMatchObject([warning, warning])
})

it('`ledger verify` needs the modules only for a replay, and says what it has not checked', async () => {
  const verify = (config: string, ...flags: string[]) => inProcess('ledger', 'verify', '--config', config, ...flags)
  const moved = at('network', 'nmi', 'moved.json')
  writeFileSync(moved, JSON.stringify({ ...JSON.parse(readFileSync(configOf('nmi'), 'utf8')), contracts: ['gone.js'] }))
  for (const config of [configOf('nmi'), moved]) {
    expect(await verify(config)).toMatchObject({ exit: 0, stdout: expect.stringContaining('not checked') })
    expect((await verify(config, '--replay')).exit).not.toBe(0)
  }
})
