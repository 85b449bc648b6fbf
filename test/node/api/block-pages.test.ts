import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { EtalonError } from '../../../src/base/errors.ts'
import { type BlockPage, PAGE_LENGTH_MAX } from '../../../src/protocol/codec/block-page.ts'
import { heightsFrom } from '../../../src/protocol/types/index.ts'
import { expectProblem } from '../../support/http.ts'
import { InProcessNetwork } from '../../support/in-process.ts'

const SMALL_BLOCKS = 30
let network: InProcessNetwork
let url: string
let tip: number

beforeAll(async () => {
  network = await InProcessNetwork.start(1)
  url = await network.serve(0)
  const client = network.client(url)
  const entry = { category: 'test', subject: 'pages', payload: 'checked' }
  for (let i = 0; i < SMALL_BLOCKS; i++) await client.submit('logbook', 'append', entry)
  const channel = await client.channel()
  for (let i = 0; i < 12; i++) {
    const submit = async () => channel.submit(await client.encode('logbook', 'append', entry))
    await Promise.all(Array.from({ length: 80 }, submit))
  }
  channel.close()
  tip = await client.height()
})

afterAll(() => network.close())

async function page(height: number, count: number, base = url) {
  const response = await fetch(`${base}/v1/blocks/${height}/receipts?following=${count - 1}`)
  const { following = [], ...first } = (await response.json()) as BlockPage
  return [first, ...following]
}
const heights = async (...request: Parameters<typeof page>) => (await page(...request)).map(({ height }) => height)

it('a page has the same blocks as single requests, and ends at the tip', async () => {
  const single = async (height: number) => (await fetch(`${url}/v1/blocks/${height}/receipts`)).json()
  expect(await page(2, 3)).toEqual(await Promise.all([2, 3, 4].map(single)))
  expect(await heights(tip - 1, 100)).toEqual([tip - 1, tip])
})

it('a page ends with the block that fills it', async () => {
  const lengths = (await page(SMALL_BLOCKS, 100)).map((block) => JSON.stringify(block).length)
  const total = lengths.reduce((sum, it) => sum + it)
  expect(total).toBeGreaterThanOrEqual(PAGE_LENGTH_MAX)
  expect(total - (lengths.at(-1) ?? 0)).toBeLessThan(PAGE_LENGTH_MAX)
})

it.each(['100', '-1', '1.5', ''])('a page of "%s" further blocks is refused', async (count) => {
  await expectProblem(await fetch(`${url}/v1/blocks/1/receipts?following=${count}`), 400, 'api/invalid-request')
})

it('a page ends before a block that is pruned or damaged', async () => {
  const { ledger } = network.get(0)
  const held = vi.spyOn(ledger, 'held').mockReturnValue([...heightsFrom(1, 3), ...heightsFrom(6)])
  expect(await heights(1, 10)).toEqual([1, 2, 3])
  held.mockRestore()
  const receipts = ledger.receipts.bind(ledger)
  const damaged = vi.spyOn(ledger, 'receipts').mockImplementation((height) => {
    if (height === 3) throw new EtalonError('ledger/corrupt', 'block 3 is damaged')
    return receipts(height)
  })
  expect(await heights(1, 10)).toEqual([1, 2])
  damaged.mockRestore()
})

it('a page counts against the rate limit by its blocks', async () => {
  const limited = await network.serve(0, { requestsPerSecond: 2 })
  expect((await page(1, SMALL_BLOCKS, limited)).length).toBeLessThan(SMALL_BLOCKS)
})
