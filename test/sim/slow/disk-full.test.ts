import { expect, it } from 'vitest'
import { Random } from '../../../src/base/random.ts'
import { decodeLog } from '../../../src/ledger/wal/log-format.ts'
import { decodeLogRecord } from '../../../src/protocol/codec/wal.ts'
import type { Fault } from '../../../src/sim/faults/fault.ts'
import { History } from '../../../src/sim/history.ts'
import { GOOD_LINK } from '../../../src/sim/network.ts'
import { EPOCH_MS } from '../../../src/sim/process.ts'
import { TransactionMaker } from '../../../src/sim/transactions.ts'
import { World } from '../../../src/sim/world.ts'

/** Disks that become full during operation (consensus.md, rule D5). */

const ENDS_MS = 60_000

const fullFrom = (at: number): Fault => ({
  kind: 'disk-full',
  at,
  until: at + 2_500,
  targets: [0, 1, 2, 3],
  parameters: { roomBytes: 500 },
})

it('replicas on full disks refuse clients or halt, and are running and voting again once there is space', async () => {
  const faults = [2_100, 7_300, 12_500, 17_700, 22_900].map(fullFrom)
  const round = { lastsMs: 28_000, restMs: 2_000, faults }
  const history = new History(7, { n: 4, link: GOOD_LINK, disksFill: true, rounds: [round, round, round] })
  const { world } = history
  const { violations } = await history.run(ENDS_MS)
  expect(violations).toEqual([])
  expect(world.counts.get('refused.replica/disk-full')).toBeGreaterThan(0)
  expect(world.counts.get('halts.disk-full')).toBeGreaterThan(0)
  for (const { running } of world.machines) {
    expect(running?.replica.status()).toMatchObject({ health: 'running' })
    expect(running?.replica.status().silent).toBeUndefined()
  }
})

/** Stops all replicas in an orderly way at 6 s. @param at time in ms at which their disks become full */
function stoppedAfterFull(at: number): History {
  const full: Fault = { kind: 'disk-full', at, until: 9_000, targets: [0, 1, 2, 3], parameters: { roomBytes: 0 } }
  const restart: Fault = { kind: 'restart', at: 6_000, until: 8_000, targets: [0, 1, 2, 3], parameters: {} }
  const round = { lastsMs: 10_000, restMs: 2_000, faults: [full, restart] }
  return new History(7, { n: 4, link: GOOD_LINK, disksFill: true, rounds: [round] })
}

it('replicas that shut down gracefully on full disks still write the clean-shutdown record, using reserved space', async () => {
  const history = stoppedAfterFull(3_000)
  const { machines, scheduler } = history.world
  const last: (string | undefined)[] = []
  scheduler.after(7_500, () => {
    for (const { disk } of machines) {
      const { records } = decodeLog('wal', disk.copy().get('wal')?.bytes ?? new Uint8Array())
      last.push(decodeLogRecord(records.at(-1) ?? new Uint8Array())?.kind)
    }
  })
  expect((await history.run(ENDS_MS / 2)).violations).toEqual([])
  expect(last).toEqual(['mark', 'mark', 'mark', 'mark'])
})

it('no violation occurs if the disks become full just before all replicas, including the leader, shut down gracefully', async () => {
  expect((await stoppedAfterFull(5_999).run(ENDS_MS / 2)).violations).toEqual([])
})

it('a replica that halts on a full disk responds with `replica/halted` to a transaction that may still execute', async () => {
  const random = new Random(1)
  const world = new World({ n: 4, random, link: GOOD_LINK, disksFill: true })
  const maker = new TransactionMaker(world.crypto, world.genesis, random)
  const args = { category: 'sim', subject: 'subject', payload: '' }
  const call = { organization: 1, who: 'client', contract: 'logbook', method: 'append', args } as const
  const codes: string[] = []
  const submit = async () => {
    const { id, bytes } = maker.encode(call, EPOCH_MS + 30_000)
    world.submit(world.machine(1), bytes, {}, (outcome) => codes.push('code' in outcome ? outcome.code : outcome.kind))
    await world.scheduler.runUntil(world.scheduler.nowMs + 500)
    return id
  }
  for (const machine of world.machines) world.start(machine)
  // Without any event, time would pass before the replicas have begun to start.
  world.scheduler.soon(() => undefined)
  await world.scheduler.runUntil(5_100)
  world.machine(1).disk.health.roomBytes = 0
  const ids = [await submit(), await submit()]
  await world.scheduler.runUntil(10_000)
  expect(ids.map((id) => world.machine(0).running?.ledger.locate(id) !== undefined)).toEqual([true, false])
  expect(codes).toEqual(['replica/halted', 'replica/disk-full'])
})
