import type { Random } from '../../../../src/base/random.ts'
import { mutation } from '../../evidence/proofs/mutate.ts'
import type { Options } from './cases.ts'
import { CHEATS, cheated, choicesOf, copyOf, payloadOf, secondVersion } from './dishonest.ts'
import { stateFile } from './ledger.ts'
import { DAY_MS, HOUR_MS, jwsRecord, Meter, ocmf, ocmfTime, type Signed, signatureOf, timedRecord } from './meter.ts'
import { CLOSING_HEIGHT, type Closing, type Form, seriesText } from './operator.ts'
import type { World } from './world.ts'

/** Random series on which verifiers must agree. Most changes come before the closing, so the proof holds. */

const SHIFTS_MS = [
  0,
  0,
  1,
  -1,
  60_000,
  HOUR_MS,
  -HOUR_MS,
  HOUR_MS + 1,
  6 * HOUR_MS,
  -6 * HOUR_MS,
  2 * DAY_MS,
  -2 * DAY_MS,
]
const ODD = ['null', '7', 'true', '[]', '{}', '""', `"${'G'.repeat(65)}"`]
const texts = (words: string): string[] => words.split(' ').map((it) => JSON.stringify(it))

/** Values for the members of a reading, in JSON. */
const MEMBERS = {
  RV: [
    ...[
      '0',
      '-0',
      '-5',
      '4.8e3',
      '47e+02',
      '1e60',
      '1E-60',
      '1e61',
      '1e001',
      '4720.0005',
      '9'.repeat(64),
      '9'.repeat(65),
    ],
    ...['" 4800.50\\u00a0"', '"\\u001c5"', ...texts('+04790 .5 5. 1,5 ٤ 1_0 NaN')],
  ],
  RU: texts('Wh Wh kwh MWh W varh'),
  RI: texts(
    '1-0:1.8.0 1-0:2.8.0 1-0:1.8.1 1-1:1.8.0*255 1-b:1.8.e 1-0:1.8.0.FF 1-0:1.8.0*ff 01-00:01.08.00*ff 01-00:10.08.00 0100010800FF 01-00:B2.08.00*FF 001-0:01.8.00 1-0:16.8.0 1-0:1.7.0 7-0:1.8.0 1-0:256.8.0 1-0:1.8.0*1 1.8.0',
  ),
  TX: texts('B B B E E L P C T X e BE'),
  ST: texts('unread M g Good'),
  EF: texts('E t'),
}

function withMember(payload: string, random: Random): string {
  const [name, values] = random.pick(Object.entries(MEMBERS))
  const readings = [...payload.matchAll(/\{"TM":[^{}]*\}/g)]
  const [old] = readings.length > 0 ? random.pick(readings) : ['\0']
  const rest = old.replace(new RegExp(`,"${name}":("[^"]*"|[^,}]*)`), '').slice(0, -1)
  const member = random.chance(0.1) ? '' : `,"${name}":${random.pick(random.chance(0.15) ? ODD : values)}`
  return payload.replace(old, () => `${rest}${member}}`)
}

