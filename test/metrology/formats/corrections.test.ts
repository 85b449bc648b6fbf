import { expect, it } from 'vitest'
import { verifyEvidence } from '../../../src/entries/verify.ts'
import { readAnyRecord } from '../../../src/metrology/rules/pki/any-record.ts'
import { key, START_MS, StationChain, stationRecord } from '../../contracts/pki-station.ts'

/** The key is endorsed by then. */
const TIME_MS = START_MS + 60_000
const recordAt = (TM: string): string => stationRecord('T1', [{ at: 0, value: 1, more: { TM } }])

it.each([
  ['2026-03-01T01:31:00,000+01:30 S', TIME_MS],
  ['2026-02-28T19:01:00,000-05:00 S', TIME_MS],
  ['2026-03-01T00:01:00,000+00:00 S', TIME_MS],
  ['2026-03-01T00:01:00Z S', TIME_MS],
  ['2026-03-01T01:01:00.5+01 S', TIME_MS + 500],
  ['2026-03-01T00:01:00.123999+0000 S', TIME_MS + 123],
  ['2026-03-01T00:01:00,000 S', null],
  ['2026-03-01T00:01:00,000+15:00 S', null],
])(
  'the non-standard OCMF time %s is parsed only by offline verification and pki 2.2.0, and only if its UTC offset is valid',
  async (TM, timeMs) => {
    const message = recordAt(TM)
    expect(await verifyEvidence(message, { publicKey: key.key })).toMatchObject({
      records: [{ cryptographic: { verdict: 'good' }, quality: { timeMs } }],
    })
    expect(readAnyRecord('p256', { instrument: '', format: 'ocmf', message })).toMatchObject({ timeMs: undefined })
    for (const version of ['2.0.0', '2.1.0', '2.2.0']) {
      const chain = new StationChain(version)
      const args = { instrument: 'station', format: 'ocmf', message }
      const isRead = version === '2.2.0' && timeMs !== null
      expect(await chain.ask('pki.verify', args)).toMatchObject({
        value: { quality: { time: isRead ? 'signed' : 'not-stated' } },
      })
      const findings = chain.findings('T1', [{ at: 0, value: 1, more: { TM } }])
      expect(findings.includes('time-not-signed')).toBe(!isRead)
    }
  },
)
