import { KEY_CURVES } from '../../../src/metrology/formats/frozen/public-key.ts'
import { batchStatement, recordStatement, timedRecordStatement } from '../../../src/metrology/rules/pki/statements.ts'
import type { Call, Driver } from '../driver.ts'
import { contractOf, hasRegister } from '../generate/generate.ts'
import { keyTexts, pemOf } from '../generate/key-texts.ts'
import { ODD_JSON } from '../generate/mutate.ts'
import { call, keyAt, P256_ORDER } from '../generate/network.ts'
import { OBIS_CODES } from '../generate/quantities.ts'
import { CLOCKS, JWS_ALGORITHMS, jws, ODD_PAYLOAD, ODD_READING, ocmf, ocmfTime } from '../generate/records.ts'
import { ODD_CHARACTERS } from '../generate/world.ts'
import { pkiField } from './pki-field.ts'
import { pkiLife } from './pki-life.ts'
import { enliven, pkiLimits } from './pki-limits.ts'
import { pkiRecall } from './pki-recall.ts'
import { pkiRegister } from './pki-register.ts'

const P256 = keyAt('p256', 1)

const anchor = (record: object, instrument = 'p256'): Call => call('pki.anchor', 'maker', { instrument, ...record })
const inOcmf = (message: string, instrument?: string): Call => anchor({ format: 'ocmf', message }, instrument)
const inJws = (message: string, more: object = {}): Call => anchor({ format: 'jws', message, ...more })

const READING = { TM: '2026-01-15T12:00:00,000+0000 S', TX: 'B', RV: '1.5', RI: '1-0:1.8.0', RU: 'kWh', ST: 'G' }
const payload = (changed: object = {}): string =>
  JSON.stringify({ FV: '1.0', GS: 'S-1', PG: 'T1', RD: [READING], ...changed })
const withReadings = (PG: string, ...RD: object[]): Call => inOcmf(ocmf(P256, payload({ PG, RD })))

async function curves(driver: Driver): Promise<void> {
  for (const curve of KEY_CURVES) {
    const key = keyAt(curve, 1)
    const signature = key.sign(recordStatement(curve, 1, '42'))
    const batch = { instrument: curve, root: 'ab'.repeat(32), count: 1, firstCounter: 9, lastCounter: 9 }
    await driver.must(...enliven(curve, key))
    await driver.tryEach([
      ...[1, 2].map((counter) => anchor({ format: 'etalon-1', message: '42', counter, signature }, curve)),
      ...[key.sign('42'), 'AAAA', '!'].map((it) =>
        anchor({ format: 'fabpki', message: '42', counter: 1, signature: it }, curve),
      ),
      inOcmf(ocmf(key, payload()), curve),
      inOcmf(ocmf(P256, payload()), curve),
      anchor({ format: 'jws', message: jws(key, '{"counter":1}') }, curve),
      call('pki.anchorBatch', 'grid', { ...batch, signature: key.sign(batchStatement(batch)) }),
    ])
    for (const text of keyTexts(key)) await driver.ask('pki.keyOwner', text)
    for (const name of [curve, curve.replace('P', '')].filter((it) => it.startsWith('brainpool'))) {
      const SA = `ECDSA-${name}-SHA${curve.slice(10, 13)}`
      await driver.tryEach([inOcmf(ocmf(key, payload(), { SA }), curve)])
    }
  }
  const edwards = jws(keyAt('ed25519', 1), '{"counter":1}', '{"alg":"Ed25519"}')
  await driver.tryEach([anchor({ format: 'jws', message: edwards }, 'ed25519')])
}

function rsaKeys(): string[] {
  const node = (tag: string, hex: string): string => `${tag}82${(hex.length / 2).toString(16).padStart(4, '0')}${hex}`
  const moduli = [255, 256, 512, 513].map((bytes) => 'c5'.repeat(bytes))
  return [
    ...moduli,
    'c4'.repeat(256),
    ...['7f', '80'].map((first) => `${first}${'c5'.repeat(255)}`),
    '45'.repeat(256),
    `00${'c5'.repeat(256)}`,
  ].flatMap((n) => {
    const key = node('30', `${node('02', `00${n}`)}0203010001`)
    const jwk = (e: string): string => JSON.stringify({ kty: 'RSA', e, n: Buffer.from(n, 'hex').toString('base64url') })
    return [pemOf(node('30', `300d06092a864886f70d0101010500${node('03', `00${key}`)}`)), jwk('AQAB'), jwk('Aw')]
  })
}

