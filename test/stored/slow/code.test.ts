import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { runAlgorithm, TestNetwork } from '../../../src/contracts/index.ts'
import { isLong } from '../../support/search.ts'
import { etalon, fixtureCopies, jsonOf, judgedOffline, sha256Of, textOf } from '../support.ts'

/** The release built these files and printed their outcomes. test/fixtures/README.md describes them. */

const copy = fixtureCopies()

type Step =
  | { readonly deploy: string }
  | { readonly query: string; readonly args: object; readonly answer: unknown }
  | { readonly call: string; readonly from: string; readonly args: object; readonly receipt: { fuel?: number } }

interface Runs {
  readonly contracts: readonly Step[]
  readonly taximeter: readonly { readonly trip: object; readonly run: object }[]
}

/** These files have the same format as those of 63e3b76, so only the campaigns run them. */
const OPENED = releasesSince('7129efe').filter(
  (release) => isLong || !['7b6623d', '86d0d8d', 'f575f63'].includes(release),
)

describe.each(OPENED)('the code files of %s', (release) => {
  const at = copy(release)
  const fileOf = (name: string): string => textOf(at(`code/${name}.js`))
  const runs = JSON.parse(textOf(at('printed/code-runs.json'))) as Runs

  it.each(['weights-1.0.0', 'weights-1.1.0', 'taximeter'])('have the hash that the release printed: %s', (name) => {
    expect(sha256Of(fileOf(name))).toBe(jsonOf(at(`printed/code-${name}.json`)).hash)
  })

  it('give the same receipts and query results, and use exactly the same sandbox fuel', async () => {
    // Transaction ids depend on the genesis, which names the versions that a release founds a network with.
    const versions = jsonOf(at('network/genesis.json')).contracts
    const network = new TestNetwork([], { checkContracts: false, versions })
    for (const step of runs.contracts) {
      if ('deploy' in step) network.deploy(fileOf(step.deploy))
      else if ('query' in step) {
        const [contract = '', query = ''] = step.query.split('.')
        expect(await network.query(contract, query, step.args), step.query).toEqual(step.answer)
      } else {
        const [contract = '', method = ''] = step.call.split('.')
        expect(step.receipt.fuel).toBeGreaterThan(0)
        expect(network.submit(step.from, contract, method, step.args), step.call).toMatchObject(step.receipt)
      }
    }
    expect(runs.contracts.length).toBeGreaterThan(100)
  })

  it('give the same taxi fares, and use exactly the same sandbox fuel', () => {
    const tariff = jsonOf(at('code/tariff.json'))
    const now = runs.taximeter.map(({ trip }) => runAlgorithm(fileOf('taximeter'), trip, tariff))
    expect(now).toMatchObject(runs.taximeter.map(({ run }) => run))
    expect(now[0]).toMatchObject({ amounts: [{ amount: '24.17' }], fuel: expect.any(Number) })
  })

  it.each(['calibrated', 'registered', 'fare'])('produced a receipt that still verifies: %s', async (name) => {
    const { exit, json } = await etalon(at, `verify /code/${name}.json G`)
    expect([exit, json]).toMatchObject([0, { valid: true }])
  })

  it("are enough to recompute a receipt's fare offline", async () => {
    const files = '--code /code/taximeter.js --parameters /code/tariff.json --genesis /deployed/network/genesis.json'
    const { exit, json } = await etalon(at, `measure reevaluate /deployed/fare.json @${at('code/trip.json')} ${files}`)
    // The release read the approval from its network, which deployed.test.ts repeats.
    expect([exit, json]).toMatchObject([
      0,
      { ...judgedOffline(jsonOf(at('printed/fare.json'))), approval: null, same: true },
    ])
  })
})
