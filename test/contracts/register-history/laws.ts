import { expect } from 'vitest'
import { DERIVED_EVENTS_MAX } from '../../../src/contracts/pki/register/condition.ts'
import { type InstrumentRecord, statusAt } from '../../../src/metrology/rules/pki/key-status.ts'
import { isVerificationOver } from '../../../src/metrology/rules/pki/legal-life.ts'
import { legalStatusAt, standingsOf } from '../../../src/metrology/rules/pki/legal-status.ts'
import { day, type RegisterChain } from '../pki-register-chain.ts'
import { isSpotCheck, type Life, noonsOf, standingAt } from './model.ts'

/** Compares every reader of an instrument's history with the model. */

const KEY_STATUS = { removed: 'retired', suspended: 'suspended', rejected: 'seal-broken' }

/** Returns the status of the key in use, as every release computes it. */
function keyStatusAt(record: InstrumentRecord, timeMs: number, height?: number): string {
  const statuses = record.keys.map(({ number }) => statusAt(record, number, timeMs, height))
  return statuses.findLast((it) => it !== 'unknown') ?? 'unknown'
}

/** Checks the statuses that the record gives, as known at a height. */
export function checkRecord(record: InstrumentRecord, life: Life, nowMs: number, height?: number): void {
  const times = [...noonsOf(life.visits), nowMs]
  const standings = standingsOf(record, height)
  const expected = times.map((it) => standingAt(life, it))
  const found = times.map(standings).map(({ status, condition, untilMs }) => ({ status, condition, untilMs }))
  expect(found, `the statuses of ${record.instrument}`).toEqual(expected)
  if (record.keys.length === 0) return
  expect(
    times.map((it) => keyStatusAt(record, it, height)),
    'the statuses of its keys',
  ).toEqual(expected.map(({ status }) => KEY_STATUS[status] ?? 'active'))
  const history = record.history.filter((it) => it.height <= (height ?? it.height))
  const isInUse = (_: unknown, i: number) => expected[i]?.condition !== 'rejected'
  expect(
    times.filter(isInUse).map((it) => isVerificationOver({ history }, it)),
    'the findings of its readings',
  ).toEqual(expected.filter(isInUse).map(({ condition }) => condition === 'expired'))
}

/** Checks the newest `pki/status-judged`, which SQL reads, and the derived events, of which the last one applies. */
export function checkEvents(chain: RegisterChain, instrument: string, life: Life): void {
  const events = chain.events.filter(({ data }) => data.instrument === instrument)
  const changes = events.findLast(({ name }) => name === 'pki/status-judged')?.data.changes ?? []
  const times = [...noonsOf(life.visits), chain.timeMs]
  expect(
    times.map((it) => changes.findLast(({ fromMs }) => fromMs <= it)?.status ?? 'unknown'),
    'the announced statuses',
  ).toEqual(times.map((it) => standingAt(life, it).status))
  if (chain.stored(instrument).keys.length === 0) return
  const calls = Map.groupBy(
    events.filter(({ data }) => data.derived),
    ({ height }) => height,
  )
  // A call that reaches its limit of events leaves out the earliest.
  const followed = calls.values().every(({ length }) => length < DERIVED_EVENTS_MAX) ? times : [chain.timeMs]
  const seals = events.filter(({ name }) => name.startsWith('pki/seal-'))
  expect(
    followed.map((it) => seals.findLast(({ data }) => data.sinceMs <= it)?.name === 'pki/seal-broken'),
    'the derived events',
  ).toEqual(followed.map((it) => standingAt(life, it).condition === 'rejected'))
}

/** Checks the queries `register` and `report` for a period that begins and ends on days with visits. */
export async function checkQueries(chain: RegisterChain, instrument: string, life: Life): Promise<void> {
  const days = life.visits.map((it) => it.day)
  const [first, last] = [days.at(0) ?? 0, days.at(-1) ?? 0].sort((a, b) => a - b)
  const [fromMs, toMs] = [day(first), day(last + 1)]
  const { status } = standingAt(life, toMs - 1)
  const listed = await chain.ask('pki.register', { search: instrument, timeMs: toMs - 1 })
  expect(listed.value.instruments).toMatchObject([{ status }])
  const { inspections, statuses } = (await chain.ask('pki.report', { search: instrument, fromMs, toMs })).value
  const counted = life.visits.filter((it) => it.result !== 'repaired' && it.day >= first && it.day <= last)
  expect(
    inspections.flatMap(({ kind, passed, count }) => Array(count).fill(`${kind} ${passed}`)).sort(),
    'the report',
  ).toEqual(counted.map((it) => `${it.kind ?? null} ${it.result === 'passed'}`).sort())
  if (days.length > 0) expect(statuses).toMatchObject([{ status, count: 1 }])
}

/** Returns what a history has exercised, so that a test can show that its draws are not too narrow. */
export function coverageOf(record: InstrumentRecord, life: Life): string[] {
  return [
    ...noonsOf(life.visits).map((it) => legalStatusAt(record, it).status),
    ...(life.visits.some(isSpotCheck) ? ['a spot check'] : []),
    ...record.history.flatMap((it, i, all) => [
      ...(it.statedDueMs && it.statedDueMs !== it.dueMs ? ['a repair that revives nothing'] : []),
      ...('statedUntilMs' in it && it.statedUntilMs !== (it.untilMs ?? null) ? ['a shortened pass'] : []),
      ...(all[it.withdraws]?.reported ? ['a withdrawn report'] : []),
      ...(it.height < all[i - 1]?.height ? ['a moved entry'] : []),
    ]),
  ]
}
