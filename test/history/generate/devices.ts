import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { parametersHash } from '../../../src/contracts/engine/settings.ts'
import { type CalibrationRecord, deviceValuesKey, type SystemRecord } from '../../../src/contracts/measuring/model.ts'
import { BRAKE_PARAMETERS, CAR, codeHash } from '../../contracts/measuring-support.ts'
import type { Call } from '../driver.ts'
import { approval, ENDORSERS, measureSigned, proposeCode } from './algorithms.ts'
import { retiresParameters } from './calibrations.ts'
import { algorithmFile } from './code.ts'
import { contractOf } from './generate.ts'
import { call } from './network.ts'
import { installProgram, measureAttested, PROGRAM, proposeProgram, resultOf, VECTOR } from './programs.ts'
import { sha256, type World } from './world.ts'

/** The life of one instrument's software: versions of every kind, device values, changes of operator, and results. */

/** The device parameters of the programs, by major version. The next two run code and a built-in algorithm. */
const DECLARED = [[], ['gain'], ['gain', 'offset'], ['offset'], ['gain']]
const [NARROW, CODE, BUILT_IN] = [4, 5, 6]

const majorOf = (version: string): number => Number.parseInt(version, 10)
const namesOf = (version: string): readonly string[] => DECLARED[majorOf(version)] ?? []

const valuesOf = (version: string, draw: (name: string) => number | undefined) =>
  Object.fromEntries(namesOf(version).map((name) => [name, draw(name)]))

function proposal(world: World, version: string, terms: object): Call {
  const more = { software: 'heat', allowedFrom: world.maybe(0.2, world.driver.height + world.below(40)), ...terms }
  if (majorOf(version) === CODE) return proposeCode(algorithmFile('a'), version, more)
  if (majorOf(version) !== BUILT_IN) {
    const deviceValues = 'deviceParameters' in terms ? JSON.stringify(valuesOf(version, () => 0)) : undefined
    const vectors = [{ rawData: sha256(VECTOR), result: resultOf(6), deviceValues }]
    return proposeProgram(PROGRAM, version, { ...more, vectors, profile: deviceValues && 1 })
  }
  const brake = { algorithm: 'brake-2', codeHash: codeHash('brake-2'), parameters: { brake: BRAKE_PARAMETERS } }
  return call('measuring.propose', 'maker', { version, ...brake, certificate: 'c', ...more })
}

/** Proposes a version, and has it approved. An approval does not always cite what the proposal declares. */
async function release(world: World, version: string): Promise<void> {
  const { driver } = world
  const names = 'calibrate' in contractOf(driver, 'measuring').methods ? namesOf(version) : []
  const deviceParameters = names.map((name) => ({ name, minimum: -5, maximum: majorOf(version) === NARROW ? 1 : 5 }))
  const retired = ['gain', 'offset'].filter((name) => !names.includes(name) && world.chance(0.6))
  const terms = {
    ...(names.length > 0 && { deviceParameters }),
    ...(retiresParameters(driver) && retired.length > 0 && { retiredParameters: retired }),
  }
  await driver.block([proposal(world, version, terms)])
  const approvals = ENDORSERS.map((from) => approval(driver, 'heat', version, from))
  const cited = approvals.map((it) => ({ ...it, args: { ...(it.args as object), ...terms } }))
  await driver.block(world.mostly(cited, [...approvals, ...cited]))
}

function result(world: World, record: SystemRecord, version: string, counter: number): Call {
  const { system, instrument, operator } = record
  const { driver } = world
  const from = world.mostly(operator, 'grid', 'oil')
  if (majorOf(version) === BUILT_IN && instrument === undefined && world.chance(0.8))
    return call('measuring.measure', from, { system, version, inputs: { brake: CAR } })
  if (majorOf(version) >= CODE || world.chance(0.05)) {
    const inputs = majorOf(version) === BUILT_IN ? { brake: CAR } : { gram: 700 }
    const signedCounter = world.mostly(counter, counter + 1)
    const { method, args } = measureSigned(driver, system, signedCounter, inputs, { version })
    return call(method, from, { ...(args as object), signed: { ...(args as { signed: object }).signed, counter } })
  }
  const stored = driver.get<CalibrationRecord>(deviceValuesKey(record))?.values ?? {}
  const values = valuesOf(version, (name) => world.mostly(stored[name] ?? 0, world.between(0, 2)))
  const forged = { parametersHash: parametersHash(nativeSuite, { k: 4, ...values }) }
  const signedCounter = world.mostly(instrument && counter, counter, undefined) as number | undefined
  return { ...measureAttested(driver, { system, version, counter: signedCounter, forged }), from }
}

export async function runDevices(world: World, rounds: number): Promise<void> {
  const { driver } = world
  const { methods, version: contractVersion } = contractOf(driver, 'measuring')
  // Most software is proposed under the contract's current version, and some under an earlier one.
  const [, ownMinor] = contractVersion.split('.')
  await installProgram(driver)
  const resumption = call('pki.resume', 'ptb', { instrument: 'sensor', case: 'recall' })
  const registration = { system: 'bought', software: 'heat' }
  for (let round = 0; round < rounds; round++) {
    const version = `${world.between('proposeProgram' in methods ? 0 : CODE, BUILT_IN)}.${world.mostly(ownMinor, world.between(2, 5))}.1`
    if (driver.get(`measuring/software/heat/${version}`) === undefined) await release(world, version)
    const name = world.mostly('metered', 'flat', 'bought')
    const system = driver.get<SystemRecord>(`measuring/systems/${name}`)
    if (system === undefined) {
      const instrument = name === 'flat' ? undefined : 'sensor'
      if (name !== 'bought')
        await driver.block([call('measuring.register', 'grid', { ...registration, system: name, instrument })])
      continue
    }
    // Counters grow with the height, also from one run to the next.
    const counter = Math.max(1, driver.height + world.mostly(0, -3, -40))
    const calls = [result(world, system, version, counter)]
    if (methods.calibrate !== undefined && namesOf(version).length > 0 && world.chance(0.5)) {
      const values = JSON.stringify(valuesOf(version, () => world.mostly(world.between(0, 2), undefined, 6)))
      const isFirst = driver.get(deviceValuesKey(system)) === undefined
      const isDated = methods.calibrate.args.properties?.fromCounter !== undefined && world.chance(0.7)
      const args = { system: system.system, version, values, reason: 'drift' }
      const dated = { ...args, fromCounter: isDated ? counter + world.mostly(0, 5, 1 - counter) : undefined }
      calls.unshift(
        call('measuring.calibrate', world.mostly(isFirst ? 'maker' : 'body', 'maker', 'watch', 'rival'), dated),
      )
    }
    const operator = world.pick(['grid', 'grid', 'grid', 'oil', 'rival'])
    const rare = [
      [call('pki.transfer', 'inmetro', { instrument: 'sensor', operator })],
      [call('measuring.register', operator, { ...registration, instrument: world.mostly('sensor', 'nothing') })],
      [call('measuring.withdraw', 'body', { software: 'heat', version, reason: 'replaced' })],
      [call('pki.suspend', 'ptb', { instrument: 'sensor', reason: 'recall' }), ...calls, resumption],
    ]
    await driver.block([...calls, ...(world.chance(0.1) ? world.pick(rare) : [])])
    await driver.ask('measuring.system', { system: system.system })
  }
}
