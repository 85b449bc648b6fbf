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
