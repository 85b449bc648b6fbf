import { expect, it } from 'vitest'
import { parseTime, refusalText, timeText } from '../../src/base/time-text.ts'

it.each([
  [0, '1970-01-01T00:00:00.000Z'],
  [8_640_000_000_000_000, '+275760-09-13T00:00:00.000Z'],
  [8_640_000_000_000_001, '8640000000000001 ms after 1970'],
  [Number.MAX_SAFE_INTEGER, '9007199254740991 ms after 1970'],
])('a time of %i ms is formatted as %s', (timeMs, text) => {
  expect(timeText(timeMs)).toBe(text)
})

it.each([
  ['2026-03-01T12:00:00Z', 1_772_366_400_000],
  ['2026-03-01T13:00+01:00', 1_772_366_400_000],
  ['2024-02-29T23:59:59.999Z', 1_709_251_199_999],
  ['2026-03-01T12:00:00.1000Z', 1_772_366_400_100],
])('parseTime parses %s', (text, timeMs) => {
  expect(parseTime(text)).toBe(timeMs)
})

it.each(['2026-02-30T00:00:00Z', '2026-02-29T12:00:00+01:00', '2026-04-31T00:00:00Z', '2026-13-01T00:00:00Z'])(
  'parseTime rejects %s, which is not a valid date',
  (text) => {
    expect(parseTime(text)).toBeUndefined()
  },
)

it.each(['2026-03-01T12:00:00.0009Z', '2026-03-01T12:00:00', '2026-03-01', '1772366400000', 'now'])(
  'parseTime rejects %s, which is not an ISO time with a zone and at most millisecond precision',
  (text) => {
    expect(parseTime(text)).toBeUndefined()
  },
)

it.each([
  [
    'key 1 of meter-77 had the status suspended at 1797987717888',
    'key 1 of meter-77 had the status suspended at 2026-12-23T',
  ],
  ['the block time is 1797987717888', 'the block time is 2026-12-23T'],
  ['the deadline was 600000 ms after 1797987717888', 'the deadline was 600000 ms after 2026-12-23T'],
  [
    'the block time 1797987717888, got block 7 of 1797987717888',
    'the block time 2026-12-23T…, got block 7 of 2026-12-23T',
  ],
])('refusalText formats the timestamps in %j as dates', (detail, text) => {
  expect(refusalText(detail).replaceAll(/(?<=-23T)[\d:.]+Z/g, '…')).toBe(`${text}…`)
})

it.each(['key 1 of 1797987717888 is unknown', 'the last counter of key 1 is 1797987717888', 'at 17979877178880'])(
  'refusalText leaves numbers that are not timestamps unchanged: %j',
  (detail) => {
    expect(refusalText(detail)).toBe(detail)
  },
)
