import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { parametersHash } from '../../../src/contracts/engine/settings.ts'
import { BRAKE_PARAMETERS, codeHash } from '../../contracts/measuring-support.ts'
import type { Call, Driver } from '../driver.ts'
import { approval, switchMeasuring } from '../generate/algorithms.ts'
import { call, enact } from '../generate/network.ts'
import {
  installProgram,
  measureAttested,
  PROGRAM,
  proposeProgram,
  resultOf,
  uploadFile,
  uploadParts,
  VECTOR,
  wasmFile,
} from '../generate/programs.ts'
import { sha256 } from '../generate/world.ts'

/** What measuring has from version 1.3.0 on. Each part expects the systems of `installProgram`. */

const GAIN = { name: 'gain', minimum: -5, maximum: 5 }

const withdrawal = (from: string, version: string): Call =>
  call('measuring.withdraw', from, { software: 'heat', version, reason: 'replaced' })

function declaring(version: string, deviceParameters: readonly object[], deviceValues = '{"gain":0}'): Call {
  const vectors = [{ rawData: sha256(VECTOR), result: resultOf(6), deviceValues }]
  return proposeProgram(PROGRAM, version, { profile: 1, deviceParameters, vectors })
}

async function counters(driver: Driver): Promise<void> {
  const measure = (...all: number[]) =>
    driver.block(all.map((counter) => measureAttested(driver, { system: 'metered', counter })))
  await measure(5, 8, 6, 6, 8, 2, 0, 5_000, 903, 904, 904)
  await switchMeasuring(driver, '1.2.0')
  await measure(4_999, 5_002)
  await switchMeasuring(driver)
  await measure(5_001, 4_999, 905, 906)
}

async function independence(driver: Driver): Promise<void> {
  const values = JSON.stringify({ attestersMin: 1, independentAttester: true })
  await enact(driver, { kind: 'parameters', contract: 'measuring', values })
  await driver.must(call('measuring.register', 'grid', { system: 'shared', software: 'heat', operator: 'ptb' }))
  await driver.block(
    [
      [0, 1],
      [1, 3],
      [2, 3],
    ].map((signers) => measureAttested(driver, { system: 'shared', signers })),
  )
}

async function pendingFiles(driver: Driver): Promise<void> {
  for (let i = 0; i < 10; i++) {
    const [program, rawData] = [wasmFile(`${i}`), Buffer.from(`${i}`)]
    const vectors = [{ rawData: sha256(rawData), result: resultOf(1) }]
    await driver.must(...[program, rawData].flatMap(uploadFile), proposeProgram(program, `2.${i}.0`, { vectors }))
  }
  const another = uploadParts(Buffer.from('another'))
  await driver.block([...another, withdrawal('maker', '1.0.0'), withdrawal('maker', '2.0.0'), ...another])
  await driver.block(Array.from({ length: 24 }, (_, i) => proposeProgram(PROGRAM, `3.${i}.0`)))
  const brake = { algorithm: 'brake-2', codeHash: codeHash('brake-2'), parameters: { brake: BRAKE_PARAMETERS } }
  const foreign = { software: 'foreign', version: '1.0.0' }
  await driver.must(call('measuring.propose', 'rival', { ...foreign, ...brake, certificate: 'c' }))
  await driver.block([call('measuring.withdraw', 'maker', { ...foreign, reason: 'not mine' })])
}

async function deviceValues(driver: Driver): Promise<void> {
  const wrong = [[GAIN, GAIN], [{ ...GAIN, minimum: 6 }], [{ ...GAIN, name: 'k' }]]
  await driver.tryEach([...wrong.map((it) => declaring('2.0.0', it)), declaring('2.0.0', [GAIN], '{"gain":6}')])
  await driver.must(declaring('2.0.0', [GAIN]))
  const calibrate = (from: string, values: string, more: object = {}): Call =>
    call('measuring.calibrate', from, { system: 'flat', version: '2.0.0', values, reason: 'test', ...more })
  const measure = (gain: number): Call =>
    measureAttested(driver, {
      version: '2.0.0',
      forged: { parametersHash: parametersHash(nativeSuite, { k: 4, gain }) },
    })
  const blind = approval(driver, 'heat', '2.0.0')
  await driver.block([
    calibrate('maker', '{"gain":1}'),
    blind,
    { ...blind, args: { ...(blind.args as object), deviceParameters: [GAIN] } },
  ])
  await driver.tryEach([
    measure(1),
    ...['{}', '[]', '{"gain":6}', '{"gain":"1"}', '{"other":1}'].map((it) => calibrate('maker', it)),
    ...[{ system: 'none' }, { version: '9.0.0' }].map((it) => calibrate('maker', '{"gain":1}', it)),
  ])
  await driver.block([...['body', 'maker', 'maker'].map((from) => calibrate(from, '{"gain":1}')), measure(1)])
  await driver.block([calibrate('watch', '{"gain":-5}'), measure(1), measure(-5)])
  await driver.must(calibrate('maker', '{"gain":2}', { system: 'metered' }))
  await driver.ask('measuring.system', { system: 'metered' })
  await driver.block([
    call('measuring.retire', 'grid', { system: 'flat', reason: 'old' }),
    calibrate('body', '{"gain":0}'),
  ])
}

export async function measuringDevicesScenario(driver: Driver): Promise<void> {
  await installProgram(driver)
  for (const part of [counters, independence, pendingFiles, deviceValues]) await driver.aside(() => part(driver))
}
