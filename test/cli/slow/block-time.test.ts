import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { DAY_MS } from '../../../src/base/units.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

/** Runs the commands against one replica that once started with its clock a year ahead. */

const at = temporaryFolder()
let cluster: RealNetwork
let url: string

const asAdmin = (...args: readonly string[]) => inProcess(...args, '--key', at('up', 'nmi', 'admin.key.json'))
const propose = (...more: readonly string[]) => asAdmin('org', 'propose', 'bounds', '--cost-max', '3000', ...more)
const doctor = async () => lastJson(await inProcess('doctor', at('up', 'nmi', 'config.json'), '--json'))

async function start(): Promise<void> {
  url = (await cluster.node(0).start()).url
  vi.stubEnv('ETALON_URL', url)
  expect((await inProcess('status', '--wait', '2m')).exit).toBe(0)
}

beforeAll(async () => {
  cluster = await RealNetwork.found(1, { folder: at('up') })
  vi.stubEnv('ETALON_GENESIS', at('up', 'genesis.json'))
  await start()
  expect((await propose()).exit).toBe(0)
  await cluster.stop(0)
  const { now } = Date
  Date.now = () => now() + 365 * DAY_MS
  try {
    await start()
    expect((await asAdmin('log', 'append', 'note', 'a', 'b')).exit).toBe(0)
    await cluster.stop(0)
  } finally {
    Date.now = now
  }
})
afterAll(async () => {
  vi.unstubAllEnvs()
  await cluster?.stop()
})

it('doctor warns of block time that is ahead while the replica is stopped', async () => {
  const text = expect.stringContaining("block time is 365 days ahead of this machine's clock")
  expect((await doctor()).findings).toContainEqual(expect.objectContaining({ isGood: true, isWarning: true, text }))
})

it('why, status, doctor and the metric report it, while the replica stays ready and takes proposals', async () => {
  await start()
  const sentence = 'Block time is 365 days ahead of the clocks, according to replica 0.'
  expect(lastJson(await inProcess('why', '--json')).sentences).toContainEqual(expect.stringContaining(sentence))
  expect((await inProcess('status')).stdout).toContain(sentence)
  const text = expect.stringContaining("block time is 365 days ahead of the replicas' clocks")
  expect((await doctor()).findings).toContainEqual(expect.objectContaining({ text }))
  expect(await (await fetch(`${url}/metrics`)).text()).toMatch(/^etalon_block_time_ahead_seconds\S* 315\d{5}\b/m)
  expect((await fetch(`${url}/v1/ready`)).status).toBe(200)

  const { result } = lastJson(await propose('--expires', '90d', '--json'))
  expect(result).toMatchObject({ proposal: 1 })
  // The first proposal has days left by the clock, but has expired in block time.
  const open = () => inProcess('org', 'proposals', '--open', '--json')
  await expect.poll(async () => lastJson(await open()).proposals, { timeout: 60_000 }).toMatchObject([{ id: 1 }])
})
