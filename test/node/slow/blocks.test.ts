import { afterEach, expect, it, vi } from 'vitest'
import { Random } from '../../../src/base/random.ts'
import { followBlocks } from '../../../src/node/embedded/blocks.ts'
import { LedgerTip } from '../../../src/node/embedded/ledger-tip.ts'
import type { NodeBlock } from '../../../src/node/embedded/types.ts'
import { RUN_GATHER_MS } from '../../../src/replica/execution/timing.ts'
import { InProcessNetwork, until } from '../../support/in-process.ts'
import { sleepMachine } from '../../support/machine-sleep.ts'
import { shortOrLong } from '../../support/search.ts'
import { skippingClock } from '../../support/skipping-clock.ts'

const FOLLOWED = 3
let network: InProcessNetwork

afterEach(async () => {
  await network.close()
  vi.restoreAllMocks()
})

/** Starts the replica that a program embeds. Returns its `blocks`. */
async function embed() {
  let tip: LedgerTip | undefined
  const { replica, ledger, runtime } = await network.start(FOLLOWED, { observe: (event) => tip?.observe(event) })
  tip = new LedgerTip(replica, ledger)
  const modules = { context: replica.context, ledger, replica, runtime, tip }
  return (from: number, to?: number) => followBlocks(modules, { from, to })
}

/** What the clients of the other replicas were told, by the id of the transaction. */
let sent: Map<string, { payload: string; height: number }>

async function begin(snapshots: InProcessNetwork['snapshots']): Promise<void> {
  network = new InProcessNetwork(4, {}, { window: 2 })
  network.snapshots = snapshots
  sent = new Map()
  await Promise.all([0, 1, 2].map((id) => network.start(id)))
}

/** Sends an entry to several replicas, so that some blocks also contain it as a duplicate. */
async function append(replicas: readonly number[] = [0]): Promise<number> {
  const payload = `entry ${Math.random()}`
  const transaction = await network.encode(network.identity(0), 'logbook', 'append', {
    category: 'c',
    subject: 's',
    payload,
  })
  const [outcome] = await Promise.all(replicas.map((id) => network.submit(id, transaction)))
  if (outcome?.kind !== 'final') throw new Error(outcome?.code)
  const { height } = outcome.block.sealed.header
  sent.set(transaction.id, { payload, height })
  return height
}

function expectAllOf(blocks: readonly NodeBlock[], from: number, to: number): void {
  expect(blocks.map(({ height }) => height)).toEqual(Array.from({ length: to - from + 1 }, (_, i) => from + i))
  const calls = blocks.flatMap(({ calls, height }) =>
    calls.map(({ args, receipt }) => [receipt.transaction, { payload: (args as { payload: string }).payload, height }]),
  )
  const expected = [...sent].filter(([, { height }]) => height >= from && height <= to)
  expect(calls.toSorted()).toEqual(expected.toSorted())
}

function passDedupWindow(): void {
  sleepMachine(network.genesis.parameters.dedupWindowMs + 1_000)
}

const ledgerOf = (id: number) => network.get(id).ledger

it.each(shortOrLong([1, 2], [1, 2, 3, 4, 5, 6, 7, 8]))(
  'the block iterator yields each height exactly once across crashes, seed %i',
  async (seed) => {
    await begin({})
    const random = new Random(seed)
    const read: NodeBlock[] = []
    const next = () => (read.at(-1)?.height ?? 0) + 1
    for (let crashes = 0; crashes < 4; crashes++) {
      const blocks = await embed()
      // The ledger has every block that the reader got before the crash.
      expect(ledgerOf(FOLLOWED).tip().header.height).toBeGreaterThanOrEqual(next() - 1)
      const pauseMs = random.pick([0, 0, 40])
      const reading = (async () => {
        for await (const block of blocks(next())) {
          read.push(block)
          await new Promise((resolve) => setTimeout(resolve, pauseMs))
        }
      })().catch((error) => expect(error.code).toBe('replica/stopping'))
      for (let rounds = 1 + random.below(5); rounds > 0; rounds--) {
        const entries = Array.from({ length: 1 + random.below(4) }, () => append(random.pick([[0], [1], [0, 1, 2]])))
        await Promise.all(entries)
      }
      await network.crash(FOLLOWED)
      await reading
      if (random.chance(0.5)) await append()
    }
    const blocks = await embed()
    const last = await append()
    for await (const block of blocks(next(), last)) read.push(block)
    expectAllOf(read, 1, last)
  },
)

