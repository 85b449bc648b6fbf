import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import type { ChainFilter } from '../../src/client/reads/event-chain.ts'
import {
  type EtalonClient,
  eventsOfChain,
  exportLog,
  listLog,
  logChain,
  readLogExport,
  type VerifiedReceipt,
} from '../../src/entries/client.ts'
import type { ChainPage } from '../../src/protocol/codec/chain-page.ts'
import { loadFinalBlock } from '../../src/replica/index.ts'
import { expectProblem } from '../support/http.ts'
import { InProcessNetwork } from '../support/in-process.ts'
import { type Address, clientOf, live, problem } from '../support/stand-ins.ts'

const CHAIN = { by: 'subject', name: 'scale-1' } as const
const COUNT = 130

let network: InProcessNetwork
let url: string
let replica: Address
/** The chain's receipts, oldest first. The first twelve have a block and a time each, and the others share blocks. */
let receipts: VerifiedReceipt[]
let foreign: VerifiedReceipt

beforeAll(async () => {
  network = await InProcessNetwork.start(1)
  url = await network.serve(0, { reads: 'members' })
  replica = live(url)
  const client = network.client(url)
  const record = (payload: number, subject: string = CHAIN.name) =>
    client.submit('logbook', 'record', { category: 'check', subject, payload: `${payload}` })
  for (let i = 0; i < 12; i += 1) {
    const { timeMs } = await record(i)
    await vi.waitUntil(() => Date.now() > timeMs, { interval: 1 })
  }
  await Promise.all(Array.from({ length: COUNT - 12 }, (_, i) => record(12 + i)))
  foreign = await record(0, 'scale-2')
  const { key, place } = logChain(CHAIN)
  receipts = (await Array.fromAsync(eventsOfChain(client, { key, place }))).map(({ receipt }) => receipt).reverse()
})
afterEach(() => vi.restoreAllMocks())
afterAll(() => network.close())

const entry = (counter: number) => receipts[counter - 1] as VerifiedReceipt
const timeOf = (counter: number): number => entry(counter).timeMs
const down = (from: number, to: number): number[] => Array.from({ length: from - to + 1 }, (_, i) => from - i)
const isPage = ({ pathname }: URL): boolean => pathname.startsWith('/v1/chains/')

async function counters(client: EtalonClient, filter: ChainFilter = {}, count = Infinity): Promise<number[]> {
  const found: number[] = []
  for await (const { counter } of listLog(client, CHAIN, filter)) if (found.push(counter) === count) break
  return found
}

/** Returns a replica that changes its pages, and the sizes of those that it sent. Each item has one receipt. */
function serving(change = (items: ChainPage['blocks']) => items, address = replica) {
  const sizes: number[] = []
  const serve: Address = async (at, init) => {
    const response = await address(at, init)
    if (!isPage(at) || !response.ok) return response
    const { blocks } = (await response.json()) as ChainPage
    const items = change(blocks.flatMap((block) => block.receipts.map((it) => ({ ...block, receipts: [it] }))))
    sizes.push(items.length)
    return Response.json({ blocks: items })
  }
  return { serve, sizes }
}

function itemOf({ file }: VerifiedReceipt): ChainPage['blocks'][number] {
  const { receipt, index, path, ...block } = JSON.parse(file).proof
  return { ...block, receipts: [{ receipt, index, path }] }
}

describe('an event chain in pages', () => {
  it('has the same receipts as single requests, in a small page and then full ones', async () => {
    const { serve, sizes } = serving()
    const events = await Array.fromAsync(listLog(clientOf(network, [serve]), CHAIN))
    expect(events.map(({ receipt }) => receipt.file).reverse()).toEqual(receipts.map(({ file }) => file))
    expect(sizes).toEqual([20, 100, 10])
  })

  it('sends no more than the reader expects', async () => {
    const { serve, sizes } = serving()
    expect(await counters(clientOf(network, [serve]), { expected: 5 }, 5)).toEqual(down(COUNT, COUNT - 4))
    expect(sizes).toEqual([5])
  })

  it('sends only a period and its two borders, which an export needs', async () => {
    const { serve, sizes } = serving()
    const client = clientOf(network, [serve])
    const period = { fromMs: timeOf(4), toMs: timeOf(8) }
    expect(await counters(client, period)).toEqual(down(8, 4))
    expect(await counters(client, { toMs: timeOf(1) - 1 })).toEqual([])
    const { text } = await exportLog(client, CHAIN, period)
    expect(readLogExport(client.light, nativeSuite.sha256, text)).toMatchObject({ entries: { length: 5 } })
    expect(sizes).toEqual([7, 1, 7])
  })

  it('continues a search that ended early', async () => {
    const { serve, sizes } = serving((items) => (sizes.length === 0 ? [itemOf(entry(50))] : items))
    expect(await counters(clientOf(network, [serve]), { toMs: timeOf(3) })).toEqual([3, 2, 1])
    expect(sizes).toEqual([1, 4])
  })

  it('is for members only, and names a transaction that is not in the chain', async () => {
    const page = (id: string) => fetch(`${url}/v1/chains/${id}?event=logbook/&field=subject&value=scale-1`)
    await expectProblem(await page(entry(1).transaction), 401, 'api/unauthorized')
    const from = (last: string) => eventsOfChain(clientOf(network, [replica]), logChain(CHAIN), { counter: 1, last })
    await expect(from(foreign.transaction).next()).rejects.toThrow('has no event of this chain')
    await expect(from('0'.repeat(64)).next()).rejects.toMatchObject({ code: 'transaction/unknown' })
  })

  it("counts against the reader's rate, and leaves room for its other requests", async () => {
    const { serve, sizes } = serving(undefined, live(await network.serve(0, { requestsPerSecond: 12 })))
    const client = clientOf(network, [serve])
    await counters(client, { expected: 100 }, 1)
    expect(sizes[0]).toBeLessThan(100)
    expect(await client.receipt(foreign.transaction)).toMatchObject({ status: 'done' })
  })

  it('waits for a replica that limits its rate', async () => {
    let refusals = 1
    const limiting: Address = (at, init) =>
      isPage(at) && refusals-- > 0 ? problem('api/too-many-requests', 429, { retryAfterMs: 1 }) : replica(at, init)
    expect(await counters(clientOf(network, [limiting]), {}, 1)).toEqual([COUNT])
  })
})

