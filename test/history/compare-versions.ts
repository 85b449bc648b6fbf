import { Random } from '../../src/base/random.ts'
import type { Build } from './build.ts'
import { scriptsOf, startBoth } from './compare.ts'
import { generate } from './generate/generate.ts'
import { replicasOf } from './generate/governance.ts'
import { call, genesisWith, proposal } from './generate/network.ts'
import { World } from './generate/world.ts'
import { reachedBy } from './reach.ts'
import type { Entry } from './steps.ts'

/** Compares two builds on one contract, in networks that vote from one of its versions to another. */

/** Generated calls between two votes. */
const CALLS_PER_TERM = 300

/** The shares of the contracts whose state a contract's calls depend on. */
const NEIGHBOURS: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  fuel: { pki: 0.05, governance: 0.1 },
  governance: { identity: 0.1 },
  identity: { governance: 0.1 },
  pki: { governance: 0.1 },
  privacy: { pki: 0.02 },
}

/** What a comparison of one contract has covered. */
export class Coverage {
  /** The facts of reach.ts, by the version that was in force. */
  readonly reached = new Map<string, Set<string>>()
  /** The votes that took effect, such as `2.0.0 to 2.1.0`. */
  readonly votes = new Set<string>()
  /** The contract's transactions, and those of them that succeeded. */
  calls = 0
  done = 0
  queries = 0

  add(contract: string, version: string, entry: Entry): void {
    const [step, { transactions = [] }] = entry
    const own = transactions.flatMap((it) => ('method' in it && it.method.startsWith(`${contract}.`) ? it : []))
    this.calls += own.length
    this.done += own.filter(({ code }) => code === '').length
    if ('query' in step) this.queries += 1
    const reached = this.reached.getOrInsertComputed(version, () => new Set())
    for (const fact of reachedBy([entry])) reached.add(fact)
  }
}

export const versionsIn = (build: Build, contract: string): string[] =>
  build.BUILT_IN_CONTRACTS.filter(({ name }) => name === contract).map(({ version }) => version)

/** Returns every ordered pair of different versions. */
export const pairsOf = (versions: readonly string[]): [string, string][] =>
  versions.flatMap((from) => versions.filter((to) => to !== from).map((to): [string, string] => [from, to]))

/**
 * Returns the versions that the network of a seed runs in turn. Every fourth goes through all of them and back. The
 * others take the pairs of versions in turn, vote there and back, and then for any other version.
 */
function termsOf(versions: readonly string[], seed: number): string[] {
  if (versions.length === 1) return [...versions, ...versions]
  if (seed % 4 === 1) return [...versions, ...versions.toReversed().slice(1)]
  const random = new Random(seed)
  const pairs = pairsOf(versions).filter(([from, to]) => versions.indexOf(from) < versions.indexOf(to))
  const pair = pairs[(seed - Math.ceil(seed / 4)) % pairs.length] as [string, string]
  const [first, second] = random.chance(0.5) ? pair : [pair[1], pair[0]]
  return [first, second, first, random.pick(versions.filter((it) => it !== first))]
}

/** Has the current voters approve a version, and sends calls until it is in force. Returns false if that was refused. */
async function voteFor(world: World, contract: string, version: string, shares: Record<string, number>) {
  const { driver } = world
  const { build } = driver
  const wanted = build.BUILT_IN_CONTRACTS.find((it) => it.name === contract && it.version === version)
  const change = { kind: 'contract', contract, version, code: wanted && build.codeHashOf(wanted, build.suite), from: 1 }
  const id = driver.get<{ proposals: number }>('governance/register')?.proposals
  const voters = [...new Set(replicasOf(world).map(({ organization }) => organization))]
  const votes = voters.map((from) => call('governance.vote', from, { proposal: id, approve: true }))
  await driver.block([proposal(driver, [change], voters[0]), ...votes])
  const approved = driver.get<{ proposal: number; from: number }[]>(`governance/contracts/${contract}`)?.at(-1)
  if (approved === undefined || approved.proposal !== id) return false
  while (driver.height + 1 < approved.from) await generate(world, shares, 1)
  driver.versions[contract] = version
  return true
}

/**
 * Compares the builds on the network of one seed. The other contracts have their newest versions.
 * @throws Error at the first difference
 */
export async function compareVersions(
  released: Build,
  own: Build,
  contract: string,
  seed: number,
  coverage: Coverage,
): Promise<void> {
  const terms = termsOf(versionsIn(released, contract), seed)
  const newest = Object.fromEntries(released.BUILT_IN_CONTRACTS.map((it) => [it.name, it.version]))
  let inForce = terms[0] as string
  const genesis = { ...genesisWith(seed % 3), contracts: { ...newest, [contract]: inForce } }
  const repeat = `ETALON_FIRST_SEED=${seed} ETALON_CALLS=1`
  const observe = (entry: Entry): void => coverage.add(contract, inForce, entry)
  const driver = await startBoth(released, own, genesis, repeat, observe, { keepsKeyOrder: true })
  // A script's set-up is refused if an earlier term has done it, and the script then continues on that state.
  driver.isLenient = true
  const world = new World(driver, seed)
  world.draftsPerSlip = 8
  const shares = { ...NEIGHBOURS[contract], [contract]: 1 }
  for (const version of terms) {
    if (version !== inForce) {
      // Random proposals can bar a vote on governance itself, for example with a pending takeover.
      if (!(await voteFor(world, contract, version, shares))) return
      coverage.votes.add(`${inForce} to ${version}`)
      inForce = version
    }
    for (const script of scriptsOf(world, contract)) await (world.chance(0.7) ? script() : driver.aside(script))
    await generate(world, shares, CALLS_PER_TERM)
  }
}
