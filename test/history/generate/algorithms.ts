import type { SoftwareRecord } from '../../../src/contracts/measuring/software/records.ts'
import type { SystemRecord } from '../../../src/contracts/measuring/systems/records.ts'
import { possessionStatement } from '../../../src/metrology/rules/pki/statements.ts'
import { rawDataStatement } from '../../../src/metrology/rules/raw-data-statement.ts'
import { BRAKE_PARAMETERS, codeHash } from '../../contracts/measuring-support.ts'
import type { TestKey } from '../../contracts/pki-support.ts'
import type { Call, Driver } from '../driver.ts'
import { algorithmFile, uploadDrafter, uploads } from './code.ts'
import { inputsOf } from './measuring.ts'
import { call, enact, keyAt } from './network.ts'
import { type Drafter, type Repertoire, sha256, type World } from './world.ts'

/** What measuring has from version 1.1.0 on. */

const FILES = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => algorithmFile(name))
export const ENDORSERS = ['body', 'inmetro']
export const INSTRUMENT_KEY = keyAt('p256', 4_100)

export const proposeCode = (file: string, version: string, more: object = {}): Call => {
  const args = { software: 'scale', version, codeHash: sha256(file), parameters: '{"tare":200}', certificate: 'c' }
  return call('measuring.proposeCode', 'maker', { ...args, ...more })
}

export function approval(driver: Driver, software: string, version: string, from = 'body'): Call {
  const record = driver.get<SoftwareRecord>(`measuring/software/${software}/${version}`)
  const { codeHash: code, parametersHash } = record ?? {}
  return call('measuring.approve', from, { software, version, codeHash: code, parametersHash })
}

/** Sends a proposal of a version, and the approvals that the network requires. */
export async function approveVersion(driver: Driver, ...calls: readonly Call[]): Promise<void> {
  const { software, version } = (await driver.must(...calls)).at(-1) as { software: string; version: string }
  for (const from of ENDORSERS.slice(0, driver.genesis.parameters.endorsements))
    await driver.must(approval(driver, software, version, from))
}

/** Adds the systems `scale` with code and `brake` with a built-in algorithm. The instrument `sensor` signs for both. */
export async function installSystems(driver: Driver): Promise<void> {
  const [file = ''] = FILES
  await approveVersion(driver, ...uploads('measuring', 'maker', file), proposeCode(file, '1.0.0'))
  const brake = { algorithm: 'brake-2', codeHash: codeHash('brake-2'), parameters: { brake: BRAKE_PARAMETERS } }
  const version = { software: 'brake', version: '1.0.0', certificate: 'c' }
  await approveVersion(driver, call('measuring.propose', 'maker', { ...version, ...brake }))
  const instrument = 'sensor'
  const possession = INSTRUMENT_KEY.sign(possessionStatement('maker', instrument, INSTRUMENT_KEY.key))
  const key = { publicKey: INSTRUMENT_KEY.key, curve: 'p256', possession }
  await driver.must(
    call('pki.propose', 'maker', { instrument, type: 'scale', operator: 'grid', ...key }),
    ...ENDORSERS.slice(0, driver.genesis.parameters.endorsements).map((it) => call('pki.endorse', it, { instrument })),
    ...['scale', 'brake'].map((it) => call('measuring.register', 'grid', { system: it, software: it, instrument })),
    call('measuring.register', 'grid', { system: 'plain', software: 'scale' }),
  )
}

/** Switches to a version of the contract, by default the one that the network started with. */
export async function switchMeasuring(driver: Driver, version = driver.genesis.contracts?.measuring): Promise<void> {
  const { BUILT_IN_CONTRACTS, codeHashOf, suite } = driver.build
  const found = BUILT_IN_CONTRACTS.find((it) => it.name === 'measuring' && it.version === version)
  const code = found && codeHashOf(found, suite)
  await enact(driver, { kind: 'contract', contract: 'measuring', version, code, from: 0 })
  driver.height += 100
}

export function signedBy(driver: Driver, system: string, counter: number, inputs: object, key: TestKey): object {
  const network = Buffer.from(driver.machine.networkId).toString('hex')
  return { counter, signature: key.sign(rawDataStatement({ network, instrument: 'sensor', system, counter, inputs })) }
}

/** Measures with `measureSigned` if the raw data are those of a brake, and otherwise with `measureCode`. */
export function measureSigned(
  driver: Driver,
  system: string,
  counter: number,
  inputs: object,
  more: object = {},
): Call {
  const args = { system, version: '1.0.0', signed: signedBy(driver, system, counter, inputs, INSTRUMENT_KEY) }
  if ('brake' in inputs) return call('measuring.measureSigned', 'grid', { ...args, inputs, ...more })
  return call('measuring.measureCode', 'grid', { ...args, inputs: JSON.stringify(inputs), ...more })
}

const draftProposeCode: Drafter = (world) => {
  const uploaded = FILES.filter((file) => world.driver.get(`measuring/code/${sha256(file)}`) !== undefined)
  if (uploaded.length === 0) return undefined
  const parameters = world.mostly(`{"tare":${world.below(400)}}`, '{}', '[]', '{"tare":0.5}')
  const { args } = proposeCode(world.mostly(world.pick(uploaded), ...FILES), `1.${world.below(100)}.0`, { parameters })
  return { from: 'maker', args: args as object }
}

const draftMeasureCode: Drafter = (world) => {
  const isScale = (it: { readonly software: string }): boolean => it.software === 'scale'
  const used = world.some<SoftwareRecord>('measuring/software', (it) => isScale(it) && it.approved !== null)
  const system = world.some<SystemRecord>('measuring/systems', isScale)
  if (used === undefined || system === undefined) return undefined
  const inputs = world.mostly(`{"gram":${world.below(1_000)}}`, '{}', '{')
  return { from: system.operator, args: { system: system.system, version: used.version, inputs } }
}

export const ALGORITHMS: Repertoire = {
  methods: {
    upload: [2, uploadDrafter('measuring', ['maker', 'rival'], FILES)],
    proposeCode: [2, draftProposeCode],
    measureCode: [4, draftMeasureCode],
  },
  queries: { code: (world) => ({ code: sha256(world.pick(FILES)) }) },
}

/** Measures raw data that an instrument signs, with repeated and skipped counters. Single calls seldom get that far. */
export async function runAlgorithms(world: World, rounds: number): Promise<void> {
  const { driver } = world
  await installSystems(driver)
  await driver.ask('measuring.code', { code: sha256(FILES[0] as string) })
  let counter = 1
  const next = (): number => {
    counter += world.mostly(1, 0, 3)
    return counter
  }
  for (let round = 0; round < rounds; round++) {
    await driver.block([
      measureSigned(driver, 'scale', next(), { gram: world.below(1_000) }),
      measureSigned(driver, 'brake', next(), { brake: inputsOf(world, 'brake') }),
    ])
  }
}
