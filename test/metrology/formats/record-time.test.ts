import { describe, expect, it } from 'vitest'
import { parseIsoTime, parseShortTime } from '../../../src/metrology/formats/frozen/record-time.ts'

describe('record times', () => {
  it.each([
    ['2026-03-01T10:00:00+01:00', 3_600_000],
    ['2026-03-01T10:00:00.250-03:30', -12_600_000],
    ['2026-03-01T10:00:00Z', 0],
  ])('are read with their zone offset: %s', (text, offsetMs) => {
    expect(parseIsoTime(text)).toEqual({ timeMs: Date.parse(text), offsetMs })
  })

  it('can be parsed from the short form YYMMDDhhmmss', () => {
    expect(parseShortTime('260301100005')).toEqual({ timeMs: Date.UTC(2026, 2, 1, 10, 0, 5) })
  })

  it.each(['', '2026-03-01T10:00:00', '2026-02-30T10:00:00Z', '2026-03-01 10:00:00Z'])(
    'are rejected if invalid: %s',
    (text) => {
      expect(parseIsoTime(text)).toEqual({ problem: expect.stringContaining('is not a time') })
      expect(parseShortTime(text)).toEqual({ problem: expect.stringContaining('is not a time') })
    },
  )
})
