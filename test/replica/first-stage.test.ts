import { expect, it, onTestFinished, vi } from 'vitest'
import type { Transaction } from '../../src/protocol/types/index.ts'
import { FirstStage } from '../../src/replica/execution/first-stage.ts'

it('N4: execution waits at most 250 ms per block for slow workers', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const after = (ms: number, callback: () => void) => {
    const timer = setTimeout(callback, ms)
    return () => clearTimeout(timer)
  }
  // Each chunk is back 100 ms after the one before.
  let chunks = 0
  const stage = new FirstStage({
    clock: { after, monotonicMs: Date.now },
    counters: { add: () => undefined },
    runtime: {
      ahead: (all) => all.map((transaction) => ({ transaction, keys: [], job: () => ({}) as never, done: vi.fn() })),
    },
    workers: { count: 8, run: () => new Promise((resolve) => after(100 * ++chunks, () => resolve([]))) },
    prefetch: async () => undefined,
    pause: () => undefined,
  })
  const waitedMs = async (block: readonly Transaction[]): Promise<number> => {
    const [waitFor, startMs] = [stage.waiter(), Date.now()]
    const execute = async () => {
      for (const transaction of block) await waitFor(transaction)
      return Date.now() - startMs
    }
    const executed = execute()
    await vi.runAllTimersAsync()
    return executed
  }

  for (const height of [1, 2]) {
    const block = Array.from({ length: 320 }, () => ({}) as Transaction)
    chunks = 0
    stage.begin(block, { get: () => undefined }, height)
    expect(await waitedMs(block)).toBe(250)
  }
})

it('N4: without workers, a chunk runs once execution reaches it, after its state is loaded and within time slices', async () => {
  const events: string[] = []
  const block = Array.from({ length: 34 }, (_, index) => ({ id: `${index}` }) as Transaction)
  const aheadOf = (transaction: Transaction) => ({
    transaction,
    keys: [transaction.id],
    job: () => ({}) as never,
    run: () => transaction.id,
    done: (_, output) => events.push(`task ${output}`),
  })
  const later = (event: string) => new Promise<void>((resolve) => setImmediate(() => resolve(void events.push(event))))
  const stage = new FirstStage({
    clock: { after: () => expect.fail('no timer is needed'), monotonicMs: Date.now },
    counters: { add: () => expect.fail('no worker has run a task') },
    runtime: { ahead: (all) => all.map(aheadOf) },
    prefetch: (keys) => later(`loaded ${keys.length}`),
    pause: () => (events.at(-1) === 'task 32' ? later('paused') : undefined),
  })
  stage.begin(block, { get: () => undefined }, 1)
  const waitFor = stage.waiter()
  for (const transaction of block) {
    await waitFor(transaction)
    events.push(`handler ${transaction.id}`)
  }
  const first = (what: string) => block.slice(0, 32).map(({ id }) => `${what} ${id}`)
  const rest = ['task 32', 'paused', 'task 33', 'handler 32', 'handler 33']
  expect(events).toEqual(['loaded 32', ...first('task'), ...first('handler'), 'loaded 2', ...rest])
})
