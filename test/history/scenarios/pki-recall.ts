import { rotationStatement } from '../../../src/metrology/rules/pki/statements.ts'
import { newKey } from '../../contracts/pki-support.ts'
import type { Call, Driver } from '../driver.ts'
import { call, enact, keyAt } from '../generate/network.ts'
import { enliven } from './pki-limits.ts'

/** What pki has from version 2.3.0 on. */

const keyOf = (seed: number) => keyAt('p256', 850 + seed)
const approval = 'DE/recall'
const AUTHORITIES = ['watch', 'body', 'rival', 'ptb', 'inmetro']

const on = (method: string, from: string, args: object = {}): Call =>
  call(`pki.${method}`, from, { instrument: 'recalled', ...args })
const reserve = (from: string, args: object = {}): Call => on('suspend', from, { reason: 'r', reserved: true, ...args })

async function surveillance(driver: Driver): Promise<void> {
  const calls = [
    on('resume', 'watch'),
    on('setVerification', 'watch', { untilMs: 2 * driver.timeMs }),
    on('renewSeal', 'watch', { seals: ['S'] }),
    on('resume', 'watch', { instrument: 'none' }),
  ]
  await driver.must(on('suspend', 'body', { reason: 'r' }))
  await driver.tryEach(calls)
  for (const operator of ['watch', 'grid']) {
    await driver.must(on('transfer', 'inmetro', { operator }))
    await driver.tryEach(calls)
  }
}

async function reservations(driver: Driver): Promise<void> {
  await driver.tryEach([0, 1].map((ms) => reserve('watch', { sinceMs: driver.timeMs + ms })))
  await driver.tryEach([{ key: 2 }, { instrument: 'none' }, { reserved: false }].map((it) => reserve('watch', it)))
  await driver.must(on('suspend', 'inmetro', { reason: 'r' }))
  await driver.block([{}, {}, { key: 1 }].flatMap((it) => AUTHORITIES.map((from) => reserve(from, it))))
  for (const from of ['watch', 'watch', 'watch', 'body', 'inmetro', 'inmetro']) {
    await driver.tryEach(AUTHORITIES.flatMap((it) => [on('resume', it), on('resume', it, { key: 1 })]))
    await driver.block([on('resume', from)])
  }
  await driver.block([on('retire', 'maker'), reserve('watch')])
  await driver.block([on('addKey', 'maker', newKey('recalled', keyOf(1))), reserve('watch')])
}

async function fullHistory(driver: Driver): Promise<void> {
  const reason = '\u{1f600}'.repeat(128)
  await driver.must(...AUTHORITIES.map((from) => reserve(from, { reason })))
  await driver.block(Array.from({ length: 90 }, () => on('renewSeal', 'body', { seals: ['S'], reason })))
  await driver.block([reserve('watch', { key: 1 }), ...AUTHORITIES.map((from) => on('resume', from, { reason }))])
}

/** Switches to a version of pki, by default the one of the genesis. */
export async function switchTo(driver: Driver, version = driver.genesis.contracts?.pki): Promise<void> {
  const { BUILT_IN_CONTRACTS, codeHashOf, suite } = driver.build
  const found = BUILT_IN_CONTRACTS.find((it) => it.name === 'pki' && it.version === version)
  await enact(driver, { kind: 'contract', contract: 'pki', version, code: found && codeHashOf(found, suite), from: 0 })
  driver.height += 100
}

/** Each method is the first to change an instrument of 2.1.0, which has neither a link nor a listed serial number. */
async function firstChanges(driver: Driver): Promise<void> {
  const terms = { approval, type: 'recalled type' }
  await switchTo(driver, '2.1.0')
  await driver.must(
    ...enliven('earlier', keyOf(1), terms),
    ...enliven('held', keyOf(2), terms),
    on('suspend', 'body', { instrument: 'held', reason: 'r' }),
    ...enliven('proposed', keyOf(3), terms).slice(0, 1),
  )
  await switchTo(driver)
  const old = (method: string, from: string, args: object = {}): Call =>
    on(method, from, { instrument: 'earlier', ...args })
  const coSignature = keyOf(1).sign(rotationStatement('earlier', keyOf(4).key))
  const calls = [
    old('addKey', 'maker', { ...newKey('earlier', keyOf(4)), usages: ['tls'] }),
    old('rotate', 'maker', { ...newKey('earlier', keyOf(4)), coSignature }),
    old('emergencyRotate', 'inmetro', { ...newKey('earlier', keyOf(4), 'inmetro'), reason: 'r', invalidSinceMs: 0 }),
    old('revoke', 'inmetro', { reason: 'r', invalidSinceMs: 0 }),
    old('retire', 'maker'),
    old('breakSeal', 'maker', { reason: 'r' }),
    old('renewSeal', 'body', { seals: ['S'] }),
    old('setVerification', 'body', { untilMs: 2 * driver.timeMs }),
    old('transfer', 'inmetro', { operator: 'grid' }),
    old('correctSerial', 'body', { serial: 'S-2', reason: 'r' }),
    old('correctEndorsement', 'ptb', { sinceMs: 7, reason: 'r' }),
    reserve('watch', { instrument: 'earlier' }),
    on('resume', 'body', { instrument: 'held' }),
    on('endorse', 'ptb', { instrument: 'proposed' }),
  ]
  for (const it of calls) await driver.aside(() => driver.must(it))
}

async function olderInstruments(driver: Driver): Promise<void> {
  await switchTo(driver, '2.2.0')
  await driver.must(...enliven('unlinked', keyOf(1), { approval, type: 'recalled type' }))
  await driver.must(...enliven('unnamed', keyOf(2), { type: 'recalled type' }))
  await switchTo(driver)
  for (const it of [{}, { limit: 1 }, { after: 'recalled' }, { approval: 'none' }])
    await driver.ask('pki.byApproval', { approval, ...it })
  await driver.tryEach([on('exchange', 'maker', { successor: 'unlinked', sinceMs: driver.timeMs })])
  await driver.must(reserve('watch', { instrument: 'unlinked' }), on('resume', 'watch', { instrument: 'unlinked' }))
}

export async function pkiRecall(driver: Driver): Promise<void> {
  const type = 'recalled type'
  await driver.must(
    call('pki.approveType', 'ptb', { approval, type, manufacturer: 'maker', documentHash: 'ab'.repeat(32) }),
    ...enliven('recalled', keyOf(0), { approval, type }),
  )
  for (const part of [surveillance, reservations, fullHistory, olderInstruments, firstChanges])
    await driver.aside(() => part(driver))
}
