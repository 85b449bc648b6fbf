import { base32nopad } from '@scure/base'
import { expect, it } from 'vitest'
import { keysInLog } from '../../../src/apps/meters/log-keys.ts'
import { ocmfOf, testKey } from '../../contracts/pki-support.ts'
import { alfenRecord } from '../../support/meter-records.ts'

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

it("the log reader lists a public key that a station announces, and adds the meter's serial number only if a signed record confirms it", () => {
  expect(rowsOf(announced('M 1', key.key))).toEqual([`M-1,${key.key},p256,,CP1`])
  expect(rowsOf(sampled(recordOf(key, 'M1')), announced('M1', key.key))).toEqual([`M1,${key.key},p256,M1,CP1`])
})

it('the log reader accepts the key sent with an OCPP 2.0.1 signed value only if that key verifies the signature', () => {
  const event = (publicKey: string) =>
    line('TransactionEvent', { signedMeterData: btoa(recordOf(key, 'M1')), publicKey })
  expect(rowsOf(event(key.key))).toEqual([`M1,${key.key},p256,M1,CP1`])
  expect(keysInLog(event(other.key))).toMatchObject({ count: 0, notes: [expect.stringContaining('records of M1')] })
})

it("the log reader reads Alfen's base32 keys, and lists each key once", () => {
  const printed = base32nopad.encode(Buffer.from(weak.compressed, 'hex')).toLowerCase().replaceAll(/.{4}/g, '$& ')
  expect(rowsOf(announced('ALF1', printed), sampled(alfenRecord(weak)))).toEqual([
    `ALF1,${weak.key},secp192r1,0a01545354000000b002,CP1`,
  ])
})

it('the log reader reports an unreadable key, and continues after a truncated line', () => {
  const log = [announced('M1', 'no key at all'), sampled(recordOf(key, 'M2')).slice(0, -90), announced('M3', other.key)]
  expect(keysInLog(log.join('\n'))).toMatchObject({ count: 1, notes: ['line 1 announces a key that cannot be read'] })
})

const signedValue = (signer, serial) => ({
  signedMeterValue: { signedMeterData: btoa(recordOf(signer, serial)), publicKey: signer.key },
})

it.each([
  [
    'SteVe',
    (station, frame) =>
      `[INFO ] 2026-03-02 10:00:00,123 Logger (qtp-1) - [chargeBoxId=${station}, sessionId=5f] Received: ${JSON.stringify(frame)}`,
  ],
  ["Python's ocpp", (station, frame) => `INFO:ocpp:${station}: receive message ${JSON.stringify(frame)}`],
  ['JSON lines', (chargePointId, frame) => JSON.stringify({ message: JSON.stringify(frame), chargePointId })],
  ['an indented log', (station, frame) => `10:00 [DEBUG] ${station} received ${JSON.stringify(frame, null, 2)}`],
  [
    'a log with a heading line before each message',
    (station, frame) => `10:00 [${station}] received:\n${JSON.stringify(frame, null, '\t')}`,
  ],
])(
  "the log reader finds each meter's station and connector by following the transaction id (log format: %s)",
  (_, entry) => {
    const log = [
      entry('CP1', [2, 'a', 'StartTransaction', { connectorId: 2 }]),
      entry('CP2', [
        2,
        'a',
        'TransactionEvent',
        { evse: { connectorId: 1, id: 3 }, transactionInfo: { transactionId: '7' } },
      ]),
      entry('CP1', [3, 'a', { transactionId: 7 }]),
      entry('CP1', [2, 'b', 'StopTransaction', { transactionId: 7, sampledValue: [signedValue(key, 'M1')] }]),
      entry('CP2', [
        2,
        'b',
        'TransactionEvent',
        { transactionInfo: { transactionId: '7' }, sampledValue: [signedValue(other, 'M2')] },
      ]),
    ]
    expect(rowsOf(...log)).toEqual([`M1,${key.key},p256,M1,CP1:2`, `M2,${other.key},p256,M2,CP2:3`])
    expect(rowsOf(log.join('\r'))).toEqual(rowsOf(...log))
  },
)

it('the log reader does not mistake a timestamp or log level for a charging station id', () => {
  const frame = JSON.stringify([2, '1', 'MeterValues', signedValue(key, 'M1')])
  expect(rowsOf(`10:00:01 received ${frame}`, `[INFO] ${frame}`)).toEqual([`M1,${key.key},p256,M1,`])
})

it.each([0, 2])(
  "the log reader uses a signed record to match EVerest's `MeterPublicKey2` to its meter (JSON indent: %i)",
  (indent) => {
    const configurationKey = [other, key].map((it, i) => ({
      key: `MeterPublicKey${i + 1}`,
      readonly: true,
      value: it.key,
    }))
    expect(
      rowsOf(`[CP1] <- ${JSON.stringify([3, '9', { configurationKey }], null, indent)}`, sampled(recordOf(key, 'M2'))),
    ).toEqual([`CP1:1,${other.key},p256,,CP1:1`, `M2,${key.key},p256,M2,CP1:2`])
  },
)
