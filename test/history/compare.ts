import { observerProposal } from '../../src/contracts/governance/observers/records.ts'
import type { Genesis } from '../../src/protocol/types/index.ts'
import type { Build } from './build.ts'
import { difference } from './difference.ts'
import { Driver } from './driver.ts'
import { runAlgorithms } from './generate/algorithms.ts'
import { runCalibrations } from './generate/calibrations.ts'
import { runCity } from './generate/city.ts'
import { runDeployments } from './generate/deployments.ts'
import {
  ALL_CONTRACTS,
  contractOf,
  generate,
  hasPrograms,
  hasRegister,
  hasSurveys,
  storesCode,
} from './generate/generate.ts'
import { enact, genesisWith } from './generate/network.ts'
import { runPrograms } from './generate/programs.ts'
import { runRegister } from './generate/register.ts'
import { runSurveys } from './generate/surveys.ts'
import { World } from './generate/world.ts'
import { Machine } from './machine.ts'
import { reachedBy } from './reach.ts'
import type { Entry } from './steps.ts'

const CALLS_PER_SEED = 2_400
/** A round lasts one to four months, so the results of most rounds expire. */
const SURVEY_ROUNDS = 16
const CODE_ROUNDS = 12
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
 * Generates the calls of a seed from the state of the released build, and performs each step on both builds.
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
  const start = { name: `seed ${seed}`, genesis, probe: false }
  const machine = new Machine(own, start)
  const driver = await Driver.start(released, start, async (entry) => {
    const [step, outcome] = entry
    const found = difference(step, outcome, await machine.perform(step))
    if (found !== undefined) {
      throw new Error(`the builds differ; repeat it with ETALON_FIRST_SEED=${seed} ETALON_SEEDS=1\n${found}`)
    }
    tally.add(entry)
  })
  const world = new World(driver, seed)
  const size = { dispensers: world.between(3, 9), vehicles: world.between(12, 32), rounds: 6 }
  await driver.aside(() => runCity(world, { region: 'city', ...size, noisePpm: world.between(3_000, 50_000) }))
  if (hasSurveys(driver)) await driver.aside(() => runSurveys(world, 'years', SURVEY_ROUNDS))
  if (storesCode(driver, 'governance')) await driver.aside(() => runDeployments(world, CODE_ROUNDS))
  if (storesCode(driver, 'measuring')) await driver.aside(() => runAlgorithms(world, CODE_ROUNDS))
  if (hasPrograms(driver)) await driver.aside(() => runPrograms(world, CODE_ROUNDS))
  if ('calibrate' in contractOf(driver, 'measuring').methods)
    await driver.aside(() => runCalibrations(world, CODE_ROUNDS))
  if (hasRegister(driver)) await driver.aside(() => runRegister(world, REGISTER_ROUNDS))
  if ('observers' in contractOf(driver, 'governance').queries) await driver.aside(() => listObservers(driver))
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