describe('a lying replica', () => {
  type Lie = (items: ChainPage['blocks']) => ChainPage['blocks']
  const period = () => ({ toMs: timeOf(10) })

  it.each<[string, Lie]>([
    ['omits an item', (items) => items.toSpliced(3, 1)],
    ['omits the border', (items) => items.slice(1)],
    ['omits the border and the newest item', (items) => items.slice(2)],
    ['repeats an item', (items) => items.toSpliced(3, 0, ...items.slice(3, 4))],
    ['reorders items', (items) => items.toSpliced(3, 2, ...items.slice(3, 5).reverse())],
    ['sends nothing', () => []],
    ['takes the border from another chain', () => [itemOf(foreign)]],
    ['changes a proof', (items) => items.map((it) => ({ ...it, header: itemOf(foreign).header }))],
    [
      'moves a receipt into another block',
      (items) => items.map((it) => ({ ...itemOf(foreign), receipts: it.receipts })),
    ],
  ])('that %s is detected, and the next one is asked', async (_, lie) => {
    const { serve, sizes } = serving(lie)
    expect(await counters(clientOf(network, [serve, replica]), { ...period(), expected: 6 })).toEqual(down(10, 1))
    expect(sizes).toHaveLength(1)
    await expect(counters(clientOf(network, [serve]), period())).rejects.toMatchObject({ code: 'client/unproven' })
  })

  it.each([1, 4])('that cuts a page off after %i items is not asked for the rest', async (count) => {
    const { serve, sizes } = serving((items) => items.slice(0, count))
    expect(await counters(clientOf(network, [serve, replica]), period())).toEqual(down(10, 1))
    expect(sizes).toEqual([count])
  })

  it('cannot start beyond the proven end', async () => {
    const { serve } = serving(() => down(12, 1).map((counter) => itemOf(entry(counter))))
    const end = { counter: 5, last: entry(5).transaction }
    const events = eventsOfChain(clientOf(network, [serve]), logChain(CHAIN), end, period())
    await expect(events.next()).rejects.toMatchObject({ code: 'client/unproven' })
  })
})

describe('a replica that lacks something', () => {
  function blocking() {
    const asked = { pages: 0, receipts: 0 }
    const serve: Address = (at, init) => {
      if (at.pathname.startsWith('/v1/transactions/')) asked.receipts += 1
      if (!isPage(at)) return replica(at, init)
      asked.pages += 1
      return new Response('Not Found', { status: 404 })
    }
    return { serve, asked }
  }

  it('serves single receipts if it lacks the route, and is asked for a page only once', async () => {
    const { serve, asked } = blocking()
    const client = clientOf(network, [serve])
    for (const _ of [1, 2]) expect(await counters(client, {}, 3)).toEqual(down(COUNT, COUNT - 2))
    expect(asked).toEqual({ pages: 1, receipts: 6 })
  })

  it('leaves the pages to a replica that has the route, unless that one lies', async () => {
    const { serve, asked } = blocking()
    expect(await counters(clientOf(network, [serve, replica]))).toHaveLength(COUNT)
    expect(asked).toEqual({ pages: 1, receipts: 0 })
    const liar = serving(() => [])
    expect(await counters(clientOf(network, [liar.serve, serve]), {}, 3)).toEqual(down(COUNT, COUNT - 2))
    expect(liar.sizes).toHaveLength(1)
  })

  it('serves what it has not pruned, and then says so', async () => {
    await network.get(0).ledger.prune(entry(3).height)
    const client = clientOf(network, [replica])
    expect(await counters(client, { toMs: timeOf(5) }, 3)).toEqual([5, 4, 3])
    await expect(counters(client, { toMs: timeOf(5) })).rejects.toMatchObject({ code: 'transaction/not-held' })
  })
})

it('a replica hashes a block once for all its receipts', () => {
  const sha256 = vi.fn(nativeSuite.sha256)
  const load = () => loadFinalBlock(network.get(0).ledger, sha256, entry(50).height)
  const first = load()
  sha256.mockClear()
  expect(load()?.receiptTree).toBe(first?.receiptTree)
  expect(sha256).not.toHaveBeenCalled()
})
