import { rotationStatement } from '../../../src/metrology/rules/pki/statements.ts'
import { newKey } from '../../contracts/pki-support.ts'
import type { Call, Driver } from '../driver.ts'
import { call, DAY_MS, keyAt } from '../generate/network.ts'
import { enliven } from './pki-limits.ts'
import { switchTo } from './pki-recall.ts'

/** What pki has from version 2.4.0 on. Each part starts with a scale without keys, a meter with one, and a licence. */

const [SCALE, METER, REPAIRER] = ['watch::1', 'inspected', 'watch::R-1']
const HOUR_MS = 3_600_000
const LICENCE_TERMS_MAX = 32
const OPEN_SUSPENSIONS_MAX = 16
const keyOf = (seed: number) => keyAt('p256', 870 + seed)

const on = (method: string, instrument: string, args: object = {}, from = 'watch'): Call =>
  call(`pki.${method}`, from, { instrument, ...args })

const license = ({ timeMs }: Driver, args: object = {}, from = 'watch'): Call =>
  call('pki.license', from, {
    ...{ repairer: REPAIRER, kinds: ['scale', 'meter'], sinceMs: 0, untilMs: timeMs + DAY_MS },
    ...{ organization: 'lab', verifyWithinMs: 30 * DAY_MS, ...args },
  })

const revoke = (args: object = {}, from = 'watch'): Call =>
  call('pki.revokeLicence', from, { repairer: REPAIRER, reason: 'r', ...args })

/** One call of each method that changes an instrument's condition. */
const conditionCalls = ({ timeMs }: Driver, instrument: string, more: object = {}, from = 'watch'): Call[] =>
  [
    ['inspect', { passed: true, untilMs: timeMs + DAY_MS }] as const,
    ['inspect', { passed: false }] as const,
    ['repair', { repairer: REPAIRER }] as const,
    ['breakSeal', { reason: 'r' }] as const,
    ['renewSeal', { seals: ['S'] }] as const,
    ['setVerification', { untilMs: timeMs + DAY_MS }] as const,
  ].map(([method, args]) => on(method, instrument, { ...args, ...more }, from))

const withdrawals = (driver: Driver, instrument: string, from = 'watch'): Call[] =>
  (driver.get<{ history: unknown[] }>(`pki/instruments/${instrument}`)?.history ?? [0]).map((_, entry) =>
    on('withdrawEntry', instrument, { entry, reason: 'r' }, from),
  )

async function entries(driver: Driver): Promise<void> {
  const enter = (args: object, from = 'watch'): Call => on('enter', SCALE, { type: 'scale', ...args }, from)
  const changes = (): Call[] => [
    ...[{}, { serial: 'S-2' }, { removed: true }, { place: 'north/7', removed: true }].map((it) => enter(it)),
    ...['watch', 'inmetro', 'body'].flatMap((from) => [
      enter({ holder: 'K-1' }, from),
      on('retire', SCALE, {}, from),
      on('transfer', SCALE, { operator: 'grid' }, from),
    ]),
  ]
  await driver.tryEach([
    ...changes(),
    ...['inmetro::1', 'plain', 'watch::', METER].map((instrument) => enter({ instrument })),
    enter({ instrument: 'watch::2', removed: true }),
    on('retire', SCALE, { key: 1 }),
    on('propose', 'watch::2', { type: 'meter', ...newKey('watch::2', keyOf(1)) }, 'maker'),
    on('exchange', METER, { successor: SCALE, sinceMs: driver.timeMs }, 'maker'),
    on('addKey', SCALE, newKey(SCALE, keyOf(1), 'watch')),
    on('revoke', SCALE, { reason: 'r', invalidSinceMs: 0 }, 'inmetro'),
  ])
  const removedMs = driver.timeMs
  await driver.must(on('retire', SCALE))
  await driver.tryEach(changes())
  for (const sinceMs of [removedMs - 1, removedMs])
    await driver.tryEach([
      ...conditionCalls(driver, SCALE, { sinceMs }),
      on('suspend', SCALE, { reason: 'r', sinceMs }),
    ])
}

