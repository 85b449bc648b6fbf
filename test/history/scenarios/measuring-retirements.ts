import { BRAKE_PARAMETERS, CAR, codeHash } from '../../contracts/measuring-support.ts'
import type { Call, Driver } from '../driver.ts'
import { approval, measureSigned, proposeCode, switchMeasuring } from '../generate/algorithms.ts'
import { algorithmFile } from '../generate/code.ts'
import { call } from '../generate/network.ts'
import { installProgram, measureAttested, PROGRAM, proposeProgram, resultOf, VECTOR } from '../generate/programs.ts'
import { sha256 } from '../generate/world.ts'

/** What measuring has from version 1.5.0 on. Each part expects version 2.0.0 of `heat`, which declares `gain`. */

const RETIRED_PARAMETERS_MAX = 256

const withArgs = (it: Call, more: object): Call => ({ ...it, args: { ...(it.args as object), ...more } })

const declaring = (name: string) => ({
  profile: 1,
  deviceParameters: [{ name, minimum: -5, maximum: 5 }],
  vectors: [{ rawData: sha256(VECTOR), result: resultOf(6), deviceValues: JSON.stringify({ [name]: 0 }) }],
})

async function approveDeclaring(driver: Driver, version: string, name: string, more: object = {}): Promise<void> {
  const terms = declaring(name)
  await driver.must(proposeProgram(PROGRAM, version, { ...terms, ...more }))
  await driver.must(withArgs(approval(driver, 'heat', version), { deviceParameters: terms.deviceParameters }))
}

const calibrate = (from: string, values: object, more: object = {}): Call =>
  call('measuring.calibrate', from, {
    ...{ system: 'metered', version: '2.0.0', values: JSON.stringify(values), reason: 'test' },
    ...more,
  })

const withdraw = (version: string): Call =>
  call('measuring.withdraw', 'body', { software: 'heat', version, reason: 'replaced' })

/** Proposes a built-in algorithm, code and a program, as the versions 3, 4 and 5. */
function proposals(more: object): Call[] {
  const brake = { algorithm: 'brake-2', codeHash: codeHash('brake-2'), parameters: { brake: BRAKE_PARAMETERS } }
  return [
    call('measuring.propose', 'maker', { software: 'heat', version: '3.0.0', ...brake, certificate: 'c', ...more }),
    proposeCode(algorithmFile('a'), '4.0.0', { software: 'heat', ...more }),
    proposeProgram(PROGRAM, '5.0.0', more),
  ]
}

/** Every way to measure, with versions that retire nothing, another parameter, or the stored one. */
async function retirements(driver: Driver): Promise<void> {
  await driver.must(calibrate('maker', { gain: 1 }), calibrate('maker', { gain: 1 }, { system: 'flat' }))
  const measurements = (): Call[] => [
    call('measuring.measure', 'grid', { system: 'flat', version: '3.0.0', inputs: { brake: CAR } }),
    measureSigned(driver, 'metered', 1, { brake: CAR }, { version: '3.0.0' }),
    measureSigned(driver, 'metered', 1, { gram: 700 }, { version: '4.0.0' }),
    measureAttested(driver, { system: 'metered', version: '5.0.0', counter: 1 }),
  ]
  for (const retiredParameters of [undefined, ['offset'], ['offset', 'gain']]) {
    await driver.aside(async () => {
      await driver.must(...proposals({ retiredParameters }))
      await driver.tryEach(measurements())
      const approvals = (cited: readonly string[] | undefined): Call[] =>
        ['3.0.0', '4.0.0', '5.0.0'].map((it) => withArgs(approval(driver, 'heat', it), { retiredParameters: cited }))
      await driver.tryEach([undefined, ['gain'], ['offset', 'gain']].flatMap(approvals))
      await driver.must(...approvals(retiredParameters?.toReversed()))
      await driver.tryEach(measurements())
      await driver.must(withdraw('2.0.0'))
      await driver.tryEach(measurements())
      await switchMeasuring(driver, '1.4.0')
      await driver.tryEach(measurements())
    })
  }
}

async function lists(driver: Driver): Promise<void> {
  const names = (length: number): string[] => Array.from({ length }, (_, i) => `p${i}`)
  const odd = [[], ['gain', 'gain'], ['1'], names(RETIRED_PARAMETERS_MAX), names(RETIRED_PARAMETERS_MAX + 1)]
  await driver.tryEach(odd.flatMap((retiredParameters) => proposals({ retiredParameters })))
  await driver.tryEach([proposeProgram(PROGRAM, '5.0.0', { ...declaring('gain'), retiredParameters: ['gain'] })])
}

async function counters(driver: Driver): Promise<void> {
  for (const system of ['metered', 'flat']) {
    await driver.must(calibrate('maker', { gain: 1 }, { system }))
    const changes = [1, 2].flatMap((gain) => [{}, { fromCounter: 1 }].map((it) => ({ gain, it })))
    await driver.tryEach(changes.map(({ gain, it }) => calibrate('body', { gain }, { system, ...it })))
  }
}

/** A first value for a later version stops the current one only from that version's first height. */
async function preparedValues(driver: Driver): Promise<void> {
  const allowedFrom = driver.height + 20
  await approveDeclaring(driver, '6.0.0', 'offset', { allowedFrom })
  await driver.must(withdraw('2.0.0'), calibrate('maker', { offset: 1 }, { version: '6.0.0' }))
  for (const withdrawnAt of [undefined, allowedFrom - 1, allowedFrom]) {
    await driver.aside(async () => {
      for (const height of [allowedFrom - 1, allowedFrom, allowedFrom + 1]) {
        driver.height = height - 1
        const measurement = measureAttested(driver, { system: 'metered', counter: height })
        await driver.block(height === withdrawnAt ? [withdraw('6.0.0'), measurement] : [measurement])
      }
    })
  }
}

export async function measuringRetirementsScenario(driver: Driver): Promise<void> {
  await installProgram(driver)
  await approveDeclaring(driver, '2.0.0', 'gain')
  for (const part of [retirements, lists, counters, preparedValues]) await driver.aside(() => part(driver))
}
