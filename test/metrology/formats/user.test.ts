import { expect, it } from 'vitest'
import { namesUser, userOf } from '../../../src/metrology/formats/user.ts'
import { testKey } from '../../contracts/pki-support.ts'
import * as samples from '../../support/meter-records.ts'

const weak = testKey('secp192r1', 801)
const strong = testKey('p256', 802)
const ocmf = (payload: string): string => `OCMF|${payload}|{"SD":"00"}`

it.each([
  ['ocmf', '1F2D3A4F', ocmf('{"IS":true,"IT":"ISO14443","ID":"1F2D3A4F"}')],
  ['ocmf', 'a|b', ocmf('{"\\u0049D":"a|b"}')],
  ['ocmf', '4711', ocmf('{"ID":4711}')],
  ['ocmf', 'twice', ocmf('{"ID":"twice","ID":"twice"}')],
  ['ocmf', undefined, ocmf('{"IS":false,"IT":"NONE","ID":""}')],
  ['ocmf', undefined, ocmf('{"RD":[{"ID":"of a reading"}]}')],
  ['pcdf', 'CARD-1', samples.pcdfRecord(strong)],
  ['pcdf', undefined, samples.pcdfRecord(strong, { SI: '*1*tx-42' })],
  ['alfen', 'CARD-1', samples.alfenRecord(weak)],
  ['alfen', undefined, 'AP;damaged'],
  ['sml', 'cafe', samples.edl40Sml(weak)],
  ['sml', 'cafe', samples.isaSml(strong)],
  ['sml', undefined, samples.householdSml()],
  ['mennekes', 'cafe', samples.mennekesXml(weak)],
  ['signed-meter-value', 'cafe', samples.signedMeterValue(weak)],
  ['etalon-1', undefined, '{"ID":"not a field of the format"}'],
])('userOf, given a record in %s format, returns the user id %s', (format, user, message) => {
  expect(userOf({ format, message })).toBe(user)
  expect(namesUser({ format, message })).toBe(user !== undefined)
})
