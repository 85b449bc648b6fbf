import { expect } from 'vitest'
import { toBase64, toHex, utf8 } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { Random } from '../../src/base/random.ts'
import { governanceKeys } from '../../src/contracts/index.ts'
import { uploadFileCalls } from '../../src/contracts/measuring/files/content.ts'
import { type Attested, attestationStatement, inputHashStatement } from '../../src/metrology/rules/attestation.ts'
import { createSigner } from '../../src/node/keys/signer.ts'
import { resultWith, wasiProgram } from '../support/wasi-program.ts'
import { Bench, KEY } from './measuring-bench.ts'
import { ed25519Key, hashOf, type Result } from './support.ts'

/** Calls of `measuring` 1.2.0, on a network of four. */

export const PROGRAM = wasiProgram()
export const VECTOR = utf8('1 2 3')
export const INPUT_HASH = hashOf('salted raw data')
export const RESULT = resultWith(7)
export const sha256 = (content: Uint8Array): string => toHex(nativeSuite.sha256(content))

const seedOf = (replica: number): number => 11 + replica
export const voter = (id: number, organization = ['inmetro', 'ptb', 'body', 'grid'][id] ?? 'maker') => ({
  id,
  organization,
  consensusKey: ed25519Key(seedOf(id)),
  peerId: `peer${id}`,
  addresses: [],
})
export const VOTERS = [0, 1, 2, 3].map((id) => voter(id))

export class ProgramBench extends Bench {
  constructor(changes: object = {}) {
    super({ replicas: VOTERS, ...changes })
  }

  uploadParts(content: Uint8Array, hash = sha256(content), from = 'maker'): void {
    for (const part of uploadFileCalls(content, hash)) expect(this.send('uploadFile', part, from).code).toBe('')
  }

  uploadFile(content: Uint8Array, from = 'maker'): Result {
    this.uploadParts(content, sha256(content), from)
    return this.send('completeFile', { hash: sha256(content) }, from)
  }

  proposeProgram(changes: object = {}, program = PROGRAM): Result {
    for (const file of [program, VECTOR]) this.uploadFile(file)
    const vectors = [{ rawData: sha256(VECTOR), result: RESULT }]
    const version = { software: 'heat', version: '1.0.0', codeHash: sha256(program), parameters: '{}' }
    return this.send(
      'proposeProgram',
      { ...version, sourceHash: hashOf(''), vectors, certificate: 'X', ...changes },
      'maker',
    )
  }

  approveProgram(changes: object = {}, program = PROGRAM): void {
    const proposed = this.proposeProgram(changes, program)
    const results = [proposed, this.approve(proposed, 'inmetro'), this.approve(proposed, 'body')]
    expect(results.map(({ code }) => code)).toEqual(['', '', ''])
  }

  /** Approves the program, and registers the system `flat` for it, and `metered`, whose instrument is `meter`. */
  withProgram(): this {
    this.approveProgram()
    return this.withSystems()
  }

  withSystems(): this {
    this.chain.enliven('meter', KEY, { operator: 'grid' })
    const registered = [this.register('flat', 'heat'), this.register('metered', 'heat', { instrument: 'meter' })]
    expect(registered.map(({ code }) => code)).toEqual(['', ''])
    return this
  }

  /** Returns the argument `attested` for the system `flat`. @param changes apply only to what the replicas sign */
  attested(replicas: readonly number[] = [0, 2], changes: Partial<Attested> = {}, view = changes.view ?? 0) {
    const { codeHash = '', parametersHash = '' } = (this.value('software/heat/1.0.0') ?? {}) as Record<string, string>
    const measurement = { system: 'flat', version: '1.0.0', counter: undefined, inputHash: INPUT_HASH, result: RESULT }
    const statement = attestationStatement({
      network: this.network,
      view,
      codeHash,
      parametersHash,
      ...measurement,
      ...changes,
    })
    const signatureOf = (replica: number) =>
      toBase64(createSigner(new Random(seedOf(replica)).bytes(32)).sign(statement))
    return {
      view,
      result: RESULT,
      signatures: replicas.map((replica) => ({ replica, signature: signatureOf(replica) })),
    }
  }

  record(changes: object = {}, from = 'grid'): Result {
    const args = { system: 'flat', version: '1.0.0', inputHash: INPUT_HASH, attested: this.attested() }
    return this.send('measureAttested', { ...args, ...changes }, from)
  }

  signedHash(counter: number, inputHash = INPUT_HASH) {
    const about = { network: this.network, instrument: 'meter', system: 'metered' }
    return { counter, signature: KEY.sign(inputHashStatement({ ...about, counter, inputHash })) }
  }

