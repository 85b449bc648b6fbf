import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { keptForLogs, releaseServices } from '../../../src/apps/operations/log-holds.ts'
import { EtalonError } from '../../../src/base/errors.ts'
import { hasServiceTrouble, serviceSentences } from '../../../src/cli/status/service-text.ts'
import { defineLog } from '../../../src/contracts/index.ts'
import { LogRegistry, QUIET_RANGES_MAX } from '../../../src/node/services/registry/log-registry.ts'
import { SETTLE_POSITION_MS, ServiceSlot } from '../../../src/node/services/registry/service-slot.ts'
import { PATIENT, silent, until } from '../../support/in-process.ts'
import { sleepMachine } from '../../support/machine-sleep.ts'
import { invoices, Journal, PATIENTLY, ServiceNetwork } from '../../support/replicated.ts'

const saved = defineLog({ name: 'saved', checkpointEvery: 5 })
let network: ServiceNetwork
beforeEach(() => {
  network = new ServiceNetwork(1, PATIENT, { window: 2 })
})
afterEach(async () => {
  vi.restoreAllMocks()
  await network.close()
})

const logs = () => network.modules[0]?.logs ?? expect.fail()
const status = () => logs().status(network.get(0).replica)

/** Makes blocks with commands of another log. */
async function otherTraffic(blocks: number): Promise<void> {
  const { send, stop } = network.open(0, undefined, {}, invoices)
  for (let i = 0; i < blocks; i++) await send('other')
  await stop()
}

async function restart(): Promise<void> {
  await network.stop(0)
  await network.embed(0)
}

it('pruning stops at the first command that a stopped service has not applied, even after a restart', async () => {
  await network.embed(0)
  const first = network.open(0)
  const filler = network.open(0, undefined, {}, invoices)
  for (let i = 0; i < 5; i++) await filler.send('other')
  await first.send('needed')
  const needed = first.journal.last?.height
  for (let i = 0; i < 10; i++) await filler.send('other')
  sleepMachine(network.genesis.parameters.dedupWindowMs + 1_000)
  for (let i = 0; i < 10; i++) await filler.send('other')
  network.snapshots = { everyBlocks: 5, retainBlocks: 1 }
  await network.stop(0)
  await network.embed(0)
  // Only the service of `orders` remains in the way.
  const holds = logs().holds.bind(logs())
  vi.spyOn(logs(), 'holds').mockImplementation(() => holds().filter(({ log }) => log === 'orders'))
  await until(() => network.get(0).ledger.oldest() > 1, 'pruning')
  expect(network.get(0).ledger.oldest()).toBe(needed)
  const rebuilt = network.open(0)
  await rebuilt.sync(PATIENTLY)
  expect(rebuilt.journal.rows).toEqual(first.journal.rows)
})

it('pruning overrules a service once `pruneWaitMs` has passed, and counts that', async () => {
  await network.embed(0)
  await otherTraffic(10)
  sleepMachine(network.genesis.parameters.dedupWindowMs + 1_000)
  await otherTraffic(10)
  network.snapshots = { everyBlocks: 5, retainBlocks: 1, pruneWaitMs: 0 }
  await restart()
  await until(() => network.get(0).ledger.oldest() > 1, 'pruning')
  expect(network.get(0).counters.get('history.pruned-in-spite-of-log')).toBeGreaterThan(0)
})

it('a quiet log resumes after pruning, and reads none of the blocks since', async () => {
  await network.embed(0)
  const { send, stop, journal } = network.open(0)
  await send('a')
  await stop()
  await otherTraffic(10)
  await restart()
  const { ledger } = network.get(0)
  await ledger.prune(8)
  const whole = vi.spyOn(ledger, 'whole')
  const resumed = network.open(0, journal)
  expect(await resumed.send('b')).toBe('b')
  expect([journal.texts, journal.halts, whole.mock.calls]).toEqual([['a', 'b'], [], []])
  const wrong = network.open(0, undefined, { after: { height: 1, hash: '0'.repeat(64) } })
  await expect(wrong.sync(PATIENTLY)).rejects.toMatchObject({ code: 'block/left-behind' })
  await expect(network.open(0).sync(PATIENTLY)).rejects.toMatchObject({ code: 'block/pruned' })
})

it('blocks that the replica knows nothing about are not skipped', async () => {
  await network.embed(0)
  const { send, stop, journal } = network.open(0)
  await send('a')
  await stop()
  await otherTraffic(5)
  await network.get(0).ledger.saveLogNotes(Buffer.from('[]'))
  vi.spyOn(logs(), 'save').mockResolvedValue()
  await restart()
  await network.get(0).ledger.prune(4)
  await expect(network.open(0, journal).sync(PATIENTLY)).rejects.toMatchObject({ code: 'block/pruned' })
})

