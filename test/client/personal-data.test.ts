import { readFileSync } from 'node:fs'
import { base32 } from '@scure/base'
import { describe, expect, it } from 'vitest'
import { personalDataIn } from '../../src/metrology/formats/personal-data.ts'
import { mayNameUser } from '../../src/metrology/formats/user.ts'
import { mayBeEdl40 } from '../../src/metrology/formats/user-fields.ts'
import { testKey } from '../contracts/pki-support.ts'
import * as samples from '../support/meter-records.ts'

const [weak, strong] = [testKey('secp192r1', 801), testKey('p256', 802)]
const ocmf = (payload: string): string => `OCMF|${payload}|{"SD":"00"}`
const CARD = ocmf('{"IS":true,"ID":"1F2D3A4F"}')
const energy = { startMs: 0, intervalMinutes: 15, energyWattHour: [1] }

describe('personal data in a call', () => {
  it.each([
    ['ocmf', CARD],
    ['ocmf', ocmf('{"\\u0049D":"escaped"}')],
    ['ocmf', CARD.slice(0, -15)],
    ['ocmf', JSON.stringify({ signedMeterData: CARD })],
    ['ocmf', `<value>${CARD.replaceAll('"', '&quot;')}</value>`],
    ['ocmf', '[2,"1","StopTransaction",{"idTag":"1F2D3A4F"}]'],
    ['pcdf', samples.pcdfRecord(strong)],
    ['alfen', samples.alfenRecord(weak)],
    ['alfen', samples.alfenRecord(weak).slice(0, -9)],
    ['sml', samples.edl40Sml(weak)],
    ['mennekes', samples.mennekesXml(weak)],
    ['signed-meter-value', samples.signedMeterValue(weak)],
  ])('is found in %s record %#, whichever format the call states', (format, message) => {
    for (const record of [format, 'etalon-2'].map((it) => ({ format: it, message }))) {
      expect(mayNameUser(record)).toBe(true)
      expect(personalDataIn('pki', record)).toContain('user')
      expect(personalDataIn('pki', { record })).toContain('user')
    }
    expect(personalDataIn('logbook', { payload: message })).toContain('user')
  })

  it("is told from honest text in the same way as in Python's client", () => {
    const { honest, personal } = JSON.parse(readFileSync('test/client/personal-texts.json', 'utf8'))
    const isRefused = (payload: string): boolean => personalDataIn('logbook', { payload }) !== undefined
    expect([...honest, ...personal].filter(isRefused)).toEqual(personal)
  })

  it('is found in an Alfen record exactly if a bit of its user is set', () => {
    const bits = Array.from({ length: 82 * 8 }, (_, bit) => bit)
    const found = bits.filter((bit) => {
      const data = new Uint8Array(82)
      data[bit >> 3] = 0x80 >> (bit & 7)
      return mayNameUser({ format: 'alfen', message: `AP;0;3;KEY;${base32.encode(data)};SEAL;` })
    })
    expect(found).toEqual(bits.slice(54 * 8, 74 * 8))
  })

  it('is absent from an EDL40 record without a customer, which only the parsers can tell', () => {
    const record = { format: 'mennekes', message: samples.mennekesXml(weak).replace('>CAFE<', '><') }
    expect(mayBeEdl40(record)).toBe(true)
    expect(personalDataIn('pki', record)).toBeUndefined()
  })

  it.each([{ energy }, JSON.stringify({ energy }), energy])('is found in the raw data %j', (inputs) => {
    expect(personalDataIn('measuring', { inputs })).toContain('load profile')
  })

  it.each([
    ['pki', { format: 'ocmf', message: ocmf('{"IS":false,"IT":"NONE","ID":" "}') }],
    ['pki', { format: 'pcdf', message: samples.pcdfRecord(strong, { SI: '*1*tx-42' }) }],
    ['pki', { format: 'etalon-2', message: '{"ID":"of a reading"}' }],
    ['pki', null],
    ['measuring', { inputs: { brake: {} } }],
    ['own', { message: CARD }],
  ])('is absent from call %#, of %s', (contract, args) => {
    expect(personalDataIn(contract, args)).toBeUndefined()
  })
})
