import { afterEach, describe, expect, it, vi } from 'vitest'
import { QueryScheduler } from '../../../src/node/api/query-scheduler.ts'
import { CounterMap } from '../../../src/node/monitoring/counters.ts'

afterEach(() => vi.useRealTimers())

it('the query scheduler limits queries of deployed contracts to a fifth of the elapsed time, and refuses those that overflow the queue', async () => {
  vi.useFakeTimers()
  const counters = new CounterMap()
  const scheduler = new QueryScheduler(counters)
  let answered = 0
  const query = async () => {
    await new Promise((resolve) => setTimeout(resolve, 100))
    answered += 1
    if (answered === 2) throw new Error('the disk failed')
    return { ok: true, value: null } as const
  }
  const answers = Array.from({ length: 65 }, () => scheduler.run(query, 'report').catch(() => 'failed'))
  expect(await answers.at(-1)).toMatchObject({ code: 'replica/busy' })
  await vi.advanceTimersByTimeAsync(10_000)
  expect(answered).toBe(21)
  await vi.runAllTimersAsync()
  expect([answered, await answers[1], counters.get('code-queries-delayed')]).toEqual([64, 'failed', 63])
})

describe("when one contract's queries are heavy, the scheduler", () => {
  /** `ran` lists the contracts in the order in which their queries started. */
  function setUp() {
    vi.useFakeTimers()
    const scheduler = new QueryScheduler(new CounterMap())
    const ran: string[] = []
    const ask = (contract: string, takesMs: number, count = 1) =>
      Array.from({ length: count }, () =>
        scheduler.run(async () => {
          ran.push(contract)
          await new Promise((resolve) => setTimeout(resolve, takesMs))
          return { ok: true, value: null }
        }, contract),
      )
    return { scheduler, ran, ask }
  }

  it("refuses only that contract's queries, and runs another contract's query next", async () => {
    const { ran, ask } = setUp()
    const heavy = ask('heavy', 100, 65)
    expect(await heavy.at(-1)).toMatchObject({ code: 'replica/busy', detail: expect.stringContaining('heavy') })
    await vi.advanceTimersByTimeAsync(150)
    const [light] = ask('light', 1)
    await vi.runAllTimersAsync()
    expect([await light, ran.indexOf('light')]).toEqual([{ ok: true, value: null }, 1])
  })

  it('shares the time equally, so many light queries run for each heavy one', async () => {
    const { ran, ask } = setUp()
    ask('heavy', 100, 10)
    ask('light', 5, 60)
    await vi.runAllTimersAsync()
    expect(ran.slice(0, ran.lastIndexOf('light')).filter((it) => it === 'heavy')).toHaveLength(3)
  })

  it('shares the time equally even if the heavy queries arrive one at a time', async () => {
    const { ran, ask } = setUp()
    ask('light', 5, 60)
    void (async () => {
      for (let i = 0; i < 10; i++) await Promise.all(ask('heavy', 100))
    })()
    await vi.runAllTimersAsync()
    expect(ran.slice(0, ran.lastIndexOf('light')).filter((it) => it === 'heavy')).toHaveLength(3)
  })

  it('does not let another contract monopolize the time just because it was idle before', async () => {
    const { ran, ask } = setUp()
    ask('heavy', 100, 20)
    await vi.advanceTimersByTimeAsync(5_000)
    ask('newcomer', 100, 10)
    await vi.runAllTimersAsync()
    expect(ran.join()).not.toContain('newcomer,newcomer,newcomer')
  })

  it('refuses the waiting queries when the node stops', async () => {
    const { scheduler, ran, ask } = setUp()
    const answers = ask('heavy', 100, 3)
    await vi.advanceTimersByTimeAsync(150)
    scheduler.close()
    answers.push(...ask('light', 1))
    await vi.runAllTimersAsync()
    const codes = (await Promise.all(answers)).map((it) => (it.ok ? 'ok' : it.code))
    expect([codes, ran]).toEqual([['ok', 'replica/stopping', 'replica/stopping', 'replica/stopping'], ['heavy']])
  })
})