async function visits(driver: Driver): Promise<void> {
  const sinceMs = driver.timeMs - 2 * DAY_MS
  const odd = [
    ...[0, 1].map((ms) => ({ sinceMs: driver.timeMs + ms })),
    ...[-1, 26 * HOUR_MS - 1, 26 * HOUR_MS].map((ms) => ({ sinceMs, latestMs: sinceMs + ms })),
    ...[0, 1].flatMap((ms) => ['dueMs', 'untilMs'].map((name) => ({ sinceMs, [name]: sinceMs + ms }))),
    { sinceMs: driver.timeMs - 1, latestMs: driver.timeMs + HOUR_MS },
    { instrument: 'none' },
  ]
  await driver.tryEach(odd.flatMap((it) => conditionCalls(driver, SCALE, it)))
  await driver.tryEach(withdrawals(driver, 'none'))
  for (const it of conditionCalls(driver, SCALE, { sinceMs })) await driver.aside(() => driver.block([it, it]))
  await driver.must(on('inspect', SCALE, { passed: false }), on('transfer', SCALE, { operator: 'body' }))
  for (const from of ['body', 'lab', 'grid'])
    await driver.tryEach([...conditionCalls(driver, SCALE, {}, from), ...withdrawals(driver, SCALE, from)])
}

/** Each pair of events, in both orders of their dates and on one day. A meter's keys need derived entries for them. */
async function pairs(driver: Driver): Promise<void> {
  const at = (days: number) => conditionCalls(driver, METER, { sinceMs: driver.timeMs - days * DAY_MS })
  const [earlier, same, later] = [at(3), at(2), at(1)]
  for (const first of same) {
    await driver.aside(async () => {
      await driver.must(first)
      await driver.tryEach([...earlier, ...same])
      for (const second of later) {
        await driver.aside(async () => {
          await driver.block([second])
          await driver.tryEach(withdrawals(driver, METER).slice(2))
        })
      }
    })
  }
}

async function deadlines(driver: Driver): Promise<void> {
  const sinceMs = driver.timeMs - 3 * DAY_MS
  const day = { sinceMs, latestMs: sinceMs + DAY_MS - 1 }
  await driver.must(on('inspect', SCALE, { passed: false, ...day }))
  await driver.must(on('repair', SCALE, { repairer: REPAIRER, order: 1, ...day }, 'lab'))
  for (const ms of [-1, 0, 31 * DAY_MS - 1, 31 * DAY_MS]) {
    await driver.ask('pki.legalStatus', { instrument: SCALE, timeMs: sinceMs + ms })
    await driver.ask('pki.register', { timeMs: sinceMs + ms, registrar: 'watch', onlyDue: true })
  }
  await driver.ask('pki.legalStatus', { instrument: 'none', timeMs: 0 })
}

async function licences(driver: Driver): Promise<void> {
  const repairs = ['watch', 'lab', 'grid'].flatMap((from) =>
    [{}, { sinceMs: 5 }, { dueMs: 2 * driver.timeMs }].map((it) =>
      on('repair', SCALE, { repairer: REPAIRER, ...it }, from),
    ),
  )
  const odd = [{ repairer: 'R' }, { organization: 'watch' }, { organization: 'nobody' }, { untilMs: 0 }]
  await driver.tryEach([...odd.map((it) => license(driver, it)), revoke({ repairer: 'watch::none' })])
  await driver.tryEach([...repairs, on('repair', SCALE, { repairer: 'watch::none' })])
  await driver.aside(async () => {
    await driver.must(license(driver, { repairer: 'inmetro::R', organization: 'ptb' }, 'inmetro'))
    for (const from of ['watch', 'ptb'])
      await driver.tryEach([
        license(driver, { repairer: 'inmetro::R' }, from),
        revoke({ repairer: 'inmetro::R' }, from),
      ])
  })
  const untilMs = driver.timeMs + 60_000
  const term = license(driver, { sinceMs: 9, untilMs, kinds: ['scale', 'scale'] })
  await driver.block([term, term])
  for (const it of repairs.slice(0, 5)) await driver.tryAround(untilMs, it)
  await driver.block(Array.from({ length: LICENCE_TERMS_MAX - 1 }, (_, i) => license(driver, { sinceMs: 10 + i })))
  await driver.block([100, 100, 101, 99].map((sinceMs) => revoke({ sinceMs })))
  await driver.tryEach(repairs)
  for (const repairer of [REPAIRER, 'none']) await driver.ask('pki.licence', { repairer })
  for (const timeMs of [98, 99]) await driver.ask('pki.licences', { timeMs })
}

async function cases(driver: Driver): Promise<void> {
  const suspend = (from: string, name: string, args: object = {}): Call =>
    on('suspend', METER, { reason: 'r', case: name, ...args }, from)
  const sinceMs = driver.timeMs - 9_000
  const meant = [
    {},
    { case: 'a' },
    { case: 'b' },
    { case: 'a', imposedBy: 'body' },
    { case: 'a', sinceMs: sinceMs - 1 },
  ]
  const resumptions = ['watch', 'body', 'inmetro'].flatMap((from) => meant.map((it) => on('resume', METER, it, from)))
  for (const it of [
    suspend('watch', 'a', { sinceMs }),
    suspend('body', 'a', { sinceMs, reserved: true }),
    suspend('watch', 'b', { sinceMs }),
    on('resume', METER, { case: 'a' }),
    on('resume', METER, { case: 'b' }),
  ]) {
    await driver.block([it, it])
    await driver.tryEach(resumptions)
  }
  const many = (from: string) => Array.from({ length: OPEN_SUSPENSIONS_MAX / 2 + 1 }, (_, i) => suspend(from, `${i}`))
  await driver.block(['watch', 'ptb', 'inmetro'].flatMap(many))
}

