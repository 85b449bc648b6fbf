import { observerProposal } from '../../src/contracts/governance/observers/records.ts'
import type { Genesis } from '../../src/protocol/types/index.ts'
import type { Build } from './build.ts'
import { difference } from './difference.ts'
import { Driver } from './driver.ts'
import { runAlgorithms } from './generate/algorithms.ts'
import { runCalibrations } from './generate/calibrations.ts'
import { runCity } from './generate/city.ts'
import { runDeployments } from './generate/deployments.ts'
import { runDevices } from './generate/devices.ts'
import { ALL_CONTRACTS, contractOf, generate } from './generate/generate.ts'
import { runToLimits } from './generate/limits.ts'
import { enact, genesisWith } from './generate/network.ts'
import { runPrograms } from './generate/programs.ts'
import { runRegister } from './generate/register.ts'
import { runSurveys } from './generate/surveys.ts'
import { World } from './generate/world.ts'
import { Machine } from './machine.ts'
import { reachedBy } from './reach.ts'
import { enliven } from './scenarios/pki-limits.ts'
import type { Entry } from './steps.ts'

const CALLS_PER_SEED = 2_400
/** A round lasts one to four months, so the results of most rounds expire. */
const SURVEY_ROUNDS = 16
const CODE_ROUNDS = 12
const DEVICE_ROUNDS = 100
const REGISTER_ROUNDS = 100

/** Counts what was compared. */
export class Tally {
  readonly reached = new Set<string>()
  blocks = 0
  queries = 0
  transactions = 0
  done = 0
  /** Transactions that a contract failed on. */
  faults = 0

  add(entry: Entry): void {
    const [step, { transactions = [] }] = entry
    const codes = transactions.map((it) => ('code' in it ? it.code : it.undecodable))
    if ('query' in step) this.queries += 1
    if ('transactions' in step) this.blocks += 1
    this.transactions += codes.length
    this.done += codes.filter((code) => code === '').length
    this.faults += codes.filter((code) => code === 'runtime/contract-fault').length
    for (const fact of reachedBy([entry])) this.reached.add(fact)
  }

  toString(): string {
    const codes = [...this.reached].filter((fact) => fact.startsWith('runtime refuses')).length
    const transactions = `${this.transactions} transactions (${this.done} done, ${this.faults} faults)`
    return `${this.blocks} blocks, ${transactions}, ${this.queries} queries, ${codes} refusal codes`
  }
}

/**
 * Starts a network on both builds. The driver reads the state of the released one, and performs each step on both.
 * @param repeat tells how to repeat the run
 * @throws Error from any later step whose outcomes differ
 */
export async function startBoth(
  released: Build,
  own: Build,
  genesis: Genesis,
  repeat: string,
  observe: (entry: Entry) => void,
  { keepsKeyOrder = false } = {},
): Promise<Driver> {
  const start = { name: repeat, genesis, probe: false }
  const machine = new Machine(own, start)
  const driver = await Driver.start(released, start, async (entry) => {
    const [step, outcome] = entry
    const found = difference(step, outcome, await machine.perform(step))
    if (found !== undefined) throw new Error(`the builds differ; repeat it with ${repeat}\n${found}`)
    observe(entry)
  })
  for (const it of [machine, driver.machine]) it.keepsKeyOrder = keepsKeyOrder
  return driver
}

/** Returns the scripts for what single random calls seldom build up, as far as a contract's version has it. */
export function scriptsOf(world: World, contract: string): (() => Promise<void>)[] {
  const { driver } = world
  const { methods, queries } = contractOf(driver, contract)
  const calls = Object.keys({ ...methods, ...queries }).map((name) => `${contract}.${name}`)
  return Object.entries(SCRIPTS).flatMap(([needed, run]) => (calls.includes(needed) ? [() => run(world)] : []))
}

/** Each script, by a method or query that it needs. */
const SCRIPTS: Readonly<Record<string, (world: World) => Promise<void>>> = {
  'fuel.analyse'(world) {
    const size = { dispensers: world.between(3, 9), vehicles: world.between(12, 32), rounds: 6 }
    return runCity(world, { region: world.name('city'), ...size, noisePpm: world.between(3_000, 50_000) })
  },
  'fuel.reportSurvey': (world) => runSurveys(world, 'years', SURVEY_ROUNDS),
  'governance.upload': (world) => runDeployments(world, CODE_ROUNDS),
  'governance.observers': ({ driver }) => listObservers(driver),
  'measuring.upload': (world) => runAlgorithms(world, CODE_ROUNDS),
  'measuring.measureAttested': (world) => runPrograms(world, CODE_ROUNDS),
  'measuring.calibrate': (world) => runCalibrations(world, CODE_ROUNDS),
  async 'privacy.contribute'(world) {
    for (let i = 0; i < 12; i++) await world.driver.block(enliven(world.name('meter'), world.key('ed25519')))
  },
  'measuring.proposeCode': (world) => runDevices(world, DEVICE_ROUNDS),
  'pki.rotate': runToLimits,
  'pki.enter': (world) => runRegister(world, REGISTER_ROUNDS),
}

/**
 * Compares the builds on the calls of a seed, to all contracts.
 * @param contracts the versions that the genesis names, by default none
 * @throws Error at the first difference
 */
export async function compareSeed(
  released: Build,
  own: Build,
  seed: number,
  tally: Tally,
  contracts?: Genesis['contracts'],
): Promise<void> {
  const genesis = { ...genesisWith(seed % 3), ...(contracts && { contracts }) }
  const repeat = `ETALON_FIRST_SEED=${seed} ETALON_SEEDS=1`
  const driver = await startBoth(released, own, genesis, repeat, (entry) => tally.add(entry))
  const world = new World(driver, seed)
  for (const contract of Object.keys(ALL_CONTRACTS))
    for (const script of scriptsOf(world, contract)) await driver.aside(script)
  await generate(world, ALL_CONTRACTS, CALLS_PER_SEED)
}

/** Asks for the observers after one was added, and again after it was removed. */
async function listObservers(driver: Driver): Promise<void> {
  const peerId = `12D3KooW${'P'.repeat(44)}`
  for (const change of [{ addObserver: { organization: 'maker', peerId } }, { removeObserver: { peerId } }]) {
    await enact(driver, observerProposal(change))
    await driver.ask('governance.observers', {})
  }
}
