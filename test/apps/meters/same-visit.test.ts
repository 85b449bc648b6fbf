import { expect, it } from 'vitest'
import { type Comparison, clashOf, settledBy, type Visit } from '../../../src/apps/meters/lists/same-visit.ts'
import { DAY_MS } from '../../../src/base/units.ts'
import type { InstrumentRecord } from '../../../src/metrology/rules/pki/key-status.ts'
import type { LicenceRecord } from '../../../src/metrology/rules/pki/licences.ts'

const sinceMs = Date.UTC(2026, 4, 4)
const DAY = { sinceMs, latestMs: sinceMs + DAY_MS - 1 }
const FAIL = { ...DAY, passed: false }
const LIST: Comparison = { organization: 'o', isList: true, columns: ['dueMs', 'certificate', 'seals', 'reason'] }
const WITHDRAWAL = { event: 'withdrawn', withdraws: 0 }
const SKIPPED = { skipped: 'entry 0 of a was withdrawn' }
const CONFLICT = { code: 'list/conflict' }
const rejection = (details: object = {}) => ({ event: 'rejected', ...DAY, ...details })

function settled(entries: readonly object[], visit: Visit, comparison = LIST) {
  const history = entries.map((it) => ({ by: 'o', sinceMs: 0, reason: '', ...it }))
  return settledBy({ instrument: 'a', history } as unknown as InstrumentRecord, visit, comparison)
}

it.each([
  [{ dueMs: sinceMs + 9 * DAY_MS }, { dueMs: sinceMs + 30 * DAY_MS }],
  [{ certificate: 'C-1' }, { certificate: 'C-2' }],
  [{ seals: ['S-1'] }, { seals: ['S-1', 'S-2'] }],
  [{ reason: 'worn' }, { reason: 'bent' }],
])('%o differs from %o, and from nothing', (one, other) => {
  for (const [stored, row] of [
    [one, other],
    [one, {}],
    [{}, one],
  ]) {
    expect(settled([rejection(stored)], { ...FAIL, ...row })).toMatchObject(CONFLICT)
    expect(settled([rejection(stored), WITHDRAWAL], { ...FAIL, ...row })).toBeUndefined()
    expect(clashOf({ ...FAIL, ...stored }, { ...FAIL, ...row })).toBeDefined()
  }
  expect(settled([rejection(one)], { ...FAIL, ...one })).toBe('already')
  expect(settled([rejection(one)], FAIL, { ...LIST, columns: [] })).toBe('already')
  expect(settled([rejection(one), WITHDRAWAL, rejection(other)], { ...FAIL, ...one })).toEqual(SKIPPED)
  expect(settled([rejection(one), WITHDRAWAL], { ...FAIL, ...one }, { ...LIST, isList: false })).toBeUndefined()
})

it('a row is compared only with the details that a long history still holds', () => {
  const later = Array.from({ length: 130 }, () => ({ event: 'amended', reason: 'x'.repeat(400) }))
  const row = { ...FAIL, certificate: 'C-1', seals: ['S-1'] }
  expect(settled([rejection(), ...later], row)).toBe('already')
  expect(settled([rejection(), ...later], { ...row, dueMs: sinceMs + 9 * DAY_MS })).toMatchObject(CONFLICT)
  expect(settled([rejection(), ...later, WITHDRAWAL], row)).toMatchObject({
    reason: expect.stringContaining('have been dropped'),
  })
  expect(settled([rejection(), ...later.map(() => ({ event: 'amended' }))], row)).toMatchObject(CONFLICT)
})

it('a pass from before pki 2.5.0 is of any kind that renews', () => {
  const pass = { event: 'passed', ...DAY }
  expect(settled([pass], { ...DAY, passed: true, kind: 'periodic' })).toBe('already')
  expect(settled([pass, WITHDRAWAL], { ...DAY, passed: true, kind: 'periodic' })).toEqual(SKIPPED)
  expect(settled([pass], { ...DAY, passed: true, kind: 'spot-check' })).toMatchObject(CONFLICT)
  expect(settled([{ ...pass, kind: 'initial' }], { ...DAY, passed: true, kind: 'periodic' })).toMatchObject(CONFLICT)
})

it("a repair's deadline is compared as it was stated, by the row or by the licence", () => {
  const licence = { terms: [{ verifyWithinMs: 30 * DAY_MS }] } as unknown as LicenceRecord
  const repair = (days: number) => ({ event: 'repaired', ...DAY, dueMs: sinceMs, statedDueMs: sinceMs + days * DAY_MS })
  expect(settled([repair(31), WITHDRAWAL], DAY, { ...LIST, licence })).toEqual(SKIPPED)
  expect(settled([repair(10), WITHDRAWAL], DAY, { ...LIST, licence })).toBeUndefined()
  expect(settled([repair(10)], { ...DAY, dueMs: sinceMs + 10 * DAY_MS }, { ...LIST, licence })).toBe('already')
})
