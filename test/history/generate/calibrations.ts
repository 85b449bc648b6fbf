import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { parametersHash } from '../../../src/contracts/engine/settings.ts'
import type { Driver } from '../driver.ts'
import { approval, ENDORSERS } from './algorithms.ts'
import { contractOf } from './generate.ts'
import { call } from './network.ts'
import { installProgram, measureAttested, PROGRAM, proposeProgram, resultOf, VECTOR } from './programs.ts'
import { sha256, type World } from './world.ts'

/** Returns whether a calibration applies from a counter, as it does from measuring 1.4.0 on. */
export const datesCalibrations = (driver: Driver): boolean =>
  JSON.stringify(contractOf(driver, 'measuring').methods.calibrate?.args ?? {}).includes('"fromCounter"')

/** Returns whether a version can retire device parameters, as it can from measuring 1.5.0 on. */
export const retiresParameters = (driver: Driver): boolean =>
  JSON.stringify(contractOf(driver, 'measuring').methods.approve?.args).includes('"retiredParameters"')

/** Measures with counters in any order while a device value changes, which measuring allows from version 1.3.0 on. */
export async function runCalibrations(world: World, rounds: number): Promise<void> {
  const { driver } = world
  const deviceParameters = [{ name: 'gain', minimum: -5, maximum: 5 }]
  const vectors = [{ rawData: sha256(VECTOR), result: resultOf(6), deviceValues: '{"gain":0}' }]
  const subject = { system: 'metered', version: '2.0.0' }
  await installProgram(driver)
  await driver.must(proposeProgram(PROGRAM, subject.version, { profile: 1, deviceParameters, vectors }))
  const plain = approval(driver, 'heat', subject.version)
  const args = { ...(plain.args as object), deviceParameters }
  await driver.block(ENDORSERS.map((from) => ({ ...plain, from, args })))
  for (let round = 0; round < rounds; round++) {
    const gain = world.between(0, 12) - 6
    const from = round < 2 ? 'maker' : world.mostly('body', 'watch', 'maker', 'grid')
    const forged = { parametersHash: parametersHash(nativeSuite, { k: 4, gain }) }
    const fromCounter = datesCalibrations(driver) ? world.maybe(0.4, world.between(0, 2 * rounds)) : undefined
    const calibration = { ...subject, values: JSON.stringify({ gain }), reason: 'drift', fromCounter }
    await driver.block([
      call('measuring.calibrate', from, calibration),
      measureAttested(driver, { ...subject, counter: world.between(1, 2 * rounds), forged }),
    ])
  }
}
