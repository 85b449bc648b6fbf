import { describe, expect, it } from 'vitest'
import { demandExpected } from '../../../src/apps/measuring/expected-result.ts'

const RESULT = {
  values: [
    { name: 'heat', value: '72.038', unit: 'kWh' },
    { name: 'phase', value: '-200', unit: 'deg' },
    { name: 'phase', value: '0.0000001', unit: 'deg' },
  ],
  checks: [{ rule: 'limit', demand: 'below 80', holds: true }],
  amounts: [{ name: 'charge', amount: '10.23', currency: 'EUR' }],
}
const compare = (document) => demandExpected('day.csv', RESULT, { source: 'table.json', document })
const heat = (fields: object) => ({ values: [{ name: 'heat', ...fields }] })

describe('an expected result', () => {
  it.each([
    [RESULT, 5],
    [heat({ value: '72.0380' }), 1],
    [heat({ value: 72.038 }), 1],
    [heat({ value: '72.04', tolerance: '0.002' }), 1],
    [{ ...heat({ value: '7.2e1' }), tolerance: 0.04 }, 1],
    [
      {
        values: [
          { name: 'phase', value: '-200.02', tolerance: '0.01%' },
          { name: 'phase', value: 1e-7 },
        ],
      },
      2,
    ],
  ])('given as %j matches the actual result', (document, compared) => {
    expect(compare(document)).toBe(compared)
  })

  it.each([
    [heat({ value: '72.04' }), 'heat has value "72.038" instead of "72.04"'],
    [heat({ value: '72.04', tolerance: '0.0019' }), 'instead of'],
    [{ ...heat({ value: '72.03', tolerance: '0.01%' }), tolerance: 1 }, 'instead of'],
    [{ ...heat({ unit: 'MWh' }), tolerance: 1 }, 'heat has unit "kWh"'],
    [heat({ vaule: '72.038' }), 'heat has no vaule'],
    [{ checks: [{ rule: 'limit', holds: false }] }, 'limit has holds true'],
    [{ amounts: [{ name: 'heat', amount: '72.038' }] }, 'heat is missing'],
    [{ values: Array(8).fill({ name: 'x', value: 1 }) }, 'x is missing; and 3 more'],
  ])('given as %j is reported as differing from the actual result', (document, message) => {
    const error = { code: 'measure/vector-differs', message: expect.stringContaining(message) }
    expect(() => compare(document)).toThrow(expect.objectContaining(error))
  })

  it.each([
    {},
    { values: [] },
    { values: [null] },
    { heat: '72.038' },
    { values: { heat: '72.038' } },
    heat({ tolerance: 1 }),
    heat({ value: '72,038' }),
    heat({ value: '72.038', tolerance: '-1' }),
  ])('is rejected as malformed: %j', (document) => {
    expect(() => compare(document)).toThrow(expect.objectContaining({ code: 'cli/bad-arguments' }))
  })
})
