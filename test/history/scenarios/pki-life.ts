import {
  recordStatement,
  rotationStatement,
  timedRecordStatement,
} from '../../../src/metrology/rules/pki/statements.ts'
import { newKey } from '../../contracts/pki-support.ts'
import { edl40Sml, LOCAL_2026 } from '../../support/meter-records.ts'
import type { Call, Driver } from '../driver.ts'
import { call, enact, keyAt } from '../generate/network.ts'
import { ocmf } from '../generate/records.ts'
import { enliven } from './pki-limits.ts'

/** What pki has from version 2.2.0 on. */

const keyOf = (seed: number) => keyAt('p256', 800 + seed)
const KEY = keyOf(0)
const hash = (byte: string): string => byte.repeat(32)

const on = (method: string, from: string, args: object = {}): Call =>
  call(`pki.${method}`, from, { instrument: 'old', ...args })

/** One call of each method of the legal life. Each succeeds on the instruments `old` and `next`. */
const lifeCalls = ({ timeMs }: Driver, more: object = {}): Call[] => [
  on('setVerification', 'body', { untilMs: 2 * timeMs, ...more }),
  on('correctSerial', 'body', { serial: 'S/2', reason: 'r', ...more }),
  on('correctEndorsement', 'ptb', { sinceMs: 7, reason: 'r', ...more }),
  on('exchange', 'maker', { successor: 'next', sinceMs: timeMs, ...more }),
  on('transfer', 'maker', { operator: 'grid', ...more }),
]

/** Anchors a record on the current state, and asks for its verdict. */
async function judge(driver: Driver, record: object): Promise<void> {
  await driver.tryEach([on('anchor', 'maker', record)])
  for (const more of [{}, { knownAtHeight: driver.height - 1 }, { timeMs: driver.timeMs }])
    await driver.ask('pki.verify', { instrument: 'old', ...more, ...record })
}

const untimed = (counter: number, key = KEY) => ({
  ...{ format: 'etalon-1', message: '42', counter },
  signature: key.sign(recordStatement('old', counter, '42')),
})

const timed = (timeMs: number, clock = 'synchronized') => ({
  ...{ format: 'etalon-2', message: '42', counter: 1, timeMs, clock },
  signature: KEY.sign(timedRecordStatement('old', 1, timeMs, clock, '42')),
})

async function callers(driver: Driver): Promise<void> {
  const calls = lifeCalls(driver)
  await driver.tryEach([
    ...['inmetro', 'ptb', 'body', 'maker', 'grid'].flatMap((from) => calls.map((it) => ({ ...it, from }))),
    ...calls.map((it) => ({ ...it, client: 'collector' })),
    ...lifeCalls(driver, { instrument: 'none' }),
    ...[0, 1].flatMap((ms) => lifeCalls(driver, { sinceMs: driver.timeMs + ms })),
    ...[1, 2].map((key) => on('correctEndorsement', 'ptb', { key, sinceMs: 7, reason: 'r' })),
    on('correctEndorsement', 'body', { key: 1, sinceMs: 7, reason: 'r' }),
    on('transfer', 'maker', { operator: 'nobody' }),
  ])
  for (const it of calls) await driver.aside(() => driver.block([it, it]))
  await driver.must(call('pki.propose', 'rival', { instrument: 'own', type: 't', ...newKey('own', keyOf(2), 'rival') }))
  await driver.tryEach(lifeCalls(driver, { instrument: 'own' }).map((it) => ({ ...it, from: 'rival' })))
  await enact(driver, { kind: 'expel', organization: 'oil' })
  await driver.block([on('transfer', 'maker', { operator: 'oil' })])
}

/** A history is full by the number of its events, or by their length. */
async function fullHistory(driver: Driver): Promise<void> {
  const correction = (i: number, text: string): Call =>
    on('correctSerial', 'body', { serial: `${i}${text.repeat(62)}`, reason: text.repeat(128) || 'r' })
  for (const text of ['', 'a', '€', '\u{1f600}']) {
    await driver.aside(async () => {
      await driver.block(Array.from({ length: 90 }, (_, i) => correction(i, text)))
      await driver.tryEach(lifeCalls(driver))
    })
  }
}

