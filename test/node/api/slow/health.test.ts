import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'
import { type Replica, STATUS_MS_MAX } from '../../../../src/replica/index.ts'
import { eventually } from '../../../support/eventually.ts'
import { InProcessNetwork } from '../../../support/in-process.ts'

let network: InProcessNetwork
let replica: Replica
let url: string

const codes = (): Promise<number[]> =>
  Promise.all(['live', 'ready', 'health'].map(async (name) => (await fetch(`${url}/v1/${name}`)).status))
const json = async (name: string): Promise<unknown> => (await fetch(`${url}/v1/${name}`)).json()
const expectSoon = (expected: readonly number[]) => expect.poll(codes, { timeout: 110_000 }).toEqual(expected)

beforeAll(async () => {
  network = await InProcessNetwork.start(4)
  replica = network.get(0).replica
  url = await network.serve(0, { requestsPerSecond: 1 })
  await eventually(async () => (await fetch(`${url}/v1/ready`)).ok, 'a quorum')
})
afterEach(() => vi.restoreAllMocks())
afterAll(() => network.close())

/** Lets the three peers report final heights that are so many blocks above that of the replica. */
function claim(leads: readonly number[], silentForMs = 0): void {
  const { finalized } = replica.status()
  const peers = replica.peers().map((peer, i) => ({ ...peer, silentForMs, finalized: finalized + (leads[i] ?? 0) }))
  vi.spyOn(replica, 'peers').mockReturnValue(peers)
}

it('a replica is alive, but neither ready nor healthy, while f + 1 peers are more than `window` blocks ahead', async () => {
  const behind = network.genesis.parameters.window + 1
  claim([behind, 0, 1_000])
  expect(await codes()).toEqual([200, 503, 503])
  expect(await json('ready')).toEqual({ ready: false, reason: expect.stringContaining(`${behind} blocks behind`) })
  expect(await json('health')).toMatchObject({ healthy: false, health: 'running', quorum: 'present', behind })
})

it('a replica stays ready if its peers are at most `window` blocks ahead, if only one peer is far ahead, or if the reports from its peers are stale', async () => {
  const { window } = network.genesis.parameters
  claim([window, window, window])
  await expectSoon([200, 200, 200])
  claim([0, Number.MAX_SAFE_INTEGER / 2, 0])
  await expectSoon([200, 200, 200])
  claim([1_000, 1_000, 1_000], STATUS_MS_MAX + 1)
  await expectSoon([200, 200, 200])
})

it('a replica is not alive after it has halted', async () => {
  vi.spyOn(replica, 'status').mockReturnValue({ ...replica.status(), health: 'halted', problem: 'the disk failed' })
  expect(await codes()).toEqual([503, 503, 503])
  expect(await json('live')).toEqual({ live: false, reason: 'the disk failed' })
})

it('a replica is alive, but not ready, without a quorum', async () => {
  await Promise.all([network.stop(2), network.stop(3)])
  await expectSoon([200, 503, 503])
  expect(await json('ready')).toMatchObject({ reason: expect.stringContaining('2 of 3 needed replicas') })
  const { advice, shortage } = await json('health')
  expect(advice).toContain(`${shortage} Start the missing replicas`)
})
