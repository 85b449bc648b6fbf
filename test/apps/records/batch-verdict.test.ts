import { describe, expect, it } from 'vitest'
import { nobleSuite } from '../../../src/base/crypto/index.ts'
import { readAnyRecord } from '../../../src/metrology/rules/pki/any-record.ts'
import { judgeInAllZones } from '../../../src/metrology/rules/pki/batch-verdict.ts'
import { assess } from '../../../src/metrology/rules/pki/findings/findings.ts'
import type { HistoryEntry, InstrumentRecord, PkiEvent } from '../../../src/metrology/rules/pki/key-status.ts'
import { judgeRecord } from '../../../src/metrology/rules/pki/record-verdict.ts'
import { testKey } from '../../contracts/pki-support.ts'
import { mennekesXml } from '../../support/meter-records.ts'

const key = testKey('secp192r1', 931)
/** The station signs 10:30 local time as the end of the charging process, and states +01:00. */
const record = mennekesXml(key)
const utc = (text: string) => Date.parse(`2026-${text}:00Z`)
const anchoredMs = utc('05-01T00:00')

/** An instrument whose key is active since January, with further events. */
function instrumentWith(events: readonly (readonly [PkiEvent, string])[] = []): InstrumentRecord {
  const all = [['proposed', '01-01T00:00'], ['activated', '01-01T00:00'], ...events] as const
  const history = all.map(
    ([event, since], index): HistoryEntry => ({
      ...{ event, key: 1, by: 'nmi', reason: '' },
      ...{ height: index + 1, timeMs: utc(since), sinceMs: utc(since) },
    }),
  )
  const terms = { usages: ['measure'], validUntilMs: null, replaces: null, possession: 'record' } as const
  return {
    ...{ instrument: 'charger', type: 'charger', approval: null, serial: null, organization: 'maker' },
    ...{ operator: 'utility', seals: [], history },
    keys: [{ number: 1, algorithm: 'ecdsa', curve: key.curve, key: key.key, ...terms }],
  }
}

function judge(instrument: InstrumentRecord, message: string, atMs = anchoredMs) {
  const input = { instrument: 'charger', format: 'mennekes', message } as const
  const judged = judgeRecord(nobleSuite, instrument, input, { number: 1, anchoredMs: atMs }, readAnyRecord)
  if ('problem' in judged) throw new Error(judged.problem)
  const context = { curve: key.curve, serial: null, last: undefined, latestMs: undefined }
  const { findings } = assess(judged.signed, context)
  return { cryptographic: judged.cryptographic, findings, legal: judgeInAllZones(instrument, judged, atMs) }
}

describe('a record whose time zone is not signed', () => {
  const [first, last] = [utc('02-28T20:30'), utc('03-01T22:30')]

  it('is valid if the key was entitled in every zone', () => {
    const { cryptographic, findings, legal } = judge(instrumentWith(), record)
    expect([cryptographic, findings]).toEqual(['good', expect.arrayContaining(['zone-not-signed'])])
    expect(legal).toMatchObject({ verdict: 'entitled', timeMs: null, possibleMs: [first, last] })
  })

  it('cannot evade a suspension by being interpreted in a different time zone', () => {
    const suspended = instrumentWith([
      ['suspended', '03-01T08:45'],
      ['resumed', '04-01T00:00'],
    ])
    for (const zone of ['+01:00', '+03:00', '-12:00']) {
      const { cryptographic, legal } = judge(suspended, record.replaceAll('+01:00', zone))
      expect([cryptographic, legal], zone).toEqual([
        'good',
        expect.objectContaining({ verdict: 'undecided', undecided: 'zone-not-signed', status: 'suspended' }),
      ])
    }
  })

  it('is not valid if there is no time zone in which the key was entitled', () => {
    const suspended = instrumentWith([
      ['suspended', '02-28T20:30'],
      ['resumed', '04-01T00:00'],
    ])
    expect(judge(suspended, record).legal).toMatchObject({ verdict: 'not-entitled', status: 'suspended' })
  })

  it('is assumed to have been signed before it was anchored, so a later suspension does not affect it', () => {
    const suspended = instrumentWith([['suspended', '03-01T12:00']])
    expect(judge(suspended, record).legal.verdict).toBe('undecided')
    const early = judge(suspended, record, utc('03-01T11:59')).legal
    expect(early).toMatchObject({ verdict: 'entitled', possibleMs: [first, utc('03-01T11:59')] })
  })

  it('is undecided if the key had expired in some time zones but not in others', () => {
    const { keys, ...instrument } = instrumentWith()
    const expiring = { ...instrument, keys: keys.map((it) => ({ ...it, validUntilMs: last })) }
    expect(judge(expiring, record).legal).toMatchObject({ verdict: 'undecided', status: 'expired' })
  })
})
