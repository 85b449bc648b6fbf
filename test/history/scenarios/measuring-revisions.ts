import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { parametersHash } from '../../../src/contracts/engine/settings.ts'
import { BRAKE_PARAMETERS, CAR, codeHash } from '../../contracts/measuring-support.ts'
import type { Call, Driver } from '../driver.ts'
import { approval, approveVersion, measureSigned, proposeCode, switchMeasuring } from '../generate/algorithms.ts'
import { algorithmFile } from '../generate/code.ts'
import { call } from '../generate/network.ts'
import { installProgram, measureAttested, PROGRAM, proposeProgram, resultOf, VECTOR } from '../generate/programs.ts'
import { sha256 } from '../generate/world.ts'

/** What measuring has from version 1.4.0 on. Each part expects version 2.0.0 of `heat`, with a first gain of 0. */

const GAINS = [0, 1, 2, 3]
const TIMELINE_LENGTH_MAX = 64
const TRACKED_VERSIONS_MAX = 16

async function approveWith(driver: Driver, version: string, name: string): Promise<void> {
  const deviceParameters = [{ name, minimum: -5, maximum: 5 }]
  const vectors = [{ rawData: sha256(VECTOR), result: resultOf(6), deviceValues: JSON.stringify({ [name]: 0 }) }]
  await driver.must(proposeProgram(PROGRAM, version, { profile: 1, deviceParameters, vectors }))
  const blind = approval(driver, 'heat', version)
  await driver.must({ ...blind, args: { ...(blind.args as object), deviceParameters } })
}

const calibrate = (from: string, gain: number, more: object = {}): Call =>
  call('measuring.calibrate', from, {
    ...{ system: 'metered', version: '2.0.0', values: JSON.stringify({ gain }), reason: 'test' },
    ...more,
  })

/** Tries each gain at each counter. The attesters' signatures match only for the gain that applies. */
function tryGains(driver: Driver, counters: readonly number[], system = 'metered'): Promise<void> {
  const measure = (counter: number, gain: number): Call => {
    const forged = { parametersHash: parametersHash(nativeSuite, { k: 4, gain }) }
    return measureAttested(driver, { system, version: '2.0.0', counter, forged })
  }
  return driver.tryEach(counters.flatMap((counter) => GAINS.map((gain) => measure(counter, gain))))
}

const register = (from: string, system: string, operator: string): Call =>
  call('measuring.register', from, { system, software: 'heat', instrument: 'sensor', operator })

const transfer = (to: string): Call => call('pki.transfer', 'inmetro', { instrument: 'sensor', operator: to })

async function firstCounters(driver: Driver): Promise<void> {
  await driver.tryEach([calibrate('maker', 1, { system: 'flat', fromCounter: 1 })])
  await driver.must(calibrate('maker', 0, { system: 'flat' }), calibrate('body', 1, { system: 'flat' }))
  const forged = { parametersHash: parametersHash(nativeSuite, { k: 4, gain: 0 }) }
  await driver.must(measureAttested(driver, { system: 'metered', version: '2.0.0', counter: 5, forged }))
  // From 1.5.0 on, this call and the other one without a counter are refused.
  await driver.block([calibrate('body', 1)])
  await tryGains(driver, [4, 6])
  await driver.must(calibrate('body', 2, { fromCounter: 10 }))
  await tryGains(driver, [9, 10])
  await driver.block([calibrate('watch', 3)])
  await tryGains(driver, [9, 10])
  await driver.must(calibrate('watch', 2, { fromCounter: 3 }))
  await tryGains(driver, [2, 3, 10])
}

async function longTimeline(driver: Driver): Promise<void> {
  const change = (fromCounter: number): Call => calibrate('body', fromCounter % GAINS.length, { fromCounter })
  await driver.must(...Array.from({ length: TIMELINE_LENGTH_MAX - 1 }, (_, i) => change(i + 2)))
  await tryGains(driver, [1])
  await driver.must(change(TIMELINE_LENGTH_MAX + 1))
  await tryGains(driver, [1, 2])
}

async function ownValues(driver: Driver): Promise<void> {
  await driver.must(register('grid', 'shared', 'ptb'))
  await driver.tryEach([calibrate('ptb', 1, { system: 'shared' })])
  await switchMeasuring(driver, '1.3.0')
  await driver.must(calibrate('ptb', 1, { system: 'shared' }))
  await switchMeasuring(driver)
  for (const system of ['shared', 'metered']) await tryGains(driver, [1], system)
  await driver.must(calibrate('body', 2, { fromCounter: 5 }))
  await tryGains(driver, [4, 5], 'shared')
}

async function transfers(driver: Driver): Promise<void> {
  await driver.must(register('grid', 'delegated', 'oil'), register('maker', 'installed', 'oil'), transfer('ptb'))
  await driver.must(register('ptb', 'taken-over', 'ptb'), register('ptb', 'handed-back', 'grid'))
  for (const system of ['metered', 'delegated', 'installed', 'taken-over', 'handed-back'])
    await tryGains(driver, [1], system)
  await driver.tryEach([
    measureSigned(driver, 'scale', 1, { gram: 700 }),
    measureSigned(driver, 'brake', 1, { brake: CAR }),
  ])
  await driver.block([calibrate('ptb', 1), transfer('grid'), calibrate('ptb', 1), calibrate('body', 1)])
}

async function ignoredValues(driver: Driver): Promise<void> {
  const brake = { algorithm: 'brake-2', codeHash: codeHash('brake-2'), parameters: { brake: BRAKE_PARAMETERS } }
  const shipped = { software: 'heat', version: '3.0.0', ...brake, certificate: 'c' }
  await approveVersion(driver, call('measuring.propose', 'maker', shipped))
  await approveVersion(driver, proposeCode(algorithmFile('a'), '4.0.0', { software: 'heat' }))
  await driver.must(calibrate('maker', 0, { system: 'flat' }))
  const ignoring = [
    measureAttested(driver, { system: 'metered', counter: 1 }),
    measureSigned(driver, 'metered', 1, { brake: CAR }, { version: '3.0.0' }),
    measureSigned(driver, 'metered', 1, { gram: 700 }, { version: '4.0.0' }),
    call('measuring.measure', 'grid', { system: 'flat', version: '3.0.0', inputs: { brake: CAR } }),
  ]
  await driver.tryEach(ignoring)
  await driver.aside(async () => {
    await driver.must(call('measuring.withdraw', 'body', { software: 'heat', version: '2.0.0', reason: 'replaced' }))
    await driver.tryEach(ignoring)
  })
  for (let i = 1; i <= TRACKED_VERSIONS_MAX; i++) {
    await approveWith(driver, `5.${i}.0`, 'offset')
    if (i >= TRACKED_VERSIONS_MAX - 1) await driver.tryEach(ignoring)
  }
}

async function expiredVerification(driver: Driver): Promise<void> {
  const untilMs = driver.timeMs + 60_000
  await driver.must(call('pki.setVerification', 'body', { instrument: 'sensor', untilMs }))
  await driver.tryAround(untilMs, measureSigned(driver, 'scale', 1, { gram: 700 }))
}

export async function measuringRevisionsScenario(driver: Driver): Promise<void> {
  await installProgram(driver)
  await approveWith(driver, '2.0.0', 'gain')
  await driver.block([calibrate('maker', 0, { fromCounter: 1 }), calibrate('maker', 0)])
  for (const part of [firstCounters, longTimeline, ownValues, transfers, ignoredValues, expiredVerification])
    await driver.aside(() => part(driver))
}
