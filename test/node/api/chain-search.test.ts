import type { FastifyRequest } from 'fastify'
import { describe, expect, it } from 'vitest'
import { utf8 } from '../../../src/base/bytes.ts'
import { ChainSearch, type Link } from '../../../src/node/api/chains/chain-search.ts'
import { ReadWork } from '../../../src/node/api/read-work.ts'
import { encodeReceipt } from '../../../src/protocol/codec/block.ts'
import type { SealedHeader } from '../../../src/protocol/types/index.ts'

const LINKS = { event: 'meter/', field: 'meter', value: 'm' }
const idAt = (height: number): string => height.toString(16).padStart(64, '0')
const workOf = (charge = (_: number) => 0) =>
  new ReadWork({ charge, socket: { destroyed: false } } as unknown as FastifyRequest)

/** Searches a ledger with a block per millisecond, and an event of the chain in every `gap`th. */
function searchOf(gap: number, previousOf = (height: number) => (height > gap ? idAt(height - gap) : null)) {
  const work = workOf()
  const read = { blocks: 0 }
  const receipts = (height: number): Uint8Array[] => {
    read.blocks += 1
    const data = utf8(JSON.stringify({ meter: height % gap === 0 ? 'm' : 'other', previous: previousOf(height) }))
    const outcome = { status: 'done', code: '', detail: '', result: new Uint8Array() } as const
    return [encodeReceipt({ ...outcome, transaction: idAt(height), events: [{ name: 'meter/read', data }] })]
  }
  const header = (height: number) => ({ header: { timeMs: height } }) as SealedHeader
  const locate = (id: string) => ({ height: Number.parseInt(id, 16), index: 0 })
  const search = new ChainSearch({ oldest: () => 1, header, locate, receipts }, LINKS, work)
  const at = (height: number) => search.at({ height, index: 0 }) as Link
  return { search, read, at }
}

describe('the search for the end of a period', () => {
  it('reads the blocks after the period, instead of a year of quarter-hour readings', async () => {
    const { search, read, at } = searchOf(900)
    expect(await search.oldestAfter(9_000, at(35_000 * 900))).toMatchObject({ height: 9_900 })
    expect(read.blocks).toBeLessThan(2_000)
  })

  it('follows 2,000 links in one request, if the events are far apart', async () => {
    const { search, at } = searchOf(100_000)
    expect(await search.oldestAfter(1_000_000, at(2_010 * 100_000))).toMatchObject({ height: 1_100_000 })
  })

  it('stops at its limit, with a link from which to continue', async () => {
    const { search, read, at } = searchOf(100_000)
    const { height } = await search.oldestAfter(0, at(35_000 * 100_000))
    expect(read.blocks).toBeLessThanOrEqual(5_001)
    expect(height / 100_000).toBeLessThan(33_000)
  })

  it('does not follow a link that leads in a circle', () => {
    const { search, at } = searchOf(1, idAt)
    expect(search.before(at(5))).toBeUndefined()
  })
})

describe('ReadWork', () => {
  async function steps(work: ReadWork, count: number): Promise<number> {
    while (work.steps < count && (await work.mayContinue())) work.add()
    return work.steps
  }

  it('lets one of many long reads continue per turn of the event loop', async () => {
    const works = Array.from({ length: 20 }, () => workOf())
    const total = (): number => works.reduce((sum, work) => sum + work.steps, 0)
    const all = Promise.all(works.map((work) => steps(work, 50)))
    await new Promise(setImmediate)
    for (let before = total(); before < 1_000; before = total()) {
      await new Promise(setImmediate)
      expect(total() - before).toBeLessThanOrEqual(10)
    }
    expect(await all).toEqual(works.map(() => 50))
  })

  it('charges its steps, waits once for a reader that is over its rate, and then ends', async () => {
    let charged = 0
    const work = workOf((requests) => {
      charged += requests
      return charged >= 6 ? 1 : 0
    })
    expect([await steps(work, 1_000), charged]).toEqual([40, 8])
  })
})
