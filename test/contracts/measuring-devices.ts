import { nativeSuite } from '../../src/base/crypto/native.ts'
import { parametersHash } from '../../src/contracts/engine/settings.ts'
import { BUILT_IN_CONTRACTS, codeHashOf } from '../../src/contracts/index.ts'
import { wasiProgram } from '../support/wasi-program.ts'
import { BRAKE, fileOf, LOAD } from './measuring-bench.ts'
import { ProgramBench, RESULT, sha256, VECTOR } from './measuring-programs.ts'
import type { Result } from './support.ts'

/** Calls of `measuring` 1.3.0 and later. */

export const GAIN = { name: 'gainPpm', minimum: -500, maximum: 500 }
export const OFFSET = { name: 'offset', minimum: 0, maximum: 9 }

export class DeviceBench extends ProgramBench {
  /** Proposes a version of `heat` with the parameter `base`, and these device parameters. */
  proposeDeclaring(deviceParameters: readonly (typeof GAIN)[], changes: object = {}): Result {
    const deviceValues = JSON.stringify(Object.fromEntries(deviceParameters.map((it) => [it.name, it.minimum])))
    const vectors = [{ rawData: sha256(VECTOR), result: RESULT, deviceValues }]
    return this.proposeProgram({ parameters: '{"base":7}', profile: 1, deviceParameters, vectors, ...changes })
  }

  approveDeclaring(deviceParameters: readonly (typeof GAIN)[], changes: object = {}): void {
    const proposed = this.proposeDeclaring(deviceParameters, changes)
    for (const from of ['inmetro', 'body']) {
      const { code, receipt } = this.approve(proposed, from, { deviceParameters })
      if (code !== '') throw new Error(receipt.detail)
    }
  }

  /** Like `withProgram`, but version 1.0.0 declares GAIN. */
  withDevice(): this {
    this.approveDeclaring([GAIN])
    return this.withSystems()
  }

  calibrate(values: object, from = 'maker', changes: object = {}): Result {
    const args = { system: 'flat', version: '1.0.0', values: JSON.stringify(values), reason: 'calibration' }
    return this.send('calibrate', { ...args, ...changes }, from)
  }

  /** Records a result of `flat`, which the voters computed with these device values. */
  recordWith(values: object, version = '1.0.0'): Result {
    const hash = parametersHash(nativeSuite, { base: 7, ...values })
    return this.record({ version, attested: this.attested([0, 2], { parametersHash: hash, version }) })
  }

  /** Calibrates the instrument `meter`. */
  calibrateMeter(values: object, from: string, changes: object = {}): Result {
    return this.calibrate(values, from, { system: 'metered', ...changes })
  }

  /** Records a result of `meter`, which the voters computed with these device values. */
  recordSignedWith(counter: number, values: object, from = 'grid', version = '1.0.0'): Result {
    const hash = parametersHash(nativeSuite, { base: 7, ...values })
    const attested = this.attested([0, 2], { system: 'metered', counter, parametersHash: hash, version })
    return this.record({ system: 'metered', version, signed: this.signedHash(counter), attested }, from)
  }

  transfer(operator: string): void {
    const args = { instrument: 'meter', operator }
    const { code } = this.chain.send('pki.transfer', { from: 'inmetro', args })
    if (code !== '') throw new Error(code)
  }

  /** Calibrates both systems, and approves two versions of `heat` that are no programs, and so read no device values. */
  withUncorrectedVersions(): this {
    this.withDevice().calibrate({ gainPpm: 1 })
    this.calibrateMeter({ gainPpm: 1 }, 'maker')
    this.approved('brake-2', '0.1.0', { software: 'heat' })
    const code = this.proposeCode(fileOf(''), { software: 'heat', version: '0.2.0' })
    for (const from of ['inmetro', 'body']) this.approve(code, from)
    return this
  }

  /** Proposes a program with four test vectors that shares no file with another number's. */
  proposeFull(number: number): Result {
    const files = [0, 1, 2, 3].map((vector) => Uint8Array.of(number, vector))
    for (const file of files) this.uploadFile(file)
    const program = wasiProgram({ padding: number })
    this.uploadFile(program)
    const vectors = files.map((file) => ({ rawData: sha256(file), result: RESULT }))
    const version = { software: 'heat', version: `${number}.0.0`, codeHash: sha256(program), parameters: '{}' }
    return this.send('proposeProgram', { ...version, sourceHash: sha256(VECTOR), vectors, certificate: 'X' }, 'maker')
  }

  beginUpload(byte: number): Result {
    const data = Buffer.of(byte).toString('base64')
    return this.send('uploadFile', { hash: sha256(Uint8Array.of(byte)), bytes: 1, part: 0, data }, 'maker')
  }

  withdrawAs(from: string, version = '1.0.0'): Result {
    return this.send('withdraw', { software: 'heat', version, reason: 'no longer needed' }, from)
  }

  /** Runs this version of the contract from the next block on, as a vote would. */
  switchTo(version: string): this {
    const contract = BUILT_IN_CONTRACTS.find((it) => it.name === 'measuring' && it.version === version)
    const code = contract && codeHashOf(contract, nativeSuite)
    this.plantInGovernance('governance/contracts/measuring', [{ version, code, from: 0, proposal: 0 }])
    return this
  }
}

const CASES: Readonly<Record<string, (it: DeviceBench) => Result>> = {
  'uploadFile too-much-code': (it) => {
    for (const number of [1, 2, 3, 4]) it.proposeFull(number)
    return it.beginUpload(0)
  },
  'withdraw not-maker': (it) => {
    it.propose('brake-2', '1.0.0', {}, 'rival')
    return it.send('withdraw', { software: 'brake', version: '1.0.0', reason: 'x' }, 'maker')
  },
  'withdraw already-approved': (it) => it.withProgram().withdrawAs('maker'),
  'calibrate unknown-system': (it) => it.calibrate({ gainPpm: 1 }),
  'calibrate retired': (it) => {
    it.withDevice().retire('flat')
    return it.calibrate({ gainPpm: 1 })
  },
  'calibrate unknown-version': (it) => it.withDevice().calibrate({ gainPpm: 1 }, 'maker', { version: '9.0.0' }),
  'calibrate bad-parameters': (it) => it.withDevice().calibrate({ gainPpm: 501 }),
  'calibrate sealed': (it) => it.withDevice().calibrate({ gainPpm: 1 }, 'body'),
  'calibrate no-instrument': (it) => it.withDevice().calibrate({ gainPpm: 1 }, 'maker', { fromCounter: 1 }),
  'calibrate no-counter': (it) => {
    it.withDevice().calibrateMeter({ gainPpm: 1 }, 'maker')
    return it.calibrateMeter({ gainPpm: 2 }, 'body')
  },
  'measureAttested not-calibrated': (it) => it.withDevice().recordWith({}),
  'measure not-calibrated': (it) => it.withUncorrectedVersions().measure('flat', '0.1.0', BRAKE),
  'measureCode not-calibrated': (it) => it.withUncorrectedVersions().code('flat', LOAD, { version: '0.2.0' }),
  'measureSigned not-calibrated': (it) => it.withUncorrectedVersions().signed('metered', 1, { version: '0.1.0' }),
}

/** Produces every refusal that 1.3.0 and later versions add, for refusals.test.ts. */
export const DEVICE_CASES = Object.fromEntries(
  Object.entries(CASES).map(([name, produce]) => [
    `measuring.${name.replace(' ', ' measuring/')}`,
    () => produce(new DeviceBench()).code,
  ]),
)
