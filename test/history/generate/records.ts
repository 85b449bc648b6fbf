import { recordStatement, timedRecordStatement } from '../../../src/metrology/rules/pki/statements.ts'
import type { TestKey } from '../../contracts/pki-support.ts'
import { mutatedText } from './mutate.ts'
import { DECIMALS, OBIS_CODES, quantity } from './quantities.ts'
import type { World } from './world.ts'

/** Signed records. A change before signing gets past the check of the signature, into the readers. */

const OCMF_ALGORITHMS: Readonly<Record<string, string>> = {
  p256: 'secp256r1-SHA256',
  p384: 'secp384r1-SHA384',
  p521: 'secp521r1-SHA512',
  brainpoolP384r1: 'brainpool384r1-SHA384',
  brainpoolP512r1: 'brainpool512r1-SHA512',
}

export const JWS_ALGORITHMS: Readonly<Record<string, string>> = {
  p256: 'ES256',
  p384: 'ES384',
  p521: 'ES512',
  secp256k1: 'ES256K',
  ed25519: 'EdDSA',
}

export const CLOCKS = ['synchronized', 'relative', 'informative', 'unknown']

export function ocmf(key: TestKey, payload: string, section: object = {}): string {
  const SA = `ECDSA-${OCMF_ALGORITHMS[key.curve] ?? `${key.curve}-SHA256`}`
  const SD = Buffer.from(key.sign(payload), 'base64').toString('hex')
  return `OCMF|${payload}|${JSON.stringify({ SA, SD, ...section })}`
}

export function jws(key: TestKey, payload: string, header = `{"alg":"${JWS_ALGORITHMS[key.curve]}"}`): string {
  const signed = [header, payload].map((part) => Buffer.from(part).toString('base64url')).join('.')
  return `${signed}.${Buffer.from(key.signRaw(Buffer.from(signed))).toString('base64url')}`
}

export const ocmfTime = (timeMs: number, clock = 'S'): string =>
  `${new Date(timeMs).toISOString().replace('.', ',').replace('Z', '+0000')} ${clock}`

const TIMES = [
  ...['2024-02-29', '2023-02-29', '2100-02-29', '2000-02-29', '2000-03-01', '2100-03-01', '2401-01-01', '1969-12-31'],
  ...['0001-01-01', '0000-01-01', '9999-12-31', '2026-00-01', '2026-13-01', '2026-01-00', '2024-04-31', '2024-03-01'],
  ...[31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31].flatMap((days, month) =>
    [days, days + 1].map((day) => `2025-${`${month + 1}`.padStart(2, '0')}-${day}`),
  ),
].map((date) => `${date}T12:00:00,000+0000 S`)

const DAY_TIMES = [
  ...['23:59:59,999+0000', '24:00:00,000+0000', '00:60:00,000+0000', '00:00:60,000+0000', '01:02:03,004-0130'],
  ...['12:00:00,000+1459', '12:00:00,000+1500', '12:00:00,000+0060', '12:00:00.000+0000', '12:00:00,000Z'],
].map((time) => `2026-01-15T${time} S`)

const CLOCK_LETTERS = ['', ' U', ' I', ' R', ' s', ' S S', '  S', ' constructor']

/** Unusual values of the members of a reading in OCMF. `undefined` leaves the member out. */
export const ODD_READING: Readonly<Record<string, readonly unknown[]>> = {
  TM: [undefined, 7, ...TIMES, ...DAY_TIMES, ...CLOCK_LETTERS.map((it) => `2026-01-15T12:00:00,000+0000${it}`)],
  TX: [undefined, null, 7, '', ...'BCXELRAPSTZbé', 'BE', 'ABCDEFGHIJ', 'B'.repeat(64), 'B'.repeat(65)],
  ST: [undefined, 7, '', ...'NGTDRMXIOSEFZg', 'GG', 'unread'],
  EF: [7, '', 'E', 't', 'Et', 'EtE', 'e'],
  RV: [undefined, null, true, 0, 1.5, -2, [], ...DECIMALS],
  RU: [undefined, 7, 'kWh', 'Wh', 'mOhm', 'uOhm', 'MWh', 'constructor'],
  RI: [undefined, 7, ...OBIS_CODES],
}

