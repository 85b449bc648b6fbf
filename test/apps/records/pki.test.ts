import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { fromHex } from '../../../src/base/bytes.ts'
import { nobleSuite } from '../../../src/base/crypto/noble.ts'
import { batchOf, entitlementOf, instrumentStateKey, isInBatch, leafStatement } from '../../../src/entries/client.ts'
import { readAnyRecord } from '../../../src/metrology/rules/pki/any-record.ts'
import type { InstrumentRecord } from '../../../src/metrology/rules/pki/key-status.ts'
import { judgeRecord } from '../../../src/metrology/rules/pki/record-verdict.ts'
import type { RecordFormat, RecordReader } from '../../../src/metrology/rules/pki/signed-record.ts'
import { MeterChain, testKey } from '../../contracts/pki-support.ts'
import { householdSml, pcdfRecord } from '../../support/meter-records.ts'

const key = testKey('p256', 1)

describe('entitlementOf', () => {
  const chain = new MeterChain()
  chain.enliven('meter', key)
  const at = chain.timeMs
  chain.suspend('meter')
  const stateKey = instrumentStateKey('meter')
  const value = JSON.parse(new TextDecoder().decode(chain.state.get(stateKey))) as InstrumentRecord
  const state = { key: stateKey, value, height: chain.height }

  it("returns the key's status at the given time, as known at the given height", () => {
    expect(entitlementOf(state, { timeMs: at })).toMatchObject({
      status: 'active',
      entitled: true,
      key: 1,
      usages: ['measure'],
      publicKey: key.key,
    })
    expect(entitlementOf(state, { timeMs: chain.timeMs })).toMatchObject({ status: 'suspended', entitled: false })
    expect(entitlementOf(state, { timeMs: chain.timeMs, knownAtHeight: chain.height - 1 })).toMatchObject({
      status: 'active',
    })
  })

  it('caps knownAtHeight at the height of the proof', () => {
    expect(entitlementOf(state, { timeMs: at, knownAtHeight: 10_000 }).knownAtHeight).toBe(chain.height)
  })

  it('returns "unknown" for a nonexistent instrument, and throws if the state entry is not an instrument', () => {
    const absent = entitlementOf({ ...state, value: undefined }, { timeMs: at })
    expect(absent).toMatchObject({ instrument: 'meter', key: 0, status: 'unknown', entitled: false })
    expect(() => entitlementOf({ ...state, key: 'identity/organizations/maker' }, { timeMs: at })).toThrow(
      'not the record',
    )
  })
})

describe('record batches', () => {
  const { sha256 } = nobleSuite
  const record = (counter: number) => ({
    format: 'etalon-1' as const,
    message: `reading\n${counter}`,
    counter,
    signature: 'AA==',
  })

  it('give each record an inclusion proof that fails for a changed record or a different position', async () => {
    await fc.assert(
      fc.property(
        fc.uniqueArray(fc.nat(10_000), { minLength: 1, maxLength: 40 }),
        fc.nat(39),
        fc.nat(39),
        (counters, i, j) => {
          const records = counters.sort((a, b) => a - b).map(record)
          const { statement, path } = batchOf(sha256, 'meter', records)
          expect(statement).toMatchObject({
            count: records.length,
            firstCounter: counters[0],
            lastCounter: counters.at(-1),
          })
          const [place, other] = [i % records.length, j % records.length]
          const tree = { root: fromHex(statement.root) as Uint8Array, count: statement.count }
          const check = (at: number) => isInBatch(sha256, tree, record(counters[place] as number), at, path(at))
          expect(check(place)).toBe(true)
          expect(check(other)).toBe(place === other)
          const changed = { ...record(counters[place] as number), message: 'other' }
          expect(isInBatch(sha256, tree, changed, place, path(place))).toBe(false)
        },
      ),
    )
  })

  it('do not prove a record whose first line was moved into the signature', () => {
    const { statement, path } = batchOf(sha256, 'meter', [record(1)])
    const tree = { root: fromHex(statement.root) as Uint8Array, count: 1 }
    const shortened = { ...record(1), signature: 'AA==\nreading', message: '1' }
    expect(leafStatement(shortened)).toBe(leafStatement(record(1)))
    expect(isInBatch(sha256, tree, shortened, 0, path(0))).toBe(false)
  })

  it('may contain records in formats that clients can parse but replicas cannot', () => {
    const meters = new MeterChain()
    meters.enliven('meter', key)
    const instrument = JSON.parse(
      new TextDecoder().decode(meters.state.get(instrumentStateKey('meter'))),
    ) as InstrumentRecord
    const judge = (format: RecordFormat, message: string, reader?: RecordReader) => {
      const judged = judgeRecord(nobleSuite, instrument, { instrument: 'meter', format, message }, {}, reader)
      return 'problem' in judged ? judged.problem : judged.cryptographic
    }
    const message = pcdfRecord(key)
    expect(batchOf(sha256, 'meter', [{ format: 'pcdf', message }]).statement.firstCounter).toBe(42)
    expect(judge('pcdf', message, readAnyRecord)).toBe('good')
    expect(judge('pcdf', message.replace('0012.345', '0002.345'), readAnyRecord)).toBe('bad')
    expect(judge('sml', householdSml(), readAnyRecord)).toBe('not-checked')
    expect(judge('pcdf', message)).toBe('replicas do not read the format pcdf')
  })

  it('require increasing counters', () => {
    expect(() => batchOf(sha256, 'meter', [])).toThrow('there is none')
    expect(() => batchOf(sha256, 'meter', [record(2), record(2)])).toThrow('not above 2')
    const { counter: _, ...without } = record(1)
    expect(() => batchOf(sha256, 'meter', [without])).toThrow('no counter')
    expect(() => batchOf(sha256, 'meter', [{ format: 'ocmf', message: 'x' }])).toThrow('record 1')
  })
})