const counterOf = (it: Signed): number => Number(/"PG":"[TF](\d+)/.exec(it.record.message)?.[1] ?? 1)

/** Signs the counter, the time and the last value of a record in another format. */
function converted(it: Signed, format: 'etalon-2' | 'jws', random: Random): Signed {
  const odd = (usual: string, others: readonly string[]) =>
    random.chance(0.03) ? random.pick([...others, ...ODD]) : usual
  const value = odd(/.*"RV":([\d.]+)/.exec(it.record.message)?.[1] ?? '1', MEMBERS.RV)
  const unit = odd('"\\\\kilo\\\\watt\\\\hour"', ['"\\\\watt\\\\hour"', '"kWh"'])
  const members = `"obis":${odd('"1-0:1.8.0"', MEMBERS.RI)},"value":${value},"unit":${unit}`
  const open = random.chance(0.02) ? ' {' : '{'
  if (format === 'etalon-2') return timedRecord(counterOf(it), it.timeMs, `${open}${members}}`, it.key)
  return jwsRecord(
    `${open}"counter":${odd(`${counterOf(it)}`, [])},"iat":${it.timeMs / 1_000},${members}}`,
    it.timeMs,
    it.key,
  )
}

const edited = (it: Signed, old: RegExp | string, text: string, timeMs = it.timeMs): Signed =>
  ocmf(payloadOf(it).replace(old, text), timeMs, it.key)

/** What is closed in the place of a record in OCMF. */
const CHANGES: readonly ((it: Signed, random: Random) => Signed[])[] = [
  () => [],
  (it) => [it, it],
  (it, random) => [it, secondVersion(it, random.pick([0, 1]), random.pick(SHIFTS_MS))],
  (it, random) => [secondVersion(it, random.pick([0, 0, 50, -50]), random.pick(SHIFTS_MS))],
  (it, random) => [secondVersion(it, 0, random.pick(SHIFTS_MS))],
  ...Array.from({ length: 6 }, () => (it: Signed, random: Random) => [
    ocmf(withMember(payloadOf(it), random), it.timeMs, it.key),
  ]),
  (it, random) => [
    edited(it, /(?<="PG":")\w+/, random.pick([...'FFTTX']) + (counterOf(it) + random.pick([-9, -1, 0, 1, 50]))),
  ],
  (it, random) => {
    const first = `{"TM":"${random.chance(0.9) ? ocmfTime(it.timeMs + random.pick(SHIFTS_MS)) : 'soon S'}","RV":4750,"RU":"kWh","ST":"G"}`
    return [edited(it, '"RD":[', `"RD":[${withMember(first.replace('}', ',"RI":"1-0:1.8.0"}'), random)},`)]
  },
  (it, random) => [
    edited(it, /\]\}$/, `,${random.pick(['{"RV":4800}', '{"RV":5,"RI":"1-0:2.8.0"}', '{"TX":"E"}', '3'])}]}`),
  ],
  (it, random) => [edited(it, '"MS":"M-1"', random.pick(['"MS":"M-2"', '"GS":"G","MS":"M-1"', '"MS":""', '"GS":7']))],
  (it) => [edited(it, /"RI":"[^"]*"/g, '"RI":"1-0:98.8.0"')],
  (it, random) => [edited(it, '"RD":', `"CI":${random.pick(['"XX*A*E1*1"', '"CP 2"', '" "', '7'])},"RD":`)],
  (it) => [edited(it, /"TM":"20\d\d([^ ]*) S/g, '"TM":"1970$1 U', 0)],
  (it) => [edited(it, '"ST":"G"', '"ST":"G","EF":"t"')],
  (it, random) => [edited(it, '+0100 S', random.pick(['+01:00 S', '+0100 I', '+0100 R']))],
  (it, random) => [edited(it, ' S"', ' U"', random.pick([0, 0, it.timeMs]))],
  (it, random) => [
    { ...it, ...random.pick([{ key: 1 }, { key: 2 }, { key: 3 }, { timeMs: 0 }, { timeMs: 0 }, { timeMs: 1 }]) },
  ],
  (it, random) => [
    {
      ...it,
      record: { ...it.record, ...random.pick([{ counter: counterOf(it) }, { counter: 0 }, { message: 'OCMF' }]) },
    },
  ],
  (it, random) => [converted(it, random.pick(['etalon-2', 'jws'] as const), random)],
  ({ key }) => [
    { timeMs: 0, key, record: { format: 'fabpki', message: '7', counter: 9, signature: signatureOf(key, '7') } },
  ],
]

function addEvent(meter: Meter, timeMs: () => number, random: Random): void {
  const others = ['org0', 'org0', 'org2']
  const [event, more] = random.pick([
    ['installed', { predecessor: 'meter-6' }],
    ['exchanged', { successor: 'meter-8' }],
    ['verified', { untilMs: timeMs() }],
    ['transferred', { from: random.pick(others), to: random.pick(others) }],
    [random.pick(['suspended', 'resumed', 'seal-broken'] as const), {}],
    [random.pick(['revoked', 'retired'] as const), { key: 1 }],
  ] as const)
  const sinceMs = timeMs()
  meter.event(event, sinceMs, more)
  if (event === 'suspended' || event === 'seal-broken') {
    if (random.chance(0.7)) meter.event(event === 'suspended' ? 'resumed' : 'seal-renewed', sinceMs + 2)
  }
}

export function seriesMutation(world: World, random: Random): { readonly text: string; readonly options: Options } {
  const kind = random.below(20)
  if (kind < 2) return { text: JSON.stringify(cheated(world, random.pick(CHEATS)[2], random)), options: {} }
  if (kind < 3) return { text: JSON.stringify(random.pick(random.pick(choicesOf(world))())), options: {} }
  const sometimes = <T extends object>(chance: number, make: () => T): Partial<T> =>
    random.chance(chance) ? make() : {}
  const { fromMs, toMs } = world
  const near = world.meter.records.filter(({ timeMs }) => timeMs > fromMs - DAY_MS / 2 && timeMs < toMs + DAY_MS / 2)
  const timeMs = () => random.pick([fromMs, toMs, random.pick(near).timeMs]) + random.pick(SHIFTS_MS)
  const meter = Object.assign(new Meter(), { key: world.meter.key, history: [...world.meter.history] })
  if (random.chance(0.2)) meter.serial = random.pick(['M-1', 'M-1', 'M-2'])
  while (random.chance(0.2)) addEvent(meter, timeMs, random)
  // No record is signed in these two milliseconds.
  if (kind === 6) meter.event('seal-broken', fromMs + 7).event('seal-renewed', fromMs + 9)
  if (kind === 12) {
    meter.event('rejected', fromMs + 7).event('seal-broken', fromMs + 7, { derived: true })
    meter.event('passed', fromMs + 9).event('seal-renewed', fromMs + 9, { derived: true })
  }
  if (kind === 7) meter.event('suspended', fromMs + 7).event('resumed', fromMs + 9)

  const changed = new Map(Array.from({ length: random.below(4) }, () => [random.pick(near), random.pick(CHANGES)]))
  const ofOtherUser = (it: Signed) => [
    edited(it, '"RD":', `"ID":${random.pick(random.chance(0.7) ? texts('ann bob') : ['" "', ...ODD])},"RD":`),
  ]
  for (const it of kind === 4 || kind === 5 ? near : []) if (random.chance(0.8)) changed.set(it, ofOtherUser)
  const format = kind === 3 ? random.pick(['etalon-2', 'jws'] as const) : undefined
  const closings = copyOf(world.closings)
  for (const closing of closings) {
    closing.records = closing.records.flatMap(
      (it) => changed.get(it)?.(it, random) ?? (format && near.includes(it) ? converted(it, format, random) : it),
    )
  }
  if (random.chance(0.1)) random.pick(closings).records.push(...random.pick(closings).records.splice(0, 1))
  if (random.chance(0.1)) (random.pick(closings) as Closing).timeMs = timeMs()
  const oddForms = random.pick([0, 0, 0, 0.1])
  const showsAll = random.chance(0.3)
  const form = (_: Signed, usual: Form): Form =>
    random.chance(oddForms) ? random.pick(['timed', 'timed', 'hidden'] as const) : showsAll ? 'shown' : usual
  const text = seriesText(meter, fromMs, toMs, {
    ...{ closings, form, neighbours: random.below(3) },
    ...sometimes(0.15, () => ({ start: random.below(closings.length) })),
    ...sometimes(0.05, () => ({ archive: { archive: 1 + random.below(2), openedMs: timeMs() } })),
    ...sometimes(0.05, () => ({ height: CLOSING_HEIGHT - 1 })),
  })
  const options = {
    ...sometimes(0.15, () => ({ fromMs: timeMs() })),
    ...sometimes(0.15, () => ({ toMs: timeMs() })),
    ...sometimes(0.15, () => ({
      register: random.pick(['1.8.0', '2.8.0', '1.8.e', '', JSON.parse(random.pick(MEMBERS.RI))]),
    })),
    ...sometimes(0.15, () => ({ session: random.chance(0.3) ? (true as const) : timeMs() })),
    ...sometimes(0.05, () => ({ serial: random.pick(['m-1', 'M-2', 'eter-7', 'ß', '']) })),
    ...sometimes(0.08, () => ({ user: random.pick(['1f2d3a4b', 'nobody', '']) })),
    ...sometimes(0.05, () => ({ outlet: random.pick(['xxae11', '2', '']) })),
    ...sometimes(0.5, () => ({ billed: billOf(world.trueWh, random) })),
    ...sometimes(0.1, () => {
      addEvent(meter, timeMs, random)
      return {
        proof: stateFile('pki/instruments/meter-7', meter.state, CLOSING_HEIGHT + random.pick([-1, 0, 1]), toMs),
      }
    }),
  }
  if (kind < 18) return { text, options }
  const [at, length, insert] = mutation(random, text)
  return { text: text.slice(0, at) + insert + text.slice(at + length), options }
}

function billOf(wh: number, random: Random): string {
  const [divisor, unit] = random.pick([
    [1, 'Wh'],
    [1e3, 'kWh'],
    [1e3, 'kWh'],
    [1e3, 'KWH'],
    [1e6, 'MWh'],
  ] as const)
  const amount = `${(wh / divisor).toFixed(random.below(5))}${random.pick(['', ' ', ' ', '\u00a0'])}${unit}`
  if (random.chance(0.9)) return amount
  return random.pick([amount.replace('.', ','), ` ${amount}\n`, `-${amount}`, amount.toLowerCase(), `${amount}\u001c`])
}