/** The same for the payload. */
export const ODD_PAYLOAD: Readonly<Record<string, readonly unknown[]>> = {
  FV: [undefined, 1, '1', '1.4', '10', '2.0', '0.1', '21.0'],
  PG: [undefined, 7, 'T', 'T0', 'F0', 'F7', 'T01', 'X1', 'T1 ', ' T1', 'T9007199254740991', 'T9007199254740992'],
  GS: [undefined, 7, '', 'other', 'S'.repeat(64), 'S'.repeat(65)],
  MS: ['S-1', 'other', ''],
  RD: [undefined, 7, [], [7], [{}], {}],
}

function oddMember(world: World, values: typeof ODD_READING, probability: number): object {
  const name = world.pick(Object.keys(values))
  return world.chance(probability) ? { [name]: world.pick(values[name] ?? []) } : {}
}

function ocmfPayload(world: World, counter: number, timeMs: number): string {
  const reasons = world.pick(['B', 'BE', 'BCE', 'E', 'C', 'T', 'BL', 'BX', 'EB'])
  const clock = world.mostly('S', ...'RIU')
  const RD = [...reasons].map((TX, index) => ({
    TM: ocmfTime(timeMs - world.mostly(reasons.length - 1 - index, 0, 2_000), world.mostly(clock, 'S', 'R')),
    TX,
    ...world.mostly({ RV: `${counter}.${index}`, RU: 'kWh' }, { RV: `${world.near(counter * 1_000)}`, RU: 'Wh' }),
    ...world.maybe(index === 0 ? 1 : 0.5, { RI: world.mostly('1-0:1.8.0', `1-0:2.8.${world.below(12)}`), ST: 'G' }),
    ...oddMember(world, ODD_READING, 0.2),
  }))
  const PG = `${world.mostly('T', 'F')}${counter}`
  return JSON.stringify({ FV: '1.0', GS: 'S-1', PG, RD, ...oddMember(world, ODD_PAYLOAD, 0.15) })
}

/** Returns the arguments of a record, without the instrument. */
export function signedRecord(world: World, key: TestKey, instrument: string, counter: number): object {
  const changed = (text: string, probability: number): string =>
    world.chance(probability) ? mutatedText(world, text) : text
  const latestMs = world.timeMs + world.driver.genesis.parameters.clockDriftMsMax
  const timeMs = world.mostly(world.timeMs, world.past(), world.near(latestMs))
  const measured = world.maybe(0.6, { ...quantity(world), obis: world.maybe(0.3, world.pick(OBIS_CODES)) })
  const format = world.pick(['etalon-1', 'etalon-2', 'fabpki', 'ocmf', 'ocmf', 'jws'])
  if (format === 'ocmf' && key.curve !== 'ed25519') {
    return { format, message: changed(ocmf(key, changed(ocmfPayload(world, counter, timeMs), 0.2)), 0.1) }
  }
  if (format === 'jws' && key.curve in JWS_ALGORITHMS) {
    const claims = { counter, iat: world.maybe(0.6, timeMs / 1_000), sub: world.mostly(instrument, undefined, 'other') }
    const message = changed(jws(key, changed(JSON.stringify({ ...claims, ...measured }), 0.25)), 0.1)
    return { format, message, counter: world.maybe(0.3, world.near(counter)) }
  }
  const message = changed(measured === undefined ? world.text() : JSON.stringify(measured), 0.25)
  if (format === 'fabpki') return { format, message, counter, signature: changed(key.sign(message), 0.1) }
  if (format !== 'etalon-2') {
    return { format: 'etalon-1', message, counter, signature: key.sign(recordStatement(instrument, counter, message)) }
  }
  const clock = world.pick(CLOCKS)
  const signature = key.sign(timedRecordStatement(instrument, counter, timeMs, clock, message))
  return { format, message, counter, timeMs, clock, signature }
}