it("the block iterator does not let a slow reader hold up the replica, and throws if that reader's next block is pruned", async () => {
  await begin({ everyBlocks: 10, retainBlocks: 1, pruneWaitMs: 0 })
  const blocks = await embed()
  const slow = blocks(1)
  const fast: NodeBlock[] = []
  const reading = (async () => {
    for await (const block of blocks(1)) fast.push(block)
  })()
  let last = await append()
  expect((await slow.next()).value).toMatchObject({ height: 1 })
  while (last < 20) last = await append()
  await until(() => fast.length >= last, 'the fast reader has all blocks')
  passDedupWindow()
  while (ledgerOf(FOLLOWED).oldest() < 3) last = await append()
  await expect(slow.next()).rejects.toMatchObject({ code: 'block/pruned', message: expect.stringContaining('block 2') })
  await until(() => fast.length >= last, 'the fast reader has all blocks')
  await network.stop(FOLLOWED)
  await reading
  expectAllOf(fast.slice(0, last), 1, last)
})

it('the block iterator throws if the replica skips blocks by adopting a snapshot, and can resume after the skipped blocks', async () => {
  await begin({ everyBlocks: 10, retainBlocks: 1, pruneWaitMs: 0 })
  const blocks = await embed()
  const reader = blocks(1)
  await append()
  expect((await reader.next()).value).toMatchObject({ height: 1 })
  for (const id of [0, 1, 2]) network.network.disconnect(FOLLOWED, id)
  const waiting = reader.next().catch((error) => error)
  while ((await append()) < 20);
  passDedupWindow()
  while ([0, 1, 2].some((id) => ledgerOf(id).oldest() < 12)) await append()
  const pinned = ledgerOf(FOLLOWED).pin()
  for (const id of [0, 1, 2]) network.network.reconnect(FOLLOWED, id)
  expect(await waiting).toMatchObject({ code: 'block/pruned' })
  expect(() => pinned.get('any')).toThrow(expect.objectContaining({ code: 'read/overtaken' }))

  const from = ledgerOf(FOLLOWED).oldest()
  const last = await append()
  const read: NodeBlock[] = []
  for await (const block of blocks(from, last)) read.push(block)
  expectAllOf(read, from, last)
})

it('the block iterator throws if the replica halts while a reader is waiting', async () => {
  await begin({})
  const waiting = (await embed())(1).next()
  vi.spyOn(ledgerOf(FOLLOWED), 'append').mockRejectedValue(new Error('the disk failed'))
  await Promise.all([expect(waiting).rejects.toMatchObject({ code: 'replica/halted' }), append()])
})

/** Makes the replicas gather blocks for a write without any time limit. */
function gatherForever(): void {
  const { after } = skippingClock
  vi.spyOn(skippingClock, 'after').mockImplementation((ms, callback) =>
    after(ms === RUN_GATHER_MS && new Error().stack?.includes('RunWriter') ? 2 ** 30 : ms, callback),
  )
}

it('a waiting reader gets its block without a delay if no later block is in progress', async () => {
  gatherForever()
  network = new InProcessNetwork(4)
  sent = new Map()
  await Promise.all([0, 1, 2].map((id) => network.start(id)))
  const reader = (await embed())(1)
  for (let round = 0; round < 4; round++) {
    // The reader starts to wait either before or after the block is final.
    const early = round % 2 === 0 ? reader.next() : undefined
    const height = await append()
    await until(() => network.get(FOLLOWED).replica.finalHeight >= height, 'the block is final')
    expect((await (early ?? reader.next())).value).toMatchObject({ height })
  }
  expect(ledgerOf(0).tip().header.height).toBe(1)
})

it('N7: under load, blocks share their writes although a reader waits', async () => {
  gatherForever()
  network = new InProcessNetwork(4)
  sent = new Map()
  await Promise.all([0, 1, 2].map((id) => network.start(id)))
  const blocks = await embed()
  const { counters, replica } = network.get(FOLLOWED)
  // Each final block prompts another call, so a later block is always in progress.
  const args = { category: 'c', subject: 's', payload: 'p' }
  const calls = await Promise.all(
    Array.from({ length: 30 }, () => network.encode({ organization: 'org3', client: 'c' }, 'logbook', 'append', args)),
  )
  const reading = (async () => {
    for await (const _ of blocks(1, calls.length));
  })()
  for (const call of calls) await network.submit(FOLLOWED, call, 'c')
  replica.flush()
  await reading
  expect(counters.get('ledger-syncs')).toBeLessThan(calls.length / 2)
})
