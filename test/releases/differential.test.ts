import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../scripts/release/releases.mjs'
import { describeContracts } from '../../src/contracts/engine/describe.ts'
import type { Contract } from '../../src/contracts/index.ts'
import { type Build, loadBuild, THIS_BUILD } from '../history/build.ts'
import { compareSeed, Tally } from '../history/compare.ts'
import { Coverage, compareVersions, pairsOf, versionsIn } from '../history/compare-versions.ts'
import { declaredBy } from '../history/reach.ts'
import { isCampaign, PREVIOUS, releaseFolder } from './builds.ts'

/** Generated calls must have the same outcome on the released build and on this one. */

function count(name: string, usual: number): number {
  const text = process.env[name] ?? `${usual}`
  if (!/^[1-9]\d{0,8}$/.test(text)) throw new Error(`${name} must be a number from 1 to 999999999, got "${text}"`)
  return Number(text)
}

const FIRST_SEED = count('ETALON_FIRST_SEED', 1)
const SEEDS = Array.from({ length: count('ETALON_SEEDS', 3) }, (_, index) => FIRST_SEED + index)

/** Only older builds found networks with the superseded contract versions, which stored ledgers still run. */
const COMPARED = isCampaign ? releasesSince('1e5742b').slice(0, -1) : [PREVIOUS]

describe.each(COMPARED)('this build and the release %s', async (release) => {
  const released = await loadBuild(releaseFolder(release))
  const newest = new Map(released.BUILT_IN_CONTRACTS.map((it) => [it.name, it]))
  // The versions of a network that the release founds. 1e5742b names none in a genesis.
  const versions =
    release === '1e5742b' ? undefined : Object.fromEntries([...newest].map(([name, it]) => [name, it.version]))
  const tally = new Tally()

  it('load separate copies of the runtime', () => {
    expect(released.createRuntime).not.toBe(THIS_BUILD.createRuntime)
  })

  it.each(SEEDS)('agree on the calls generated from seed %i', async (seed) => {
    await compareSeed(released, THIS_BUILD, seed, tally, versions)
  })

  it('are compared on a workload in which 40 to 80 % of the calls succeed', () => {
    process.stdout.write(`${release}, ${SEEDS.length} seeds from ${FIRST_SEED}: ${tally}\n`)
    expect(tally.done / tally.transactions).toBeGreaterThan(0.4)
    expect(tally.done / tally.transactions).toBeLessThan(0.8)
  })

  // One seed has one number of endorsements, and with none of them nothing can be endorsed.
  it.runIf(SEEDS.length >= 3)(
    'are compared on a workload that calls every method and query successfully at least once',
    () => {
      const calls = [...newest.values()].flatMap(({ name, methods, queries }) => [
        ...Object.keys(methods).map((method) => `method ${name}.${method}`),
        ...Object.keys(queries).map((query) => `query ${name}.${query}`),
      ])
      expect(calls.filter((call) => !tally.reached.has(call))).toEqual([])
    },
  )

  it('are reported as different, with the seed and the first differing call, if one build rejects every Ed25519 signature', async () => {
    const deaf: Build = { ...THIS_BUILD, suite: { ...THIS_BUILD.suite, verifyEd25519: () => false } }
    await expect(compareSeed(released, deaf, 7, new Tally(), versions)).rejects.toThrow(
      /ETALON_FIRST_SEED=7 .*\nblock \d+ .* fuel\.commit by club with \{"vehicle"/,
    )
  })
})

const CI_CALLS = 2_000
/** With this many calls, the search reaches every method and nine in ten refusals. */
const SAMPLE_CALLS = 8_000
const FULL_CALLS = 100_000
/** Calls to each contract. A seed's network always runs to its end. */
const CALLS = count('ETALON_CALLS', isCampaign ? FULL_CALLS : CI_CALLS)

/** The refusals that the full search reaches in no version. The recorded histories reach each of them. */
const UNREACHED: Readonly<Record<string, string>> = {
  'fuel/region-full': 'no generated region has 192 dispensers',
  'fuel/too-many-enrollers': 'it takes 64 organizations',
  'logbook/dcc-replaced-too-often': 'no generated certificate is replaced that often',
  'measuring/too-much-code': 'the generated files are small',
  'privacy/busy': 'it takes many costly checks in one block',
}

describe(`each contract version of this build and of the release ${PREVIOUS}`, async () => {
  const released = await loadBuild(releaseFolder(PREVIOUS))

  describe.each([...new Set(released.BUILT_IN_CONTRACTS.map(({ name }) => name))])('%s', (name) => {
    const versions = released.BUILT_IN_CONTRACTS.filter((it) => it.name === name)
    const coverage = new Coverage()
    const missing = (facts: readonly string[], among = versions): string[] =>
      [...new Set(facts)].filter((fact) => !among.some(({ version }) => coverage.reached.get(version)?.has(fact)))
    const callsOf = (contract: Contract): string[] => declaredBy(contract).filter((it) => it.split(' ').length === 2)
    const refusalsOf = ({ refusals }: Contract): string[] => Object.keys(refusals).map((it) => `runtime refuses ${it}`)

    it('has the same hash, and describes the same calls in the same words and order', () => {
      const described = (build: Build) =>
        build.BUILT_IN_CONTRACTS.filter((it) => it.name === name)
          .slice(0, versions.length)
          .map((it) => [build.codeHashOf(it, build.suite), JSON.stringify(describeContracts([it]), undefined, 1)])
      expect(described(THIS_BUILD)).toEqual(described(released))
    })

    it('gives the same receipts, events, state roots and answers, across votes', { timeout: 3_600_000 }, async () => {
      for (let seed = FIRST_SEED; coverage.calls < CALLS; seed++)
        await compareVersions(released, THIS_BUILD, name, seed, coverage)
      const unreached = missing(versions.flatMap(refusalsOf)).map((fact) => fact.split(' ').at(-1))
      const { calls, done, queries, votes } = coverage
      const counts = `${calls} calls (${done} done), ${queries} queries, ${votes.size} kinds of vote`
      process.stdout.write(`${name}: ${counts}; never refused with: ${unreached.join(', ') || 'none'}\n`)
    })

    if (CALLS < SAMPLE_CALLS) return
    it('is compared on every method and query, and on nine in ten refusals', () => {
      expect(coverage.done / coverage.calls).toBeGreaterThan(0.5)
      expect(missing(versions.flatMap(callsOf))).toEqual([])
      const refusals = new Set(versions.flatMap(refusalsOf))
      expect(missing([...refusals]).length / refusals.size).toBeLessThanOrEqual(0.1)
    })

    if (CALLS < FULL_CALLS) return
    it('is compared on all of that in each version, and across a vote between any two', () => {
      for (const contract of versions) {
        expect(missing(callsOf(contract), [contract])).toEqual([])
        const refusals = refusalsOf(contract)
        const unreached = missing(refusals, [contract])
        expect(unreached.length / refusals.length, `${contract.version} lacks ${unreached}`).toBeLessThanOrEqual(0.1)
      }
      const unreached = missing(versions.flatMap(refusalsOf)).map((fact) => fact.split(' ').at(-1) as string)
      expect(unreached.filter((code) => !(code in UNREACHED))).toEqual([])
      const votes = pairsOf(versionsIn(released, name)).map(([from, to]) => `${from} to ${to}`)
      expect([...coverage.votes].sort()).toEqual(votes.sort())
    })
  })
})
