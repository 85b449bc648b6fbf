import { expect, it } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { openWriteAheadLog } from '../../src/ledger/index.ts'
import { encodeLogRecord } from '../../src/protocol/codec/wal.ts'
import type { ReplicaContext } from '../../src/replica/context.ts'
import { BatchStore } from '../../src/replica/execution/batch-store.ts'
import { EffectRunner, type EffectRunnerModules, WAL_BYTES_MAX } from '../../src/replica/ordering/effect-runner.ts'
import { SimDisk } from '../../src/sim/adapters/disk.ts'
import { SimProcess } from '../../src/sim/process.ts'
import { Scheduler } from '../../src/sim/scheduler.ts'

it('D2: a record that is logged just before the consensus core is replaced survives a power cut', async () => {
  const scheduler = new Scheduler()
  const disk = new SimDisk(new Random(1))
  const process = new SimProcess(
    scheduler,
    () => 0,
    (error) => expect.fail(String(error)),
  )
  const finish = async <T>(work: Promise<T>): Promise<T> => {
    scheduler.soon(() => undefined)
    await scheduler.runUntil(scheduler.nowMs + 1_000)
    return work
  }
  const open = () => finish(openWriteAheadLog({ path: 'wal', fileSystem: disk.mount(process), reserveBytes: 0 }))
  // The new core begins in the same turn of the event loop, before the runner has started a sync.
  const clock = { ...process.clock, soon: (_: () => void): void => undefined }
  const modules = {
    clock,
    wal: await open(),
    cores: {},
    host: { watchdog: { watch: (_, result) => result } },
    report: () => undefined,
  }
  const runner = new EffectRunner({ ...(modules as EffectRunnerModules), context: {} as ReplicaContext })
  const record = { kind: 'stop', regency: 2 } as const
  runner.run([{ kind: 'persist', record }])
  await finish(runner.reset())
  disk.losePower()
  const kept = [...(await open()).records()]
  expect(kept.map((bytes) => [...bytes])).toEqual([[...encodeLogRecord(record)]])
})

it.each([
  [WAL_BYTES_MAX - 1, 0],
  [WAL_BYTES_MAX, 1],
])('D5: a write-ahead log of %i bytes is compacted %i times after the first sync', async (start, expected) => {
  let [size, rewrites] = [start, 0]
  const failures: unknown[] = []
  const wal = {
    size: () => size,
    append() {
      size += 1
    },
    sync: async () => undefined,
    async rewrite() {
      size = 0
      rewrites += 1
    },
  }
  const modules = {
    wal,
    clock: { soon: queueMicrotask, monotonicMs: () => 0 },
    counters: { add: () => undefined },
    execution: { store: new BatchStore({} as ReplicaContext) },
    host: { disk: { isShort: false }, watchdog: { watch: (_, result) => result } },
    cores: { core: { liveBatches: () => new Set(), durableRecords: () => [] } },
    report: (event) => event.kind === 'decided' || failures.push(event),
  }
  const runner = new EffectRunner({ ...(modules as never), context: {} as ReplicaContext })
  runner.run([{ kind: 'persist', record: { kind: 'stop', regency: 2 } }])
  await new Promise(setImmediate)
  expect([rewrites, failures]).toEqual([expected, []])
})