async function keys(driver: Driver): Promise<void> {
  const key = keyAt('p256', 2)
  const texts = keyTexts(key).map(({ publicKey }) => publicKey)
  const [pem = '', der = ''] = texts.slice(4)
  const did = texts.at(-1) ?? ''
  const wrong = [
    ...[
      pem.replaceAll('PUBLIC', 'PRIVATE'),
      `${pem}x`,
      pemOf(''),
      pemOf('').replaceAll(/[\r\n]/g, ''),
      `${der}00`,
      der.slice(0, -2),
      ' ',
      `x${texts[8]}`,
    ],
    ...['{', '{}', '{"crv":"P-256"}', '{"crv":"P-256","x":"AA"}', '{"crv":"P-256","x":7}', '{"kty":"RSA","e":"AQAB"}'],
    ...[
      'did:web:a',
      'did:key:z',
      'did:key:z0',
      did.slice(0, -1),
      ...[128, 129].map((n) => `did:key:z${'2'.repeat(n)}`),
    ],
    ...['\u{1f600}'.repeat(750), `${'\u{1f600}'.repeat(750)}a`, `${der.slice(0, -64)}${'ff'.repeat(32)}`],
    ...ODD_CHARACTERS.flatMap((it) => [`${it}${der}`, `${der.slice(0, 8)}${it}${der.slice(8)}`]),
  ]
  const edwards = ['00'.repeat(32), `01${'00'.repeat(31)}`, `ed${'ff'.repeat(30)}7f`, `02${'00'.repeat(31)}`, '11']
  const given = [
    ...[...texts, ...wrong, ...rsaKeys()].map((publicKey) => ({ publicKey })),
    ...[key.key, der, `06${key.key.slice(2)}`, `07${key.key.slice(2)}`, '00'].flatMap((publicKey) =>
      ['p256', 'secp256k1', 'p384'].map((curve) => ({ publicKey, curve })),
    ),
    ...edwards.map((publicKey) => ({ publicKey, curve: 'ed25519' })),
    ...KEY_CURVES.flatMap((curve) => keyTexts(keyAt(curve, 3))),
    { pem, publicKey: pem },
    {},
  ]
  await driver.aside(() =>
    driver.block(given.map((it, i) => call('pki.propose', 'maker', { instrument: `k${i}`, type: 'meter', ...it }))),
  )
  await driver.ask('pki.keyOwner', { publicKey: rsaKeys()[3] })
}

/** Returns encodings of one signature of P-256: strict DER, its lenient forms, and broken ones. */
function signatureForms(text: string): string[] {
  const compact = Buffer.from(P256.signRaw(Buffer.from(text))).toString('hex')
  const [r, s] = [compact.slice(0, 64), compact.slice(64)]
  const node = (tag: string, hex: string): string => `${tag}${(hex.length / 2).toString(16).padStart(2, '0')}${hex}`
  const minimal = (hex: string): string => (hex >= '8' ? `00${hex}` : hex)
  const pair = (a: string, b: string): string => node('30', `${node('02', a)}${node('02', b)}`)
  const der = pair(minimal(r), minimal(s))
  const mirrored = (P256_ORDER - BigInt(`0x${s}`)).toString(16).padStart(64, '0')
  return [
    ...[der, pair(minimal(r), minimal(mirrored)), compact, pair(r, s), pair(r, mirrored), pair(`0000${r}`, `00${s}`)],
    ...[`3081${der.slice(2)}`, `${der}00`, der.slice(0, -2), `31${der.slice(2)}`, der.replace('02', '03'), pair('', s)],
    ...[
      pair('00', minimal(s)),
      pair(minimal(r), `00${P256_ORDER.toString(16)}`),
      pair(`01${r}`, minimal(s)),
      pair('01', '01'),
    ],
    node('30', `${der.slice(4)}00`),
    ...['7f', '80', '007f', '0080', '0000'].flatMap((it) => [pair(it, '01'), pair('01', it)]),
    ...['0201010202', '02010102', '020101', '02010102810101', '02050102'].map((it) => node('30', it)),
  ]
}