it('a position counts only once the database has had time to store it', async () => {
  await network.embed(0)
  const slot = new ServiceSlot(3)
  slot.position = 9
  for (const nowMs of [0, SETTLE_POSITION_MS]) slot.settle(nowMs)
  expect(slot.settled).toBe(3)
  slot.isVerified = true
  slot.settle(0)
  slot.position = 20
  slot.settle(SETTLE_POSITION_MS - 1)
  expect(slot.settled).toBe(3)
  slot.settle(SETTLE_POSITION_MS)
  expect([slot.settled, new ServiceSlot(20, undefined, slot).settled]).toEqual([9, 9])
})

it('the quiet range after a position outlasts longer ones', async () => {
  await network.embed(0)
  logs().register('orders', 1, () => ({ state: 'running', applied: 1 }))
  for (const quiet of [2, 4]) logs().noteQuiet('orders', quiet)
  for (let i = 1; i <= QUIET_RANGES_MAX; i++) for (const step of [0, 1]) logs().noteQuiet('orders', 10 * i + step)
  expect([1, 3].map((position) => logs().nextUnquiet('orders', position))).toEqual([3, 4])
})

it('`ledger prune` keeps what a service needs until it is released', async () => {
  await network.embed(0)
  await otherTraffic(6)
  await logs().save(true)
  const { ledger } = network.get(0)
  expect(keptForLogs(ledger, 1, [])).toEqual({ blocks: 6, holds: [{ log: 'invoices', needs: 1, reason: 'service' }] })
  expect(keptForLogs(ledger, 1, ['invoices']).blocks).toBe(1)
  expect(() => keptForLogs(ledger, 1, ['invoice'])).toThrow('no log invoice')
  await releaseServices(ledger, ['invoices'])
  expect(keptForLogs(ledger, 1, []).holds).toEqual([])
})

it('damaged notes hold every block, until a service starts or is released', async () => {
  await network.embed(0)
  await otherTraffic(6)
  vi.spyOn(logs(), 'save').mockResolvedValue()
  const { ledger, runtime } = network.get(0)
  const damaged = vi.spyOn(ledger, 'logNotes').mockImplementation(() => {
    throw new EtalonError('ledger/corrupt', 'the meta row "logs" fails its checksum.')
  })
  expect(() => keptForLogs(ledger, 1, [])).toThrow('services are damaged')
  let nowMs = 0
  const clock = { monotonicMs: () => nowMs, nowMs: () => 0 }
  const registry = new LogRegistry({ clock, ledger, logger: silent, runtime })
  const all = ['orders', 'invoices'].map((log) => ({ log, needs: 1, reason: 'service' }))
  expect(registry.holds()).toEqual(all)
  await registry.save(true)
  damaged.mockRestore()
  expect(keptForLogs(ledger, 1, []).holds).toEqual(all)

  registry.register('invoices', 5, () => ({ state: 'running', applied: 5 })).isVerified = true
  for (nowMs of [0, SETTLE_POSITION_MS]) await registry.save(true)
  await releaseServices(ledger, ['orders'])
  expect(keptForLogs(ledger, 1, []).holds).toEqual([{ log: 'invoices', needs: 6, reason: 'service' }])
})

it('a log with checkpoints holds the blocks above the older stable one, and reports a stall', async () => {
  network.contracts = [...network.contracts, saved]
  await network.embed(0)
  expect(logs().holds()).toEqual([{ log: 'saved', needs: 1, reason: 'checkpoint' }])
  const service = network.open(0, new Journal(), { save: () => Buffer.from('state'), load: () => undefined }, saved)
  while ((status().checkpoints?.[0]?.stable ?? 0) < 15) await service.send('a')
  await service.stop()
  await otherTraffic(12)
  await logs().save(true)
  const { ledger, runtime } = network.get(0)
  const stable = status().checkpoints?.[0]?.stable ?? 0
  const holds = keptForLogs(ledger, 1, ['invoices']).holds
  expect(holds).toEqual([{ log: 'saved', needs: stable - 4, reason: 'checkpoint' }])
  const isStalled = (afterMs: number) => {
    const clock = { monotonicMs: () => 0, nowMs: () => ledger.tip().header.timeMs + afterMs }
    return new LogRegistry({ clock, ledger, logger: silent, runtime }).status(network.get(0).replica).checkpoints?.[0]
      ?.stalled
  }
  expect([isStalled(0), isStalled(600_000)]).toEqual([false, true])
})

it("the status shows a halt and its lag, but not the program's message", async () => {
  await network.embed(0)
  expect(status()).toEqual({})
  const apply = () => {
    throw new Error('secret')
  }
  const { send, journal } = network.open(0, undefined, { apply })
  expect(status().services).toEqual([{ log: 'orders', state: 'running', applied: 0, lag: 0 }])
  await send('a').catch(() => undefined)
  expect(status().services).toMatchObject([{ state: 'halted', code: 'replica/halted', applied: 0, lag: 1 }])
  expect(JSON.stringify(status())).not.toContain('secret')
  const states = [{ organization: 'nmi', ...status() }]
  expect([hasServiceTrouble(states), serviceSentences(states)]).toEqual([true, [expect.stringContaining('has halted')]])
  await network.open(0, journal).sync(PATIENTLY)
  expect(status().services).toMatchObject([{ state: 'running', lag: 0 }])
})