async function periods(driver: Driver): Promise<void> {
  const [sinceMs, untilMs] = [driver.timeMs - 9_000, driver.timeMs + 9_000]
  const verification = (args: object): Call => on('setVerification', 'body', args)
  await driver.tryAround(untilMs, verification({ untilMs }))
  await driver.must(verification({ sinceMs, untilMs }))
  await driver.tryEach([{}, { sinceMs }, { sinceMs: sinceMs + 1 }].map((it) => verification({ untilMs, ...it })))
  await driver.tryAround(untilMs, on('anchor', 'maker', untimed(1)))
  driver.timeMs = untilMs + 9_000
  for (const ms of [-1, 0])
    for (const clock of ['synchronized', 'unknown']) await judge(driver, timed(untilMs + ms, clock))
  await judge(driver, untimed(1))
  await driver.must(verification({ sinceMs: untilMs + 5, untilMs: 2 * untilMs }))
  for (const ms of [4, 5]) await judge(driver, timed(untilMs + ms))
  // This record has no signed zone. The instrument is that of the first scenario.
  const local = { instrument: 'secp192r1', format: 'sml', message: edl40Sml(keyAt('secp192r1', 1)) }
  for (const ms of [-14, 0, 12].flatMap((hours) => [0, 1].map((more) => hours * 3_600_000 + more))) {
    await driver.aside(async () => {
      await driver.must(verification({ instrument: local.instrument, sinceMs: 0, untilMs: LOCAL_2026 * 1_000 + ms }))
      await judge(driver, local)
    })
  }
}

async function exchanges(driver: Driver): Promise<void> {
  const exchange = (instrument: string, successor: string, sinceMs = driver.timeMs): Call =>
    on('exchange', 'maker', { instrument, successor, sinceMs })
  await driver.must(
    ...enliven('third', keyOf(2)),
    on('addKey', 'maker', { ...newKey('old', keyOf(3)), usages: ['tls'] }),
  )
  await driver.tryEach([exchange('old', 'old'), exchange('old', 'none')])
  const transferMs = driver.timeMs
  for (const before of [
    [on('retire', 'maker')],
    [on('retire', 'maker', { instrument: 'next' })],
    [on('revoke', 'inmetro', { instrument: 'next', reason: 'r', invalidSinceMs: 0 })],
    [on('transfer', 'maker', { instrument: 'next', operator: 'grid' })],
    [on('transfer', 'maker', { operator: 'grid' }), on('transfer', 'grid', { operator: 'maker' })],
  ]) {
    await driver.aside(async () => {
      await driver.must(...before)
      await driver.tryEach([-1, 0].map((ms) => exchange('old', 'next', transferMs + ms)))
    })
  }
  const sinceMs = driver.timeMs - 500
  await driver.must(exchange('old', 'next', sinceMs))
  for (const ms of [0, 1]) await judge(driver, timed(sinceMs + ms))
  const pairs = [
    ['old', 'third'],
    ['third', 'next'],
    ['next', 'third'],
    ['third', 'old'],
  ] as const
  await driver.tryEach(pairs.flatMap(([old, next]) => [-1, 0].map((ms) => exchange(old, next, sinceMs + ms))))
}

async function endorsements(driver: Driver): Promise<void> {
  for (const sinceMs of [5_000, 2_000, 3_000, 0]) {
    await driver.must(on('correctEndorsement', 'ptb', { sinceMs, reason: 'r' }))
    for (const ms of [1_999, 2_000, 4_999, 5_000]) await driver.ask('pki.statusAt', { instrument: 'old', timeMs: ms })
  }
}

async function expiries(driver: Driver): Promise<void> {
  const endMs = driver.timeMs + 60_000
  const instrument = 'ending'
  const successors = (more: object = {}): Call[] => {
    const offered = { instrument, ...newKey(instrument, keyOf(5)), ...more }
    const replaced = { ...offered, ...newKey(instrument, keyOf(5), 'inmetro'), reason: 'r', invalidSinceMs: 0 }
    return [
      on('rotate', 'maker', { ...offered, coSignature: keyOf(4).sign(rotationStatement(instrument, keyOf(5).key)) }),
      on('emergencyRotate', 'inmetro', replaced),
      ...[undefined, ['tls'], ['tls', 'measure']].map((usages) => on('addKey', 'maker', { ...offered, usages })),
    ]
  }
  const tryUntil = (ms: number) =>
    driver.tryEach([undefined, ms - 1, ms, ms + 1].flatMap((validUntilMs) => successors({ validUntilMs })))
  await driver.must(...enliven(instrument, keyOf(4), { validUntilMs: endMs }))
  await tryUntil(endMs)
  for (const it of successors()) await driver.tryAround(endMs, it)
  driver.timeMs = endMs + 1_000
  await driver.must(on('setVerification', 'body', { instrument, untilMs: endMs + 60_000 }))
  await tryUntil(endMs + 60_000)
}