async function signatures(driver: Driver): Promise<void> {
  const base64 = Buffer.from(P256.sign(payload()), 'base64').toString('base64')
  const sections = [
    ...signatureForms(payload()).map((SD) => ({ SD })),
    ...[undefined, 7, '', 'x', 'abc', signatureForms(payload())[0]?.toUpperCase()].map((SD) => ({ SD })),
    ...[undefined, null, 7, 'ECDSA-secp256r1-SHA384', 'ECDSA-secp256r1-SHA1', 'ECDSA-p256-SHA256'].map((SA) => ({
      SA,
    })),
    ...['ECDSA-constructor-SHA256', 'xECDSA-secp256r1-SHA256', 'ECDSA-secp256r1-SHA256x'].map((SA) => ({ SA })),
    ...['application/x-der', 'der'].map((SM) => ({ SM })),
    ...['hex', 'base64', 'HEX'].flatMap((SE) => [{ SE }, { SE, SD: base64 }, { SE, SD: `${base64} ` }]),
  ]
  const plain = signatureForms('42').map((hex) => Buffer.from(hex, 'hex').toString('base64'))
  const [good = ''] = plain
  // The length of DER has its long form from 128 bytes on.
  const long = [61, 62, 63, 66, 67].flatMap((bytes) =>
    [62, 66].flatMap((other) => {
      const body = [bytes, other].map((n) => `02${n.toString(16)}${'01'.repeat(n)}`).join('')
      return ['30', '3081'].map((head) => `${head}${(body.length / 2).toString(16)}${body}`)
    }),
  )
  for (const SD of long) {
    const signature = Buffer.from(SD, 'hex').toString('base64')
    await driver.block([
      anchor({ format: 'fabpki', message: '42', counter: 1, signature }, 'p521'),
      inOcmf(ocmf(P256, payload(), { SA: 'ECDSA-secp521r1-SHA512', SD }), 'p521'),
    ])
  }
  await driver.tryEach([
    ...sections.map((section) => inOcmf(ocmf(P256, payload(), section))),
    ...[...plain, good.replaceAll('=', ''), `${good}\n`, good.replaceAll('/', '_'), undefined].map((signature) =>
      anchor({ format: 'fabpki', message: '42', counter: 1, signature }),
    ),
  ])
}

const oddTexts = (values: typeof ODD_READING): object[] =>
  Object.entries(values).flatMap(([name, list]) => list.map((value) => ({ [name]: value })))

async function ocmfRecords(driver: Driver): Promise<void> {
  const good = ocmf(P256, payload())
  const many = (count: number) => [READING, ...Array.from({ length: count - 1 }, () => ({}))]
  const payloads = [
    ...oddTexts(ODD_PAYLOAD).map(payload),
    ...oddTexts(ODD_READING).map((it) => payload({ RD: [{ ...READING, ...it }] })),
    ...[512, 513].map((count) => payload({ RD: many(count) })),
    ...[64, 65].map((length) => payload({ RD: [{ ...READING, RI: '1'.repeat(length), TX: 'C'.repeat(length) }] })),
    ...['', '{}', '[]', '{', payload({ ID: 'a|b' }), ` ${payload()}\n`],
  ]
  await driver.tryEach([
    ...payloads.map((text) => inOcmf(ocmf(P256, text))),
    ...['', 'OCMF|', 'OCMF||', 'OCMF|{}', 'OCMF|{}|', 'OCMF|{}|[]', good.toLowerCase()].map((it) => inOcmf(it)),
    ...ODD_CHARACTERS.flatMap((it) => [inOcmf(`${it}${good}`), inOcmf(`OCMF|{}|{${it}}`)]),
    ...[0, 1].map((more) => inOcmf(`${good.padEnd(32_766 + more)}\u{1f600}`)),
    inOcmf(ocmf(P256, payload({ ID: '€'.repeat(6_000) }))),
    // The refusal of the section with the signature quotes the reader of JSON.
    ...[
      ...ODD_JSON,
      'false',
      'tru',
      '{ }',
      '[ ]',
      '{"a" : 1 , "b" : [ 1 , 2 ] }',
      '{"a"}',
      '{"a":1,}',
      '[1',
      '{"a":1',
    ].map((it) => inOcmf(`OCMF|{}|{"a":${it}}`)),
    ...['{} x', `{"${'n'.repeat(40)}":1,"${'n'.repeat(40)}":1}`].map((it) => inOcmf(`OCMF|{}|${it}`)),
    ...[{ signature: 'a' }, { timeMs: 1 }, { clock: 'unknown' }, { counter: 1 }, { counter: 2 }].map((more) =>
      anchor({ format: 'ocmf', message: good, ...more }),
    ),
  ])
}

