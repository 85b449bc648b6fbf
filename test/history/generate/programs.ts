import type { RegisterRecord, ViewRecord } from '../../../src/contracts/governance/records.ts'
import { uploadFileCalls } from '../../../src/contracts/measuring/files/content.ts'
import { type FileRecord, PART_BYTES } from '../../../src/contracts/measuring/files/records.ts'
import type { SoftwareRecord } from '../../../src/contracts/measuring/software/records.ts'
import { isProgram } from '../../../src/contracts/measuring/software/records.ts'
import type { SystemRecord } from '../../../src/contracts/measuring/systems/records.ts'
import { type Attested, attestationStatement, inputHashStatement } from '../../../src/metrology/rules/attestation.ts'
import { readyStatement } from '../../../src/protocol/codec/ready-statement.ts'
import type { Call, Driver } from '../driver.ts'
import { approveVersion, INSTRUMENT_KEY, installSystems } from './algorithms.ts'
import { algorithmFile } from './code.ts'
import { call, enact, hexSignature, keyAt, signerOf } from './network.ts'
import { type Drafter, type Repertoire, sha256, type World } from './world.ts'

/** What measuring has from version 1.2.0 on. No block runs a program, so a WebAssembly header is enough for one. */

export const wasmFile = (rest: string): Buffer => Buffer.from(`\0asm\x01\0\0\0${rest}`)
export const PROGRAM = wasmFile('heat')
export const VECTOR = Buffer.from('1 2 3')
const FILES = [PROGRAM, VECTOR, Buffer.from(algorithmFile('a')), wasmFile(' '.repeat(PART_BYTES))]

export const resultOf = (joule: number) => ({
  values: [{ name: 'heat', value: `${joule}`, unit: '\\joule' }],
  checks: [{ rule: 'range', demand: 'below 900 J', holds: joule < 900 }],
  amounts: [],
})

export const uploadParts = (file: Uint8Array, hash = sha256(file)): Call[] =>
  uploadFileCalls(file, hash).map((args) => call('measuring.uploadFile', 'maker', args))
export const completeFile = (hash: string): Call => call('measuring.completeFile', 'maker', { hash })
export const uploadFile = (file: Uint8Array): Call[] => [...uploadParts(file), completeFile(sha256(file))]

export function proposeProgram(file: Uint8Array, version: string, more: object = {}): Call {
  const program = { codeHash: sha256(file), parameters: '{"k":4}', sourceHash: sha256('sources') }
  const vectors = [{ rawData: sha256(VECTOR), result: resultOf(6) }]
  const args = { software: 'heat', version, ...program, vectors, certificate: 'c', ...more }
  return call('measuring.proposeProgram', 'maker', args)
}

/** Extends `installSystems` by `flat` and `metered`, which run a program. The instrument `sensor` signs for the latter. */
export async function installProgram(driver: Driver): Promise<void> {
  await installSystems(driver)
  await approveVersion(driver, ...[PROGRAM, VECTOR].flatMap(uploadFile), proposeProgram(PROGRAM, '1.0.0'))
  await driver.must(
    call('measuring.register', 'grid', { system: 'flat', software: 'heat' }),
    call('measuring.register', 'grid', { system: 'metered', software: 'heat', instrument: 'sensor' }),
  )
}

const viewOf = (driver: Driver, id: number): ViewRecord =>
  driver.get<ViewRecord>(`governance/views/${`${id}`.padStart(8, '0')}`) as ViewRecord

export const newestView = (driver: Driver): ViewRecord =>
  viewOf(driver, driver.get<RegisterRecord>('governance/register')?.view ?? 0)

/** Returns the view that orders the next block. */
export function currentView(driver: Driver): ViewRecord {
  let view = newestView(driver)
  while (view.from > driver.height + 1) view = viewOf(driver, view.id - 1)
  return view
}

export interface Measurement
  extends Partial<Pick<Attested, 'system' | 'version' | 'counter' | 'inputHash' | 'result'>> {
  /** The current view by default. */
  readonly view?: ViewRecord
  /** Replica ids, by default the first two of the view. A stranger signs for a replica that the view lacks. */
  readonly signers?: readonly number[]
  /** Differences between what the replicas sign and what is submitted. */
  readonly forged?: Partial<Attested>
}

/** Returns a call with the signatures of replicas, and with that of the instrument if the measurement has a counter. */
export function measureAttested(driver: Driver, measurement: Measurement = {}, more: object = {}): Call {
  const { system = 'flat', version = '1.0.0', counter, inputHash = sha256('raw'), result = resultOf(7) } = measurement
  const { view = currentView(driver), signers = view.replicas.slice(0, 2).map(({ id }) => id), forged } = measurement
  const { software, operator = 'grid' } = driver.get<SystemRecord>(`measuring/systems/${system}`) ?? {}
  const { codeHash = '', parametersHash = '' } =
    driver.get<SoftwareRecord>(`measuring/software/${software}/${version}`) ?? {}
  const network = Buffer.from(driver.machine.networkId).toString('hex')
  const about = { network, system, inputHash }
  const attested = { ...about, view: view.id, version, counter, codeHash, parametersHash, result }
  const statement = attestationStatement({ ...attested, ...forged })
  const signatures = signers.map((replica) => {
    const voter = view.replicas.find(({ id }) => id === replica)
    const key = voter === undefined ? keyAt('ed25519', 0) : signerOf(voter.consensusKey)
    return { replica, signature: Buffer.from(key.signRaw(statement)).toString('base64') }
  })
  const signed =
    counter === undefined
      ? undefined
      : { counter, signature: INSTRUMENT_KEY.sign(inputHashStatement({ ...about, instrument: 'sensor', counter })) }
  const args = { system, version, inputHash, signed, attested: { view: view.id, result, signatures }, ...more }
  return call('measuring.measureAttested', operator, args)
}

