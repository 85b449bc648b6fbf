import { base32nopad } from '@scure/base'
import { expect, it } from 'vitest'
import { keysInLog } from '../../../src/apps/meters/log-keys.js'
import { ocmfOf, testKey } from '../../contracts/pki-support.js'
import { alfenRecord } from '../../support/meter-records.js'

const [key, other, weak] = [testKey('p256', 6_401), testKey('p256', 6_402), testKey('secp192r1', 6_403)]
const line = (action: string, payload: object): string => `10:00 [CP1] <- ${JSON.stringify([2, '1', action, payload])}`
const announced = (meterSerial: string, publicKey: string): string =>
  line('DataTransfer', {
    messageId: 'setMeterConfiguration',
    data: JSON.stringify({ meters: [{ meterSerial, publicKey }] }),
  })
const recordOf = (signer: typeof key, MS: string): string =>
  ocmfOf(signer, 'ECDSA-secp256r1-SHA256', { MS, PG: 'T1', RD: [] })
const sampled = (value: string): string => line('MeterValues', { sampledValue: [{ format: 'SignedData', value }] })
const rowsOf = (...lines: string[]) =>
  keysInLog(lines.join('\r\n')).list.trim().replaceAll('"', '').split(/\r?\n/).slice(1)

it('takes an announced key, and its serial number only once the key has signed it', () => {
  expect(rowsOf(announced('M 1', key.key))).toEqual([`M-1,${key.key},p256,`])
  expect(rowsOf(sampled(recordOf(key, 'M1')), announced('M1', key.key))).toEqual([`M1,${key.key},p256,M1`])
})

it('takes the key that comes with a signed value of OCPP 2.0.1, unless its signature is bad', () => {
  const event = (publicKey: string) =>
    line('TransactionEvent', { signedMeterData: btoa(recordOf(key, 'M1')), publicKey })
  expect(rowsOf(event(key.key))).toEqual([`M1,${key.key},p256,M1`])
  expect(keysInLog(event(other.key))).toMatchObject({ count: 0, notes: [expect.stringContaining('records of M1')] })
})

it('reads the base32 of Alfen, and lists a key once', () => {
  const printed = base32nopad.encode(Buffer.from(weak.compressed, 'hex')).toLowerCase().replaceAll(/.{4}/g, '$& ')
  expect(rowsOf(announced('ALF1', printed), sampled(alfenRecord(weak)))).toEqual([
    `ALF1,${weak.key},secp192r1,0a01545354000000b002`,
  ])
})

it('names a key that cannot be read, and goes on after a cut line', () => {
  const log = [announced('M1', 'no key at all'), sampled(recordOf(key, 'M2')).slice(0, -90), announced('M3', other.key)]
  expect(keysInLog(log.join('\n'))).toMatchObject({ count: 1, notes: ['line 1 announces a key that cannot be read'] })
})