  /** Records a result of the system `metered`. */
  recordSigned(counter: number, changes: object = {}): Result {
    const attested = this.attested([0, 2], { system: 'metered', counter })
    return this.record({ system: 'metered', signed: this.signedHash(counter), attested, ...changes })
  }

  /** Removes every file that is not kept. */
  evictFiles(): void {
    for (let i = 0; i < 10; i++) this.uploadParts(Uint8Array.of(i))
  }

  plantInGovernance(key: string, value: unknown): void {
    this.chain.state.apply([{ key, value: utf8(JSON.stringify(value)) }])
  }

  /** Schedules view 1 for a number of blocks after the next one. */
  scheduleView(replicas: readonly object[], blocksAhead = 0): void {
    const read = (key: string) => JSON.parse(new TextDecoder().decode(this.chain.state.get(key)))
    const from = this.chain.height + 1 + blocksAhead
    this.plantInGovernance(governanceKeys.view(1), { ...read(governanceKeys.view(0)), id: 1, from, replicas })
    this.plantInGovernance(governanceKeys.register, { ...read(governanceKeys.register), view: 1 })
  }
}

const NONE = '0'.repeat(64)
const after = (prepare: (it: ProgramBench) => unknown, call: (it: ProgramBench) => Result) => (it: ProgramBench) => {
  prepare(it.withProgram())
  return call(it)
}

const CASES: Readonly<Record<string, (it: ProgramBench) => Result>> = {
  'uploadFile bad-file': (it) => it.send('uploadFile', { hash: NONE, bytes: 2, part: 0, data: 'AA==' }, 'maker'),
  'completeFile unknown-code': (it) => it.send('completeFile', { hash: NONE }, 'maker'),
  'completeFile bad-file': (it) => {
    it.uploadParts(PROGRAM, NONE)
    return it.send('completeFile', { hash: NONE }, 'maker')
  },
  'proposeProgram unknown-code': (it) => it.proposeProgram({ codeHash: NONE }),
  'proposeProgram too-much-code': (it) => {
    it.plant('kept-bytes/maker', 64 * 1024 * 1024)
    return it.proposeProgram()
  },
  'proposeProgram bad-file': (it) => it.proposeProgram({}, utf8('int main() {}')),
  'proposeProgram bad-parameters': (it) => it.proposeProgram({ parameters: '[]' }),
  'proposeProgram version-exists': (it) => it.withProgram().proposeProgram(),
  'proposeProgram unknown-version': (it) => it.proposeProgram({ supersedes: '0.1.0' }),
  'proposeProgram not-maker': (it) => {
    it.propose('brake-2', '0.1.0', {}, 'rival')
    return it.proposeProgram({ software: 'brake' })
  },
  'proposeProgram already-superseded': after(
    (it) => it.approveProgram({ version: '2.0.0', supersedes: '1.0.0' }),
    (it) => it.proposeProgram({ version: '3.0.0', supersedes: '1.0.0' }),
  ),
  'measureAttested unknown-system': (it) => it.record(),
  'measureAttested retired': after(
    (it) => it.retire('flat'),
    (it) => it.record(),
  ),
  'measureAttested not-operator': (it) => it.withProgram().record({}, 'maker'),
  'measureAttested other-method': (it) => it.withCode().record({ system: 'plain' }),
  'measureAttested unsigned': (it) => it.withProgram().recordSigned(1, { signed: undefined }),
  'measureAttested no-instrument': (it) => it.withProgram().record({ signed: it.signedHash(1) }),
  'measureAttested key-not-valid': after(
    (it) => it.chain.suspend('meter'),
    (it) => it.recordSigned(1),
  ),
  'measureAttested bad-signature': (it) => it.withProgram().recordSigned(1, { signed: it.signedHash(1, NONE) }),
  'measureAttested counter-used': after(
    (it) => it.recordSigned(1),
    (it) => it.recordSigned(1),
  ),
  'measureAttested not-attested': (it) => it.withProgram().record({ attested: undefined }),
  'measureAttested other-view': after(
    (it) => it.scheduleView(VOTERS),
    (it) => it.record(),
  ),
}

/** Produces every refusal that 1.2.0 adds, for refusals.test.ts. */
export const PROGRAM_CASES = Object.fromEntries(
  Object.entries(CASES).map(([name, produce]) => [
    `measuring.${name.replace(' ', ' measuring/')}`,
    () => produce(new ProgramBench()).code,
  ]),
)