/** Each differs in one field from every measurement that is generated. */
export const FORGERIES: readonly Partial<Attested>[] = [
  { view: 999 },
  { system: 'elsewhere' },
  { version: '0.0.0' },
  { counter: 0 },
  { result: resultOf(-1) },
  ...['network', 'codeHash', 'parametersHash', 'inputHash'].map((field) => ({ [field]: sha256('forged') })),
]

/** Draws a result and its signers. Some are too few, repeated or no voters, and some have signed something else. */
function drawMeasurement(world: World): Measurement {
  const { driver } = world
  const current = currentView(driver)
  const view = world.mostly(current, newestView(driver), viewOf(driver, Math.max(0, current.id - 1)))
  const ids = view.replicas.map(({ id }) => id)
  const first = world.below(ids.length)
  const chosen = [...ids.slice(first), ...ids.slice(0, first)].slice(0, world.mostly(world.between(2, 4), 0, 1))
  const signers = world.chance(0.1) ? [...chosen, world.below(6)] : chosen
  const forged = world.chance(0.1) ? world.pick(FORGERIES) : {}
  return { inputHash: world.hash(), result: resultOf(world.below(1_000)), view, signers, forged }
}

const filesWith = ({ driver }: World, ...statuses: readonly (FileRecord['status'] | undefined)[]): Buffer[] =>
  FILES.filter((file) => statuses.includes(driver.get<FileRecord>(`measuring/files/maker/${sha256(file)}`)?.status))

const draftUploadFile: Drafter = (world) => {
  const [next = world.pick(FILES)] = filesWith(world, undefined)
  const { args } = world.pick(uploadParts(world.mostly(next, ...FILES)))
  return { from: world.mostly('maker', 'rival'), args: args as object }
}

const draftCompleteFile: Drafter = (world) => {
  const [begun = world.pick(FILES)] = filesWith(world, 'uploading')
  return { from: 'maker', args: { hash: sha256(world.mostly(begun, ...FILES)) } }
}

const draftProposeProgram: Drafter = (world) => {
  const complete = filesWith(world, 'complete', 'kept')
  if (complete.length === 0) return undefined
  const vector = () => ({ rawData: sha256(world.pick(complete)), result: resultOf(world.below(1_000)) })
  const { args } = proposeProgram(world.mostly(world.pick(complete), ...FILES), `1.${world.below(100)}.0`, {
    parameters: world.mostly(`{"k":${world.below(9)}}`, '{}', '[]'),
    vectors: world.several(1, 2, vector),
    supersedes: world.maybe(0.2, world.some<SoftwareRecord>('measuring/software/heat')?.version),
  })
  return { from: 'maker', args: args as object }
}

const draftMeasureAttested: Drafter = (world) => {
  const isUsable = (it: SoftwareRecord): boolean => isProgram(it) && it.approved !== null && it.withdrawn === null
  const used = world.some<SoftwareRecord>('measuring/software', isUsable)
  const found = world.some<SystemRecord>(
    'measuring/systems',
    (it) => it.software === used?.software && it.retired === null,
  )
  if (used === undefined || found === undefined) return undefined
  const measurement = { ...drawMeasurement(world), system: found.system, version: used.version }
  const { from, args } = measureAttested(world.driver, measurement)
  return { from, args: args as object }
}

export const PROGRAMS: Repertoire['methods'] = {
  uploadFile: [3, draftUploadFile],
  completeFile: [2, draftCompleteFile],
  proposeProgram: [2, draftProposeProgram],
  measureAttested: [6, draftMeasureAttested],
}

export const attestersChange = (attestersMin: number): object => ({
  kind: 'parameters',
  contract: 'measuring',
  values: JSON.stringify({ attestersMin }),
})

/** Enacts changes together with a new key for a replica. They take effect once that replica reports that it is ready. */
export async function rotateKey(
  driver: Driver,
  replica: number,
  seed: number,
  ...changes: readonly object[]
): Promise<void> {
  const key = keyAt('ed25519', seed)
  await enact(driver, { kind: 'rotate', replica, consensusKey: key.key }, ...changes)
  const said = { replica, height: driver.height, timeMs: driver.timeMs - 1_000, header: sha256('header') }
  const ready = call('governance.ready', 'inmetro', { ...said, signature: hexSignature(key, readyStatement(said)) })
  await driver.must({ ...ready, client: 'replica' })
}

/** Attests results while keys and the number of attesters change. Single calls seldom get that far. */
export async function runPrograms(world: World, rounds: number): Promise<void> {
  const { driver } = world
  await installProgram(driver)
  let counter = 1
  for (let round = 0; round < rounds; round++) {
    if (round % 3 === 0) await rotateKey(driver, world.below(4), 4_200 + round, attestersChange(world.between(1, 3)))
    for (let block = 0; block < 3; block++) {
      counter += world.mostly(1, 0, 3)
      await driver.block([
        measureAttested(driver, drawMeasurement(world)),
        measureAttested(driver, { ...drawMeasurement(world), system: 'metered', counter }),
      ])
    }
  }
  const withdrawal = call('measuring.withdraw', 'body', { software: 'heat', version: '1.0.0', reason: 'faulty' })
  await driver.block([withdrawal, measureAttested(driver)])
}
