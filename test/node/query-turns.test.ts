import { afterEach, expect, it, vi } from 'vitest'
import { CounterMap } from '../../src/node/monitoring/counters.js'
import { QueryTurns } from '../../src/node/query-turns.js'

afterEach(() => vi.useRealTimers())

it('gives queries of deployed code a fifth of the time, and refuses those beyond its queue', async () => {
  vi.useFakeTimers()
  const counters = new CounterMap()
  const turns = new QueryTurns(counters)
  let answered = 0
  const query = async () => {
    await new Promise((resolve) => setTimeout(resolve, 100))
    answered += 1
    if (answered === 2) throw new Error('the disk failed')
    return { ok: true, value: null } as const
  }
  const answers = Array.from({ length: 65 }, () => turns.run(query).catch(() => 'failed'))
  expect(await answers.at(-1)).toMatchObject({ code: 'replica/busy' })
  await vi.advanceTimersByTimeAsync(10_000)
  expect(answered).toBe(21)
  await vi.runAllTimersAsync()
  expect([answered, await answers[1], counters.get('code-queries-delayed')]).toEqual([64, 'failed', 63])
})