/** Each earlier version registers instruments and anchors records, on which this one then works. */
async function earlierVersions(driver: Driver): Promise<void> {
  const { BUILT_IN_CONTRACTS, codeHashOf, suite } = driver.build
  async function switchTo(version = driver.genesis.contracts?.pki): Promise<void> {
    const found = BUILT_IN_CONTRACTS.find((it) => it.name === 'pki' && it.version === version)
    await enact(driver, {
      kind: 'contract',
      contract: 'pki',
      version,
      code: found && codeHashOf(found, suite),
      from: 0,
    })
    driver.height += 100
  }
  const coSignature = KEY.sign(rotationStatement('old', keyOf(3).key))
  for (const version of ['2.0.0', '2.1.0']) {
    await driver.aside(async () => {
      await switchTo(version)
      await driver.must(on('anchor', 'maker', untimed(1)), ...enliven('unlisted', keyOf(2)))
      await switchTo()
      await driver.tryEach([1, 3].map((counter) => on('anchor', 'maker', untimed(counter))))
      await driver.tryEach(lifeCalls(driver, { instrument: 'unlisted' }))
      await driver.tryEach([on('exchange', 'maker', { successor: 'unlisted', sinceMs: 0 })])
      for (const it of [{}, { limit: 2 }, { after: 'next' }]) await driver.ask('pki.bySerial', { serial: 'S-1', ...it })
      await driver.must(on('rotate', 'maker', { ...newKey('old', keyOf(3)), coSignature }))
      await driver.must(on('anchor', 'maker', untimed(1, keyOf(3))))
      await driver.ask('pki.instrument', { instrument: 'old' })
    })
  }
}

async function isoTimes(driver: Driver): Promise<void> {
  const decimals = ['', '.', ',5', '.25', ',0019', '.123456789', '.1234567890']
  const zones = ['', 'Z', 'z', '+01', '-0130', '+01:00', '+01:', '+1', '+14:00', '+15', '-00:60', 'Z0']
  for (const end of [...decimals.map((it) => `${it}Z`), ...zones]) {
    const RD = [{ TM: `2026-01-15T12:00:00${end} S`, TX: 'B', RV: 1, RI: '1-0:1.8.0', RU: 'kWh', ST: 'G' }]
    await judge(driver, { format: 'ocmf', message: ocmf(KEY, JSON.stringify({ FV: '1.0', GS: 'S-1', PG: 'T1', RD })) })
  }
}

async function archives(driver: Driver): Promise<void> {
  const open = (archive: number, id: string, from = 'grid'): Call =>
    call('pki.openArchive', from, { archive, id: hash(id) })
  const close = (id: string, closing: number, previous: string, root: string): Call =>
    call('pki.closeArchive', 'grid', { id: hash(id), closing, previous: hash(previous), root: hash(root) })
  for (const it of [
    ...[close('aa', 1, '00', '01'), open(2, 'aa'), open(1, 'aa'), open(1, 'bb'), open(1, 'aa', 'oil')],
    ...[close('bb', 1, '00', '01'), close('aa', 2, '00', '01'), close('aa', 1, '01', '01'), close('aa', 1, '00', '01')],
    ...[close('aa', 1, '00', '01'), close('aa', 2, '00', '02'), close('aa', 2, '01', '02')],
    ...[open(2, 'bb'), close('aa', 3, '02', '03'), close('bb', 1, '00', '01')],
  ])
    await driver.block([it])
  for (const archive of [1, 2, 3]) await driver.ask('pki.archive', { organization: 'grid', archive })
  for (const page of [{}, { limit: 1 }, { after: 'grid' }]) await driver.ask('pki.archives', page)
}

export async function pkiLife(driver: Driver): Promise<void> {
  await driver.must(...enliven('old', KEY), ...enliven('next', keyOf(1)))
  for (const part of [
    callers,
    fullHistory,
    periods,
    exchanges,
    endorsements,
    expiries,
    earlierVersions,
    isoTimes,
    archives,
  ])
    await driver.aside(() => part(driver))
}
