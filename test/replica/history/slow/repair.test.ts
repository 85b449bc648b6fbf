import { afterEach, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { EtalonClient } from '../../../../src/entries/client.ts'
import { heightKey } from '../../../../src/ledger/keyspaces.ts'
import { heightsFrom } from '../../../../src/protocol/types/index.ts'
import { InProcessNetwork, until } from '../../../support/in-process.ts'
import { sleepMachine } from '../../../support/machine-sleep.ts'

let network: InProcessNetwork
afterEach(async () => {
  await network.close()
  vi.restoreAllMocks()
})

const entry = (payload) =>
  network.encode(network.identity(0), 'logbook', 'append', { category: 'test', subject: 's', payload }, 55_000)
const damaged = (id) => network.get(id).ledger.damaged()
const status = (id) => network.get(id).replica.status()

/** Writes blocks, and returns their transactions. Only reads notice damage afterwards. */
async function start(replicas, blocks, snapshots = {}) {
  network = new InProcessNetwork(replicas)
  network.snapshots = { careMs: 3_600_000, ...snapshots }
  const ids = [...Array(replicas).keys()]
  await Promise.all(ids.map((id) => network.start(id)))
  const transactions = []
  while (status(0).finalized < blocks) {
    transactions.push(await entry(`${transactions.length}`))
    await network.submit(0, transactions.at(-1))
  }
  await network.written(ids)
  return transactions
}

async function spoil(id, heights, space = 'content') {
  await network.database(id).open()
  for (const height of heights) await network.database(id).put(heightKey(space, height), Buffer.from('rot'))
}

function read(id, heights) {
  for (const height of heights) expect(() => network.get(id).ledger.whole(height)).toThrow(`height ${height}`)
}

it('H5: a pruning replica repairs every damaged block that an honest peer still has, even if another peer lies', async () => {
  await start(4, 8, { retainBlocks: 100 })
  const { ledger: liar } = network.get(1)
  const whole = liar.whole.bind(liar)
  vi.spyOn(liar, 'whole').mockImplementation((height) => ({ ...whole(height), receipts: whole(1).receipts }))
  await Promise.all([spoil(0, [2, 3, 4, 5, 6]), spoil(2, [3, 6]), spoil(3, [4, 6])])
  read(0, [2, 3, 4, 5, 6])
  await until(() => damaged(0)[0].from === 6, 'the other blocks are repaired')
  expect(network.get(0).ledger.receipts(3)).toEqual(whole(3).receipts)
  expect(status(0)).toMatchObject({ health: 'running', oldest: 1, history: { damaged: heightsFrom(6, 6), gaps: [] } })
  await until(() => !status(1).history.holders.some(({ replica }) => replica === 0), 'the claim is withdrawn')
})

it('H5: scattered damaged certificates cost the only peer no intact block', async () => {
  await start(2, 50)
  const served = vi.spyOn(network.get(1).ledger, 'whole')
  const heights = [3, 6, 9, 12]
  await network.stop(0)
  await spoil(0, heights, 'certificate')
  await network.start(0)
  for (const height of heights) expect(() => network.get(0).ledger.certificate(height)).toThrow()
  await until(() => damaged(0).length === 0, 'the repair')
  expect(new Set(served.mock.calls.map(([height]) => height))).toEqual(new Set(heights))
})

it('H5: the API reports the damage instead of claiming that a transaction does not exist', async () => {
  await start(1, 2)
  const url = await network.serve(0)
  const get = async (path) => await (await fetch(`${url}/v1/${path}`)).json()
  const unknown = `transactions/${'ab'.repeat(32)}`
  expect((await get(unknown)).code).toBe('transaction/unknown')
  await spoil(0, [1])
  expect(await get('blocks/1')).toMatchObject({
    status: 503,
    code: 'ledger/corrupt',
    detail: expect.stringContaining('height 1'),
  })
  expect(await get(unknown)).toMatchObject({
    code: 'transaction/not-held',
    detail: expect.stringContaining('block 1 is damaged'),
  })
})

it('H5: a client is never told that a transaction in a damaged block did not execute', async () => {
  await start(1, 1)
  const transactions = []
  // Blocks 1 and 3 lie outside the validity period of the transaction in block 2.
  for (const step of [1, 2]) {
    sleepMachine(2 * network.genesis.parameters.dedupWindowMs)
    transactions.push(await entry(`step ${step}`))
    expect((await network.submit(0, transactions.at(-1))).block.sealed.header.height).toBe(1 + step)
  }
  await network.stop(0)
  await spoil(0, [2])
  const { ledger } = await network.start(0)
  const [inDamagedBlock, inIntactBlock] = transactions
  // The newest part of the index is rebuilt from the blocks at startup, so it lacks this transaction.
  expect(ledger.locate(inDamagedBlock.id, Infinity)).toBeUndefined()
  const client = new EtalonClient({ genesis: network.genesis, urls: [await network.serve(0)], suite: nativeSuite })
  await expect(client.outcome(inDamagedBlock)).rejects.toMatchObject({ code: 'transaction/outcome-unknown' })
  expect(await client.receipt(inIntactBlock.id)).toMatchObject({ height: 3 })
})

it('H6: a replica pauses execution until a damaged block in its deduplication window is repaired', async () => {
  const [, second] = await start(4, 3)
  await network.stop(3)
  await spoil(3, [2])
  const withheld = [0, 1, 2].map((id) => {
    const { ledger } = network.get(id)
    const whole = ledger.whole.bind(ledger)
    return vi.spyOn(ledger, 'whole').mockImplementation((height) => (height === 2 ? undefined : whole(height)))
  })
  const { counters } = await network.start(3)
  expect(await network.submit(3, second)).toMatchObject({
    code: 'replica/busy',
    detail: expect.stringContaining('block 2'),
  })
  await until(() => status(3).silent === undefined, 'it votes')
  await network.submit(0, await entry('meanwhile'))
  const asked = withheld[2].mock.calls.length
  await until(() => withheld[2].mock.calls.length > asked, 'it asks again')
  expect([counters.get('blocks-executed'), status(3).health]).toEqual([0, 'running'])
  expect(status(3).problem).toContain('Execution is paused')
  vi.restoreAllMocks()
  await network.written([0, 3])
  expect((await network.submit(3, second)).block.sealed.header.height).toBe(2)
  expect(status(3).problem).toBeUndefined()
})

it('H6: the only replica of a network resumes execution once the transactions in its damaged block have expired', async () => {
  const [first] = await start(1, 2)
  await network.stop(0)
  await spoil(0, [1])
  await network.start(0)
  expect(await network.submit(0, first)).toMatchObject({ code: 'replica/busy' })
  sleepMachine(network.genesis.parameters.dedupWindowMs + 1_000)
  expect(await network.submit(0, first)).toMatchObject({ code: 'replica/busy' })
  expect(await network.submit(0, await entry('later'))).toMatchObject({ kind: 'final' })
  expect(damaged(0)).toEqual(heightsFrom(1, 1))
})