/** A repairer's room ends first, then that of the authorities, and then that for bans and revocations. */
async function fullHistory(driver: Driver): Promise<void> {
  // The longest mark fills the history with the fewest entries.
  const repairer = 'watch::'.padEnd(96, 'R')
  const many = (length: number, make: (number: number) => Call) => Array.from({ length }, (_, i) => make(i + 1))
  const repair = (sinceMs: number, from: string): Call => on('repair', METER, { repairer, sinceMs }, from)
  const rotation = (seed: number): Call => {
    const coSignature = keyOf(seed - 1).sign(rotationStatement(METER, keyOf(seed).key))
    return on('rotate', METER, { ...newKey(METER, keyOf(seed)), coSignature }, 'maker')
  }
  // Each key can be revoked eight times.
  const revocations = (key: number): Call[] =>
    many(8, (ms) => on('revoke', METER, { key, reason: 'r', invalidSinceMs: driver.timeMs - ms }, 'inmetro'))
  const replacement = { ...newKey(METER, keyOf(8), 'inmetro'), reason: 'r', invalidSinceMs: 0 }
  const calls = [
    ...conditionCalls(driver, METER),
    on('withdrawEntry', METER, { entry: 90, reason: 'r' }),
    on('resume', METER, { key: 8 }),
    on('suspend', METER, { reason: 'other' }),
    on('emergencyRotate', METER, replacement, 'inmetro'),
  ]
  await driver.must(license(driver, { repairer, verifyWithinMs: undefined }), ...many(7, rotation))
  await driver.block(many(88, (ms) => repair(ms, 'lab')))
  await driver.tryEach([rotation(8)])
  await driver.must(on('suspend', METER, { key: 8, reason: 'r' }))
  await driver.block(many(110, (ms) => repair(100 + ms, 'watch')))
  await driver.block(many(3, (sinceMs) => on('renewSeal', METER, { seals: ['S'], sinceMs })))
  await driver.tryEach(calls)
  await driver.block([1, 2, 3, 4, 5, 6, 7].flatMap(revocations))
  await driver.tryEach(calls)
}

/** An early pass makes the contract restate every later period of a meter, up to a limit. */
async function restatements(driver: Driver): Promise<void> {
  for (let sinceMs = 10; sinceMs < 60; sinceMs++) {
    await driver.must(on('inspect', METER, { passed: true, sinceMs, untilMs: driver.timeMs + DAY_MS }))
    if (sinceMs >= 54) await driver.tryEach([on('inspect', METER, { passed: true, sinceMs: 1, untilMs: 5 })])
  }
}

/** Each new method is the first to change an instrument of 2.1.0. Version 2.3.0 then reads what they stored. */
async function otherVersions(driver: Driver): Promise<void> {
  await switchTo(driver, '2.1.0')
  const approval = { approval: 'DE/old', type: 'meter' }
  await driver.must(
    call('pki.approveType', 'ptb', { ...approval, manufacturer: 'maker', documentHash: 'ab'.repeat(32) }),
  )
  await driver.must(...enliven('watch::old', keyOf(1), approval), on('breakSeal', 'watch::old', { reason: 'r' }))
  await switchTo(driver)
  const calls = conditionCalls(driver, 'watch::old')
  await driver.tryEach([...calls, ...withdrawals(driver, 'watch::old'), on('enter', 'watch::old', { type: 'scale' })])
  await driver.must(on('inspect', METER, { passed: false }))
  await switchTo(driver, '2.3.0')
  for (const instrument of [SCALE, METER]) await driver.ask('pki.statusAt', { instrument, timeMs: driver.timeMs })
  await driver.must(on('renewSeal', METER, { seals: ['S'] }))
  await switchTo(driver)
  await driver.tryEach(conditionCalls(driver, METER))
  await driver.ask('pki.legalStatus', { instrument: METER, timeMs: driver.timeMs })
}

export async function pkiRegister(driver: Driver): Promise<void> {
  await driver.must(on('enter', SCALE, { type: 'scale' }), ...enliven(METER, keyOf(0)), license(driver))
  for (const part of [entries, visits, pairs, deadlines, licences, cases, fullHistory, restatements, otherVersions])
    await driver.aside(() => part(driver))
}
