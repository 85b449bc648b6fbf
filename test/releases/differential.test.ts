import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../scripts/release/releases.mjs'
import { type Build, loadBuild, THIS_BUILD } from '../history/build.ts'
import { compareSeed, Tally } from '../history/compare.ts'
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
