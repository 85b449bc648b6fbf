import { expect } from 'vitest'
import { toHex, utf8 } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { formatCodeFile } from '../../src/contracts/code/code-file.ts'
import { uploadCalls } from '../../src/contracts/code/store.ts'
import { BUILT_IN_CONTRACTS, foundingVersions, type Genesis } from '../../src/contracts/index.ts'
import { rawDataStatement, type SignedRawData } from '../../src/entries/client.ts'
import { networkIdOf } from '../../src/protocol/codec/genesis.ts'
import { CAR, Measuring } from './measuring-support.ts'
import { MeterChain, testKey } from './pki-support.ts'
import { genesisOf, hashOf, type Result } from './support.ts'

/** Calls of `measuring` 1.1.0. */

/** Returns a file whose function has this body. It is written by hand, as a stranger may do. */
export const fileOf = (body: string, name = 'own'): string =>
  formatCodeFile({ engine: 1, kind: 'algorithm', name, summary: '' }, `function etalon(request, host) { ${body} }`)
export const EMPTY = { values: [], checks: [], amounts: [] }
export const answering = (result: unknown): string =>
  fileOf(`return ${JSON.stringify(JSON.stringify(['done', result]))}`)
export const NET = fileOf(String.raw`const [{ gram }, { tare }] = JSON.parse(request)
  if (gram < tare) return '["problem","below the tare"]'
  return JSON.stringify(['done', { values: [{ name: 'net', value: String(gram - tare), unit: '\\gram' }], checks: [], amounts: [] }])`)

export const KEY = testKey('p256', 1)
export const LOAD = { gram: 700 }
export const BRAKE = { brake: CAR }

export class Bench extends Measuring {
  declare readonly chain: MeterChain
  readonly network: string

  constructor(changes: Partial<Genesis> = {}) {
    const genesis = genesisOf({ contracts: foundingVersions(), ...changes })
    super(new MeterChain(BUILT_IN_CONTRACTS, genesis))
    this.network = toHex(networkIdOf(nativeSuite.sha256, genesis))
  }

  send(method: string, args: object, from = 'grid'): Result {
    return this.chain.send(`measuring.${method}`, { from, args })
  }

  upload(file: string): void {
    for (const part of uploadCalls(file, hashOf(file))) expect(this.send('upload', part, 'maker').code).toBe('')
  }

  proposeCode(file: string, changes: object = {}): Result {
    this.upload(file)
    const args = { software: 'scale', version: '1.0.0', codeHash: hashOf(file), certificate: 'X' }
    return this.send('proposeCode', { ...args, parameters: '{"tare":200}', ...changes }, 'maker')
  }

  /** Approves a file, and registers the system `plain` for it. */
  withCode(file = NET): this {
    const proposed = this.proposeCode(file)
    const results = [this.approve(proposed, 'inmetro'), this.approve(proposed, 'body'), this.register('plain', 'scale')]
    expect(results.map(({ code }) => code)).toEqual(['', '', ''])
    return this
  }

  /** Adds the systems `scale` with code and `brake` with a shipped algorithm, which both name the instrument `meter`. */
  withInstrument(): this {
    this.withCode().approved('brake-2', '1.0.0')
    this.chain.enliven('meter', KEY, { operator: 'grid' })
    for (const name of ['scale', 'brake']) expect(this.register(name, name, { instrument: 'meter' }).code).toBe('')
    return this
  }

  sign(system: string, counter: number, inputs: object, changes: Partial<SignedRawData> = {}, key = KEY): object {
    const statement = rawDataStatement({
      network: this.network,
      instrument: 'meter',
      system,
      counter,
      inputs,
      ...changes,
    })
    return { counter, signature: key.sign(statement) }
  }

  code(system: string, inputs: object, more: object = {}): Result {
    return this.send('measureCode', { system, version: '1.0.0', inputs: JSON.stringify(inputs), ...more })
  }

  /** Measures in the system `scale` or `brake`, with the method that its algorithm needs. */
  signed(system: string, counter: number, more: object = {}): Result {
    const inputs = system === 'scale' ? LOAD : BRAKE
    const args = { signed: this.sign(system, counter, inputs), ...more }
    if (system === 'scale') return this.code(system, inputs, args)
    return this.send('measureSigned', { system, version: '1.0.0', inputs, ...args })
  }

  evict(): void {
    for (const name of ['a', 'b', 'c', 'd']) this.upload(fileOf('', name))
  }

  /** Returns the parsed value of a key of the contract. */
  value(key: string): unknown {
    const bytes = this.chain.state.get(`measuring/${key}`)
    return bytes && JSON.parse(new TextDecoder().decode(bytes))
  }

  plant(key: string, value: unknown): void {
    this.chain.state.apply([{ key: `measuring/${key}`, value: utf8(JSON.stringify(value)) }])
  }
}
