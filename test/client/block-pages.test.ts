import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { machineClock } from '../../src/client/transport/environment.ts'
import { type BlocksOptions, EtalonClient, type ProvenBlockDocument } from '../../src/entries/client.ts'
import { PAGE_LENGTH_MAX } from '../../src/protocol/codec/block-page.ts'
import { BLOCKS, blockAt, GENESIS } from '../support/recorded.ts'
import { recordedAnswer } from '../support/recorded-replica.ts'

const TIP = 80
const ALL = Array.from({ length: TIP }, (_, i) => i + 1)

type Replica = (url: string) => Response
type Blocks = readonly ProvenBlockDocument[]

/** A replica that serves pages, and may change the blocks after the first. */
const paging =
  (change = (following: Blocks): unknown => following, padding = ''): Replica =>
  (url) => {
    const { searchParams } = new URL(url)
    const height = Number(searchParams.get('minHeight'))
    if (!searchParams.has('following') || height > TIP) return recordedAnswer(url, 1, TIP)
    const following = change(BLOCKS.slice(height, Math.min(TIP, height + Number(searchParams.get('following')))))
    return new Response(JSON.stringify({ ...blockAt(height), following }) + padding)
  }
const correct = paging()

/** Reads up to the tip. Returns the heights or the code of an error, and the pages that each replica was asked for. */
async function read(replicas: readonly Replica[], options: BlocksOptions = { to: TIP }, nowMs = Date.now()) {
  const pages = replicas.map(() => 0)
  let [open, openMax] = [0, 0]
  const client = new EtalonClient({
    genesis: GENESIS,
    urls: replicas.map((_, i) => `http://replica.invalid:${i}`),
    suite: nativeSuite,
    clock: { ...machineClock, nowMs: () => nowMs },
    async fetch(url) {
      const at = Number(new URL(url).port)
      if (url.includes('following=')) pages[at] = (pages[at] ?? 0) + 1
      openMax = Math.max(openMax, ++open)
      await new Promise(setImmediate)
      open--
      return (replicas[at] as Replica)(url)
    },
  })
  const found: unknown[] = []
  try {
    for await (const block of client.blocks({ from: 1, ...options })) {
      expect(block).toEqual(blockAt(block.height))
      if (found.push(block.height) === TIP) break
    }
  } catch (error) {
    found.push((error as { code: string }).code)
  }
  return { found, pages, openMax }
}

describe('pages of blocks', () => {
  it('take few requests', async () => {
    const { found, pages } = await read([correct, correct])
    expect(found).toEqual(ALL)
    expect(pages[0]).toBeLessThanOrEqual(4)
    expect(pages[1]).toBe(0)
  })

  it.each<[string, Replica]>([
    ['omits a block', paging((it) => it.toSpliced(3, 1))],
    ['repeats a block', paging((it) => it.with(3, it[2] as ProvenBlockDocument))],
    ['reorders blocks', paging((it) => it.toReversed())],
    ['changes a block', paging((it) => it.map((block, i) => (i === 9 ? { ...block, time: '' } : block)))],
    ['adds a block', paging((it) => [...it, blockAt((it.at(-1)?.height ?? 0) + 1)])],
    ['sends no list', paging(() => null)],
    ['cuts off a page', paging((it) => it.slice(0, 2))],
    ['cuts off a page and pads it', paging(() => [], ' '.repeat(PAGE_LENGTH_MAX))],
  ])('come from another replica once the first %s', async (_, faulty) => {
    const { found, pages } = await read([faulty, correct])
    expect(found).toEqual(ALL)
    expect(pages[0]).toBe(1)
    expect(pages[1]).toBeLessThan(16)
  })

  it('come from another replica if the first pretends that an old block is the newest', async () => {
    const { found, pages } = await read([paging(() => []), correct], { ahead: 1 })
    expect([found, pages[0]]).toEqual([ALL, 2])
  })

  it('stay with a replica whose short pages end at the tip', async () => {
    const { found, pages } = await read([paging(() => []), correct], { ahead: 1 }, Date.parse(blockAt(1).time))
    expect([found, pages]).toEqual([ALL, [TIP, 0]])
  })

  it('are read without gaps from a sole replica that cuts them off', async () => {
    let page = 0
    const { found, openMax } = await read([paging((it) => it.slice(0, [9, 0, 3][page++ % 3]))], { to: TIP, ahead: 3 })
    expect(found).toEqual(ALL)
    expect(openMax).toBeLessThanOrEqual(2 * 3 + 1)
  })

  it('give way to concurrent requests for single blocks if the only replica sends one at a time', async () => {
    expect(await read([paging(() => [])])).toEqual({ found: ALL, pages: [TIP], openMax: 8 })
  })

  it.each([{ to: TIP }, {}])('shrink if the line cannot carry them: %j', async (options) => {
    const slow: Replica = (url) => {
      if (Number(new URL(url).searchParams.get('following')) > 4) throw new Error('timed out')
      return correct(url)
    }
    expect((await read([slow], options)).found).toEqual(ALL)
  })
})
