import { Registry } from 'prom-client'
import { expect, it } from 'vitest'
import { DAY_MS } from '../../src/base/units.ts'
import { scrubLines } from '../../src/cli/status/scrub-text.ts'
import { scrubGauges } from '../../src/node/api/scrub-metrics.ts'
import { CounterMap } from '../../src/node/monitoring/counters.ts'
import { Scrub } from '../../src/replica/sync/history/scrub.ts'
import { silent } from '../support/in-process.ts'

const RUN_MS = 200_000

/** Runs a scrub in virtual time, in a pass of a given age. */
async function scrubbing({ days, stepMs = 2, damage = [], failedSaves = [], error }) {
  const seen = { workMs: 0, modes: new Set(), events: [], counters: new CounterMap() }
  let ms = 0
  const clock = { nowMs: () => days * DAY_MS + ms, monotonicMs: () => ms, soon: (callback) => callback() }
  const ledger = {
    scrubTimes: () => ({ startedMs: 0, completedMs: 0 }),
    takeDamage: async () => damage.splice(0),
    async scrub(rows, { isQuick }) {
      if (error !== undefined) throw error
      ms += stepMs
      seen.workMs += stepMs
      seen.modes.add(isQuick ? 'quick' : 'thorough')
      return { rows, wrapped: false, damage: [], repaired: 0, failedSaves: failedSaves.shift() }
    },
  }
  const scrub = new Scrub(
    {
      clock,
      counters: seen.counters,
      ledger,
      logger: silent,
      report: (event) => seen.events.push(event.error?.code ?? event.kind),
    },
    {},
  )
  for (; ms < RUN_MS; ms += 500) {
    scrub.tick()
    await scrub.stop()
  }
  return { ...seen, share: seen.workMs / ms, status: scrub.status() }
}

it.each([
  [0, 2, 0.002, 'thorough'],
  [3, 2, 0.05, 'thorough'],
  [3, 50, 0.05, 'thorough'],
  [40, 2, 0.05, 'quick'],
])(
  'a scrub pass that began %i days ago and takes %i ms per step uses %f of a CPU core in %s mode',
  async (days, stepMs, expected, mode) => {
    const { share, modes } = await scrubbing({ days, stepMs })
    expect(share).toBeCloseTo(expected, 3)
    expect([...modes]).toEqual([mode])
  },
)

it('the scrub speeds up after finding damage, reports a damaged database table, and halts the replica only for damaged state', async () => {
  const { share, events } = await scrubbing({
    days: 0,
    damage: [{ height: 3 }, { table: '000005.ldb' }, { detail: 'state' }],
  })
  expect(share).toBeCloseTo(0.05, 3)
  expect(events).toEqual(['table-damaged', 'ledger/state-damaged'])
})

it('the scrub retries every minute while too many files are open', async () => {
  const { events, counters } = await scrubbing({ days: 0, error: new Error('IO error: x: Too many open files') })
  expect([events, counters.get('scrub.postponed')]).toEqual([[], 4])
})

it('the scrub counts failures to save its progress, and neither halts the replica nor slows down', async () => {
  const { events, counters, share } = await scrubbing({ days: 3, failedSaves: [2, 0, 1] })
  expect([events, counters.get('scrub.unsaved')]).toEqual([[], 3])
  expect(share).toBeCloseTo(0.05, 3)
})

it('the status and the metrics show the age of the last scrub pass and the damaged blocks', async () => {
  const stateAfter = async (days, history) => ({
    replica: 0,
    organization: 'nmi',
    history,
    scrub: (await scrubbing({ days })).status,
  })
  expect(scrubLines([await stateAfter(29), { scrub: { rows: 1 } }])).toEqual([
    'scrub age: 29 days since its last complete pass',
  ])
  const state = await stateAfter(30, { damaged: [{ from: 4, to: 6 }] })
  expect(scrubLines([state]).slice(1)).toEqual([
    'warning: replica 0 of nmi has not completed a scrub for 30 days',
    'warning: replica 0 of nmi has damaged blocks 4 to 6; if no peer repairs them, run `etalon ledger import`',
  ])
  const registry = new Registry()
  scrubGauges(registry, { replica: { status: () => state } })
  expect(await registry.metrics()).toMatch(/^etalon_scrub_age_seconds 2592\d{3}\b.*^etalon_scrub_damaged_blocks 3$/ms)
})
