import { expect, it } from 'vitest'
import { readAnyRecord } from '../../src/domain/pki/any-record.js'
import { verifyEvidence } from '../../src/verify/index.js'
import { key, START_MS, stationRecord } from '../contracts/pki-station.js'

const recordAt = (TM: string): string => stationRecord('T1', [{ at: 0, value: 1, more: { TM } }])

it.each([
  ['2026-03-01T01:30:00,000+01:30 S', START_MS],
  ['2026-02-28T19:00:00,000-05:00 S', START_MS],
  ['2026-03-01T00:00:00,000+15:00 S', null],
])('reads the time %s offline, while the released contracts still do not', async (TM, timeMs) => {
  const message = recordAt(TM)
  expect(await verifyEvidence(message, { publicKey: key.key })).toMatchObject({
    records: [{ cryptographic: { verdict: 'good' }, quality: { timeMs } }],
  })
  expect(readAnyRecord('p256', { instrument: '', format: 'ocmf', message })).toMatchObject({ timeMs: undefined })
})
