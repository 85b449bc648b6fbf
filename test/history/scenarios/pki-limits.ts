import { rotationStatement } from '../../../src/metrology/rules/pki/statements.ts'
import { newKey, type TestKey } from '../../contracts/pki-support.ts'
import type { Call, Driver } from '../driver.ts'
import { call, enact, keyAt, settingsChange } from '../generate/network.ts'

/** Registers an instrument that has been active since 1970. The network requires one endorsement. */
export const enliven = (instrument: string, key: TestKey, more: object = {}): Call[] => [
  call('pki.propose', 'maker', { instrument, type: 'meter', serial: 'S-1', ...newKey(instrument, key), ...more }),
  call('pki.endorse', 'ptb', { instrument, sinceMs: 0 }),
]

const instrument = 'full'
const on = (method: string, from: string, args: object = {}): Call =>
  call(`pki.${method}`, from, { instrument, ...args })

/** The key with the number n has the seed 10 + n. */
const keyOf = (number: number): TestKey => keyAt('p256', 10 + number)

const rotate = (from: number, to: number): Call =>
  on('rotate', 'maker', {
    ...newKey(instrument, keyOf(to)),
    coSignature: keyOf(from).sign(rotationStatement(instrument, keyOf(to).key)),
  })

const addKey = (number: number, usage: string, more: object = {}): Call =>
  on('addKey', 'maker', { ...newKey(instrument, keyOf(number)), usages: [usage], ...more })

const replace = (number: number): Call =>
  on('emergencyRotate', 'inmetro', { ...newKey(instrument, keyOf(number), 'inmetro'), reason: 'r', invalidSinceMs: 0 })

async function fullHistory(driver: Driver): Promise<void> {
  const renewal = on('renewSeal', 'ptb', { seals: ['S'] })
  const suspension = on('suspend', 'ptb', { key: 2, reason: 'r' })
  await driver.must(addKey(2, 'software'), on('endorse', 'ptb'), suspension, addKey(3, 'config'), addKey(4, 'tls'))
  await driver.block(Array.from({ length: 80 }, () => renewal))
  await driver.block([
    on('resume', 'ptb', { key: 2 }),
    on('suspend', 'ptb', { reason: 'r' }),
    on('endorse', 'ptb', { key: 3 }),
    on('retire', 'maker'),
    on('breakSeal', 'maker', { reason: 'r' }),
    rotate(1, 5),
  ])
  const revoke = (key: number, ms: number): Call => on('revoke', 'inmetro', { key, reason: 'r', invalidSinceMs: ms })
  await driver.aside(() => driver.block([revoke(4, 0), addKey(5, 'tls')]))
  await driver.must(replace(5))
  await driver.block([2, 3, 4, 5].flatMap((key) => Array.from({ length: 9 }, (_, i) => revoke(key, 100 - i))))
  await driver.block([replace(6)])
}

async function mostKeys(driver: Driver): Promise<void> {
  await driver.block(Array.from({ length: 16 }, (_, i) => rotate(i + 1, i + 2)))
  await driver.block([addKey(17, 'tls'), replace(17)])
}

async function validity(driver: Driver): Promise<void> {
  const validUntilMs = driver.timeMs + 60_000
  const approval = { approval: 'A', type: 'meter', manufacturer: 'maker', documentHash: 'ab'.repeat(32), validUntilMs }
  const approve = call('pki.approveType', 'ptb', approval)
  const proposal = (more: object): Call => enliven('approved', keyOf(20), more)[0] as Call
  for (const it of [approve, addKey(2, 'tls', { validUntilMs })]) {
    await driver.tryAround(validUntilMs, it)
    await driver.must(it)
  }
  await enact(driver, settingsChange(driver, 'pki', { approvalRequired: true }))
  await driver.tryEach([proposal({}), proposal({ approval: 'A', type: 'other' })])
  await driver.tryAround(validUntilMs, proposal({ approval: 'A' }))
  await driver.tryAround(validUntilMs, on('endorse', 'ptb'))
  await driver.must(on('endorse', 'ptb'))
  await driver.tryAround(validUntilMs, addKey(3, 'tls'))
  await driver.tryAround(validUntilMs, on('suspend', 'ptb', { reason: 'r', sinceMs: validUntilMs }))
}

/** Asks what was known before, at and after the height of a revocation. */
async function knowledge(driver: Driver): Promise<void> {
  const timeMs = driver.timeMs - 500
  const record = { instrument, message: '42', signature: keyOf(1).sign('42') }
  await driver.must(on('revoke', 'inmetro', { reason: 'r', invalidSinceMs: timeMs }))
  for (const knownAtHeight of [driver.height - 1, driver.height, undefined]) {
    for (const at of [timeMs - 1, timeMs, undefined])
      await driver.ask('pki.verify', { ...record, knownAtHeight, timeMs: at })
  }
}

/** The limits of one instrument, for every method that meets them. */
export async function pkiLimits(driver: Driver): Promise<void> {
  await driver.must(...enliven(instrument, keyOf(1)))
  for (const part of [fullHistory, mostKeys, validity, knowledge]) await driver.aside(() => part(driver))
}
