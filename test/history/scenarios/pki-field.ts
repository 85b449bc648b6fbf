import { base32 } from '@scure/base'
import {
  recordStatement,
  rotationStatement,
  timedRecordStatement,
} from '../../../src/metrology/rules/pki/statements.ts'
import { newKey } from '../../contracts/pki-support.ts'
import {
  alfenRecord,
  edl40Sml,
  householdSml,
  isaSml,
  LOCAL_2026,
  mennekesXml,
  pcdfRecord,
  signedMeterValue,
  smlFile,
} from '../../support/meter-records.ts'
import type { Call, Driver } from '../driver.ts'
import { call, DAY_MS, keyAt } from '../generate/network.ts'
import { ocmf, ocmfTime } from '../generate/records.ts'
import { ODD_CHARACTERS } from '../generate/world.ts'
import { enliven } from './pki-limits.ts'

/** What pki has from version 2.1.0 on. The instruments `p256` and `secp192r1` of the first scenario sign the records. */

const [WEAK, STRONG] = [keyAt('secp192r1', 1), keyAt('p256', 1)]
const HOUR_MS = 3_600_000

type Sample = readonly [instrument: string, format: keyof typeof FORMS | 'ocmf', message: string]

const anchor = ([instrument, format, message]: Sample): Call =>
  call('pki.anchor', 'maker', { instrument, format, message })

const SAMPLES: readonly Sample[] = [
  ['secp192r1', 'alfen', alfenRecord(WEAK)],
  ['p256', 'pcdf', pcdfRecord(STRONG)],
  ['secp192r1', 'sml', edl40Sml(WEAK)],
  ['p256', 'sml', edl40Sml(STRONG, { compensated: 327_000 })],
  ['p256', 'sml', isaSml(STRONG)],
  ['p256', 'sml', householdSml()],
  ['secp192r1', 'mennekes', mennekesXml(WEAK)],
  ['secp192r1', 'signed-meter-value', signedMeterValue(WEAK)],
]

/** Returns the bytes with one change each, at every position. */
const changedBytes = (bytes: Uint8Array, changes: readonly ((byte: number) => number)[]): Buffer[] =>
  [...bytes].flatMap((byte, at) => changes.map((change) => Buffer.from(bytes.with(at, change(byte)))))

const EACH_BIT = [0, 1, 2, 3, 4, 5, 6, 7].map((bit) => (byte: number) => byte ^ (1 << bit))
const everyByte = (bytes: Uint8Array, at: number): Buffer[] =>
  Array.from({ length: 256 }, (_, value) => Buffer.from(bytes.with(at, value)))

function alfenForms(message: string): string[] {
  const parts = message.split(';')
  const data = base32.decode(parts[4] ?? '')
  // The bytes 44 and 45 are the unit and the power of ten.
  const changed = [...changedBytes(data, EACH_BIT), ...everyByte(data, 44), ...everyByte(data, 45)]
  return [
    ...changed.map((bytes) => parts.with(4, base32.encode(bytes))),
    ...parts.flatMap((part, at) =>
      ['', '4', part.slice(8), part.toLowerCase(), part.replaceAll('=', ''), `${part}=A`].map((it) =>
        parts.with(at, it),
      ),
    ),
  ].map((it) => it.join(';'))
}

const PCDF_VALUES = ['', '0', '1', '2', 'x', '261301100000', '000229235959', '1.5', '1.5*Wh', 'x*kWh', '(']

const pcdfForms = (message: string): string[] => [
  ...[...message.matchAll(/\((\w+):[^)]*\)/g)].flatMap(([field, name]) =>
    ['', field + field, ...[...PCDF_VALUES, '9'.repeat(15), '9'.repeat(16)].map((it) => `(${name}:${it})`)].map((it) =>
      message.replace(field, it),
    ),
  ),
  ...[`\u0002${message}\u0003`, `\u0002 ${message}`, `${message} \u0003`, `${message}(XY:1)`, `${message}(WXYZ:1)`],
  message.replace(/SG:\w+/, (it) => it.toUpperCase()),
  message.replace(
    /SG:\w+/,
    `SG:${Buffer.from(STRONG.signRaw(Buffer.from(message.split('(SG')[0] ?? ''))).toString('hex')}`,
  ),
]

function smlForms(message: string): string[] {
  const file = Buffer.from(message, 'hex')
  const changes = [(byte: number) => byte ^ 1, (byte: number) => byte ^ 0x10, (byte: number) => byte ^ 0x80, () => 0x7f]
  return [
    ...changedBytes(file.subarray(8, -8), changes).map((content) => smlFile(content.toString('hex'))),
    ...[...changedBytes(file.subarray(-8), changes)].map((end) => message.slice(0, -16) + end.toString('hex')),
    ...[message.toUpperCase(), message.replaceAll(/../g, '$& '), file.toString('base64'), message.slice(2)],
  ]
}