async function sessions(driver: Driver): Promise<void> {
  const reading = (changed: object) => ({ ...READING, ...changed })
  const laterOnes = [
    ...[...'BCXELRAPST'].map((TX) => ({ TX })),
    ...['1499', '1500', '1500.001'].map((RV) => ({ RV, RU: 'Wh' })),
    ...['mOhm', undefined].map((RU) => ({ RV: '1', RU, TX: 'E' })),
    ...[{ RV: undefined, TX: 'E', RU: 'Wh' }, { RI: '1-0:2.8.0', TX: 'E' }, { RV: '1', ST: 'E' }, { RV: '1.49' }],
    ...[...'SRIU'].flatMap((clock) => [-1, 0].map((ms) => ({ TM: ocmfTime(Date.UTC(2026, 0, 15, 12) + ms, clock) }))),
  ]
  for (const first of [{}, { TX: 'C', TM: READING.TM.replace('S', 'I') }]) {
    await driver.tryEach(laterOnes.map((later) => withReadings('T1', reading(first), reading(later))))
    await driver.aside(async () => {
      await driver.must(withReadings('T1', reading(first)))
      await driver.tryEach(laterOnes.map((later) => withReadings('T2', reading(later))))
    })
  }
  await driver.tryEach([
    ...OBIS_CODES.map((RI) => withReadings('T1', reading({ RI }), { RV: '1' })),
    ...['mOhm', 'MWh'].map((RU) => withReadings('T1', reading({ RU }), { RV: '1' })),
    withReadings('T1', ...[0, 1, 2, 3, 4, 5, 6, 7, 0, 8].map((e) => reading({ RI: `1-0:1.8.${e}` }))),
    withReadings('T1', reading({ EF: 'E' }), { RV: '2' }),
  ])
}

async function otherRecords(driver: Driver): Promise<void> {
  const claims = [
    ...['-1', '0', '1.0', '1.5', '1e1', '"1"', 'null', '9007199254740991', '9007199254740992'].flatMap((it) => [
      `{"counter":${it}}`,
      `{"iat":${it}}`,
    ]),
    ...['{"iat":1.0019}', '{"sub":7}', '{"sub":"p256"}', `{"sub":"${'s'.repeat(97)}"}`, '{', '42', ' {"counter":2}'],
  ]
  const headers = [
    ...[...Object.values(JWS_ALGORITHMS), 'RS256', 'RS384', 'RS512', 'none', 'constructor'].map(
      (it) => `{"alg":"${it}"}`,
    ),
    ...['{}', '[]', '{', '{"alg":7}', '{"alg":"ES256","crit":[]}', '{"alg":"ES256","b64":true}'],
    ...[768, 769].map((length) => '{"alg":"ES256"}'.padEnd(length)),
  ]
  const [header, body, seal] = jws(P256, '{"counter":1}').split('.')
  const broken = [
    [header, body],
    [header, body, seal, ''],
    ['!', body, seal],
    ['_w', body, seal],
    [header, '_w', seal],
  ]
  const quantities = [
    ...[
      '{"value":1.50,"unit":"\\\\metre"}',
      '{"value":"1"}',
      '{"unit":"\\\\metre"}',
      '{"value":null,"unit":"\\\\metre"}',
    ],
    ...['{"value":1,"unit":null}', ' {"value":1,"unit":"\\\\metre"}', '{"value":1,"unit":"\\\\metre"'],
    ...[32, 33].map((length) => {
      const expanded = { uncertainty: 1, coverageFactor: 2, coverageProbability: 1, distribution: 'd'.repeat(length) }
      return JSON.stringify({ value: 1, unit: '\\metre', ...expanded })
    }),
    ...OBIS_CODES.map((obis) => JSON.stringify({ value: 1, unit: '\\metre', obis })),
  ]
  const timed = (timeMs: number, clock: string): Call => {
    const signature = P256.sign(timedRecordStatement('p256', 1, timeMs, clock, '42'))
    return anchor({ format: 'etalon-2', message: '42', counter: 1, timeMs, clock, signature })
  }
  await driver.tryEach([
    ...claims.map((it) => inJws(jws(P256, it), { counter: it.includes('counter') ? undefined : 1 })),
    ...headers.map((it) => inJws(jws(P256, '{"counter":1}', it))),
    ...[...broken, [header, body, `${seal}==`], [header, body, 'AA']].map((parts) => inJws(parts.join('.'))),
    ...quantities.map((message) => anchor({ format: 'fabpki', message, counter: 0, signature: P256.sign(message) })),
    ...CLOCKS.flatMap((clock) => [5_000, 5_001].map((ms) => timed(driver.timeMs + ms, clock))),
    ...['etalon-1', 'etalon-2', 'fabpki'].flatMap((format) =>
      [{}, { timeMs: 1 }, { clock: 'unknown' }].map((more) => anchor({ format, message: '', signature: 'a', ...more })),
    ),
  ])
}

/** Every curve, form of a key and format of a record, at the limits of their readers. */
export async function pkiScenario(driver: Driver): Promise<void> {
  for (const part of [curves, keys, signatures, ocmfRecords, sessions, otherRecords, pkiLimits]) await part(driver)
  if (contractOf(driver, 'pki').version !== '2.0.0') await pkiField(driver)
  if ('transfer' in contractOf(driver, 'pki').methods) await pkiLife(driver)
  if ('byApproval' in contractOf(driver, 'pki').queries) await pkiRecall(driver)
  if (hasRegister(driver)) await pkiRegister(driver)
}
