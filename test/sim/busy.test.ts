import { describe, expect, it } from 'vitest'
import type { Runtime } from '../../src/contracts/index.ts'
import { busyRuntime } from '../../src/sim/adapters/busy-runtime.ts'
import type { Fault } from '../../src/sim/faults/fault.ts'
import { History } from '../../src/sim/history.ts'
import { GOOD_LINK } from '../../src/sim/network.ts'
import { SimProcess } from '../../src/sim/process.ts'
import { Scheduler } from '../../src/sim/scheduler.ts'

const newProcess = (scheduler: Scheduler) =>
  new SimProcess(
    scheduler,
    () => 0,
    () => undefined,
  )

describe('a busy process', () => {
  it('advances its own clocks immediately, and runs callbacks in order once simulated time catches up', async () => {
    const scheduler = new Scheduler()
    const process = newProcess(scheduler)
    const seen: string[] = []
    const say = (text: string) => () => seen.push(`${text} at ${scheduler.nowMs}`)
    process.run(() => {
      expect([process.spend(4), process.spend(6)]).toEqual([4, 10])
      expect(process.clock.monotonicMs()).toBe(10)
      process.soon(say('soon'))
      process.after(5, say('timer'))
    })
    scheduler.after(3, () => process.run(say('message')))
    scheduler.after(10, () => process.run(say('later message')))
    await scheduler.runUntil(100)
    expect(seen).toEqual(['soon at 10', 'message at 10', 'later message at 10', 'timer at 15'])
  })
})

describe('N4: execution that takes CPU time', () => {
  it('yields to the event loop between transactions, and between blocks from a peer', async () => {
    const absent: Fault = { kind: 'kill', at: 2_000, until: 18_000, targets: [2], parameters: {} }
    const rounds = [{ lastsMs: 20_000, restMs: 1_000, faults: [absent] }]
    const history = new History(5, { n: 4, link: GOOD_LINK, transactionMs: 4, rounds })
    const { violations, counts } = await history.run(60_000)
    expect(violations).toEqual([])
    expect(counts.get('blocks-from-peers')).toBeGreaterThan(1)
  })

  it('is reported by the simulator if it blocks the event loop', () => {
    const runtime = {
      *execution() {
        for (let i = 0; i < 3; i++) yield
      },
    } as unknown as Runtime
    const blocked: number[] = []
    const busy = busyRuntime(runtime, newProcess(new Scheduler()), 4, (forMs) => blocked.push(forMs))
    const steps = busy.execution({ height: 1, timeMs: 1 }, [], { get: () => undefined })
    while (steps.next().done !== true);
    expect(blocked).toEqual([12])
  })
})