const ODD_SML = [
  ...[12, 13].map((depth) => smlFile(`${'71'.repeat(depth)}01`)),
  ...['051b1b1b1b', '8f8f8f8f8f0f', '818181', `6a${'01'.repeat(9)}`, '4201', ''].map((content) => smlFile(content)),
  ...[16_384, 16_385].map((bytes) => Buffer.from(smlFile().padEnd(2 * bytes, '0'), 'hex').toString('base64')),
]

const XML_VALUES = ['', '0', '-1', 'x', '19', '-19', '65536', '9'.repeat(19), '9'.repeat(20), '&amp;', '&x;', '&#0;']
const XML_TIMES = ['Z', '.123Z', '.12Z', '-01:30', '+15:00', '+0100', ''].map((it) => `2026-03-01T10:00:00${it}`)

function xmlForms(message: string): string[] {
  const values = (text: string): string[] => [
    ...(text.includes('T10') ? XML_TIMES : XML_VALUES),
    ...[text.slice(2), `${text}0007`, `${text}${'00'.repeat(16)}`, ` ${text.slice(0, 1)}\n${text.slice(1)} `],
    ...[`<![CDATA[${text}]]>`, `<!-- c -->${text}<?p?>`, `&#${text.charCodeAt(0)};${text.slice(1)}`, '&#x110000;'],
    ...[128, 129].map((bytes) => 'ab'.repeat(bytes)),
  ]
  return [
    ...[...message.matchAll(/<(\w+)[^<>]*>([^<]+)<\/\1>/g)].flatMap(([element, name, text = '']) =>
      ['', `<${name}/>`, `<a:${name} b='&lt;'>${text}</a:${name}>`]
        .concat(values(text).map((it) => `<${name}>${it}</${name}>`))
        .map((it) => message.replace(element, () => it)),
    ),
    ...['<!DOCTYPE a>', '<a/>', '</a>', '<a>', '<a b="1" b="2"/>', '<a b="&x;"/>'].flatMap((it) => [
      it + message,
      message + it,
    ]),
    ...[16, 17].map((depth) => `${'<a>'.repeat(depth)}${'</a>'.repeat(depth)}`),
    message.replace('<Signature>', `<TimestampCustomerIdent>${XML_TIMES[0]}</TimestampCustomerIdent><Signature>`),
  ]
}

const FORMS = { alfen: alfenForms, pcdf: pcdfForms, sml: smlForms, mennekes: xmlForms, 'signed-meter-value': xmlForms }

/** The query returns what was read even if the signature does not match, so changed records need no new signature. */
async function readers(driver: Driver): Promise<void> {
  for (const sample of SAMPLES) {
    const [instrument, format, message] = sample
    await driver.aside(() => driver.block([anchor(sample), anchor(sample)]))
    const framed = ODD_CHARACTERS.flatMap((it) => [it + message, message + it])
    const odd = message === householdSml() ? ODD_SML : []
    for (const form of [
      message,
      '',
      message.slice(0, -20),
      ...framed,
      ...odd,
      ...FORMS[format as keyof typeof FORMS](message),
    ]) {
      await driver.ask('pki.verify', { instrument, format, message: form })
    }
    await driver.tryEach(SAMPLES.map(([, other]) => anchor([instrument, other, message])))
  }
}

/** Units and registers that only this version interprets, and the three kinds of lists of an ISA meter. */
async function registers(driver: Driver): Promise<void> {
  const inOcmf = (PG: string, reading: object): Call => {
    const RD = [{ TM: ocmfTime(driver.timeMs), TX: 'C', ST: 'G', RI: '1-0:1.8.0', RU: 'kWh', RV: 5, ...reading }]
    return anchor(['p256', 'ocmf', ocmf(STRONG, JSON.stringify({ PG, RD }))])
  }
  await driver.tryEach(['sec', 's', 'W', 'kW', 'A', 'V', 'MW'].map((RU) => inOcmf('T1', { RU })))
  for (const RI of ['127.8.0', '128.8.0', '1.8.0*127', '1.8.0*128', '1.8.0*254', '1.8.0*255'].map(
    (it) => `1-0:${it}`,
  )) {
    await driver.aside(() => driver.block([inOcmf('T1', { RI }), inOcmf('T3', { RI, RV: 4, TX: 'E' })]))
  }
  for (const kind of ['00', '01', '02']) {
    const message = isaSml(STRONG).replace('8180816202ff', `81808162${kind}ff`)
    await driver.ask('pki.verify', { instrument: 'p256', format: 'sml', message })
  }
}

