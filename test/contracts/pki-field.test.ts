import { expect, it } from 'vitest'
import type { InstrumentRecord } from '../../src/metrology/rules/pki/key-status.ts'
import { MeterChain, ocmfOf, testKey } from './pki-support.ts'

/** Instruments in the field: their keys were made long ago, and they sign nothing but their own records. */

const key = testKey('p256', 911)
const CHARGER = { instrument: 'charger', type: 'charging station', publicKey: key.key, curve: 'p256' }
const MADE_MS = Date.UTC(2024, 0, 1)
const NOW_MS = Date.UTC(2026, 2, 1)

const recordOf = (by = key) => ({
  format: 'ocmf',
  message: ocmfOf(by, 'ECDSA-secp256r1-SHA256', {
    FV: '1.0',
    GS: 'S-1',
    PG: 'T1',
    RD: [{ TM: '2025-01-01T00:00:00,000+0000 S', TX: 'B', RV: '1.0', RI: '1-0:1.8.0*255', RU: 'kWh', ST: 'G' }],
  }),
})

class FieldChain extends MeterChain {
  constructor() {
    super()
    this.timeMs = NOW_MS
  }

  bring(args: object, instrument = 'charger') {
    return this.send('pki.propose', { from: 'maker', args: { ...CHARGER, instrument, ...args } })
  }

  vote(args: object = {}, from = 'body') {
    return this.send('pki.endorse', { from, args: { instrument: 'charger', ...args } })
  }

  async possession(): Promise<string | undefined> {
    const { value } = (await this.ask('pki.instrument', { instrument: 'charger' })) as unknown as {
      readonly value: InstrumentRecord
    }
    return value.keys[0]?.possession
  }

  async statusAt(timeMs: number): Promise<string> {
    const answer = await this.ask('pki.statusAt', { instrument: 'charger', timeMs })
    return (answer as unknown as { value: { status: string } }).value.status
  }
}

it('pki accepts a record signed by the instrument as proof that the instrument holds its key', async () => {
  const chain = new FieldChain()
  expect(chain.bring({ record: recordOf(testKey('p256', 912)) }).code).toBe('pki/bad-possession')
  expect(chain.bring({ record: recordOf(), serial: 'S-2' }).code).toBe('pki/bad-possession')
  expect(chain.bring({ record: recordOf(), serial: 'S-1' }).code).toBe('')
  expect(await chain.possession()).toBe('record')
  chain.endorseKey('charger', 1)
  expect(chain.record({ instrument: 'charger', ...recordOf() }).code).toBe('pki/not-endorsed')
})

it("pki accepts an authority's attestation as proof of possession, and can backdate the key's activation", async () => {
  const chain = new FieldChain()
  expect(chain.bring({}).code).toBe('')
  expect(await chain.possession()).toBe('none')
  expect(chain.vote().code).toBe('pki/not-attested')
  expect(chain.vote({ attested: 'instrument', sinceMs: MADE_MS }).code).toBe('')
  expect(chain.vote({ sinceMs: MADE_MS + 1 }, 'inmetro').code).toBe('')
  expect(await chain.possession()).toBe('instrument')
  expect([await chain.statusAt(MADE_MS), await chain.statusAt(MADE_MS + 1)]).toEqual(['unknown', 'active'])
  expect(chain.record({ instrument: 'charger', ...recordOf() }).code).toBe('')
})

it('pki accepts a record or an attestation as proof of possession for a replacement key', async () => {
  const chain = new FieldChain()
  chain.enliven('charger', key, { operator: 'maker' })
  const [next, last] = [testKey('p256', 913), testKey('p256', 914)]
  const fresh = (by: typeof key) => ({ possession: undefined, record: recordOf(by) })
  expect(chain.rotate('charger', key, next, { possession: undefined }).code).toBe('pki/bad-possession')
  expect(chain.rotate('charger', key, next, fresh(last)).code).toBe('pki/bad-possession')
  expect(chain.rotate('charger', key, next, fresh(next)).code).toBe('')
  const replaced = { instrument: 'charger', publicKey: last.key, curve: last.curve, reason: 'stolen' }
  const emergency = (args: object) =>
    chain.send('pki.emergencyRotate', { from: 'inmetro', args: { ...replaced, invalidSinceMs: chain.timeMs, ...args } })
  expect(emergency({}).code).toBe('pki/bad-possession')
  expect(emergency({ attested: 'instrument' }).code).toBe('')
  const { value } = (await chain.ask('pki.instrument', { instrument: 'charger' })) as unknown as {
    readonly value: InstrumentRecord
  }
  expect(value.keys.map(({ possession }) => possession)).toEqual(['proof', 'record', 'instrument'])
})

it("nobody can block an instrument's key by proposing it first for another instrument, with a copied record as proof", () => {
  const chain = new FieldChain()
  chain.bring({ record: recordOf() }, 'squatter')
  expect(chain.bring({ record: recordOf() }).code).toBe('')
  chain.endorseKey('charger', 1)
  expect(chain.vote({ instrument: 'squatter' }).code).toBe('')
  expect(chain.vote({ instrument: 'squatter' }, 'inmetro').code).toBe('pki/key-in-use')
})