/** Every method that takes a key accepts a record in these formats as the proof of possession. */
async function possession(driver: Driver): Promise<void> {
  const key = keyAt('p256', 40)
  const offered = {
    ...newKey('p256', key),
    possession: undefined,
    record: { format: 'pcdf', message: pcdfRecord(key) },
  }
  const coSignature = STRONG.sign(rotationStatement('p256', key.key))
  await driver.tryEach([
    ...['PDCM0000042', 'other'].map((serial) => enliven('new', key, { ...offered, serial })[0] as Call),
    call('pki.addKey', 'maker', { instrument: 'p256', ...offered, usages: ['tls'] }),
    call('pki.rotate', 'maker', { instrument: 'p256', ...offered, coSignature }),
    call('pki.emergencyRotate', 'inmetro', { instrument: 'p256', ...offered, reason: 'r', invalidSinceMs: 0 }),
  ])
}

/** A record without a signed zone, and a key that ends around its local time. */
async function zones(driver: Driver): Promise<void> {
  const sample: Sample = ['secp192r1', 'sml', edl40Sml(WEAK)]
  const [instrument, format, message] = sample
  for (const hours of [-15, -14, -1, 5, 12, 13]) {
    for (const ms of [-1, 0, 1]) {
      const timeMs = LOCAL_2026 * 1_000 + hours * HOUR_MS + ms
      await driver.aside(async () => {
        await driver.must(call('pki.suspend', 'ptb', { instrument, reason: 'r', sinceMs: timeMs }))
        await driver.block([anchor(sample)])
        await driver.ask('pki.verify', { instrument, format, message })
      })
      const seconds = Math.floor(driver.timeMs / 1_000) - hours * 3_600 + ms * 10
      await driver.tryEach([anchor([instrument, format, edl40Sml(WEAK, { seconds })])])
    }
  }
}

/** Single records and batches of two keys, in every order of three. */
async function counters(driver: Driver): Promise<void> {
  const [instrument, second, timeMs] = ['p256', keyAt('p256', 41), driver.timeMs - 1]
  const coSignature = STRONG.sign(rotationStatement(instrument, second.key))
  await driver.must(call('pki.rotate', 'maker', { instrument, ...newKey(instrument, second), coSignature }))
  const kinds = (counter: number): Call[] => [
    call('pki.anchor', 'maker', {
      ...{ instrument, key: 1, format: 'etalon-2', message: '42', counter, timeMs, clock: 'synchronized' },
      signature: STRONG.sign(timedRecordStatement(instrument, counter, timeMs, 'synchronized', '42')),
    }),
    call('pki.anchor', 'maker', {
      ...{ instrument, format: 'etalon-1', message: '42', counter },
      signature: second.sign(recordStatement(instrument, counter, '42')),
    }),
    call('pki.anchorBatch', 'maker', {
      instrument,
      root: 'cd'.repeat(32),
      count: 1,
      firstCounter: counter,
      lastCounter: counter,
    }),
  ]
  const orders = kinds(1).flatMap((a) => kinds(2).flatMap((b) => kinds(3).map((c) => [a, b, c])))
  for (const order of orders) {
    await driver.aside(async () => {
      for (const it of order) await driver.must(it)
      await driver.block(kinds(2))
      await driver.ask('pki.instrument', { instrument })
    })
  }
}

async function fleets(driver: Driver): Promise<void> {
  const root = 'ef'.repeat(32)
  const anchorRecords = (from: string, count: number): Call => call('pki.anchorRecords', from, { root, count })
  await driver.tryEach([0, 1_048_576, 1_048_577].map((count) => anchorRecords('grid', count)))
  await driver.block([anchorRecords('grid', 1), anchorRecords('grid', 2), anchorRecords('oil', 3)])
  for (const organization of ['grid', 'oil', 'lab']) await driver.ask('pki.anchoredRoot', { organization, root })
  // More instruments than fit into one answer.
  const instruments = Array.from({ length: 100 }, (_, i) => `${i}`.padStart(64, 'f'))
  await driver.must(...instruments.flatMap((it, i) => enliven(it, keyAt('p256', 600 + i))))
  for (const ids of [instruments, ['none', 'p256', 'p256']]) await driver.ask('pki.lookUp', { instruments: ids })
  for (const after of [undefined, instruments[90], 'z']) await driver.ask('pki.directory', { after })
}

export async function pkiField(driver: Driver): Promise<void> {
  driver.timeMs += 2 * DAY_MS
  for (const part of [readers, registers, possession, zones, counters, fleets]) await driver.aside(() => part(driver))
}
