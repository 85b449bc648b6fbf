import { readdirSync, readFileSync, rmSync } from 'node:fs'
import { resolve } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { SHELVES, Shelves, STOCK } from '../../../scripts/release/fixtures/shelves.mjs'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { defineLog } from '../../../src/contracts/index.ts'
import { startNetwork } from '../../../src/index.ts'
import { stableIn } from '../../../src/node/services/checkpoints/log-state.ts'
import { spawned } from '../../cli/support.ts'
import { PATIENTLY } from '../../support/replicated.ts'
import { changeJson, etalon, fixtureCopies, jsonOf, type Place, sha256Of } from '../support.ts'

/** test/fixtures/README.md describes these files. */

const copy = fixtureCopies()
const stock = defineLog(STOCK)
const NETWORK = 'checkpoints/network'

async function start(at: Place) {
  const { nodes, stop } = await startNetwork({ contracts: [stock], folder: at(NETWORK) })
  onTestFinished(stop)
  const open = (replica: number, after?: object) => {
    const shelves = new Shelves()
    return { shelves, service: nodes[replica].replicate(stock, { ...shelves.options, after }) }
  }
  return { nodes, open }
}

describe.each(releasesSince('63e3b76'))("release %s's pruned ledger with checkpoints", (release) => {
  const printed = jsonOf(`test/fixtures/${release}/printed/checkpoints.json`)
  const { height, hash } = printed.stable.at(-1)

  it('starts a new service from its stable checkpoint, stored or fetched, with the recorded state', async () => {
    const at = copy(release)
    const chunks = at(`${NETWORK}/maker/data/checkpoints`)
    expect(readdirSync(chunks).filter((name) => sha256Of(readFileSync(`${chunks}/${name}`)) !== name)).toEqual([])
    rmSync(at(`${NETWORK}/utility/data/checkpoints`), { recursive: true })
    const { nodes, open } = await start(at)
    for (const replica of [2, 3]) {
      expect(nodes[replica].replica.status().oldest).toBeGreaterThan(STOCK.checkpointEvery)
      const { service, shelves } = open(replica)
      await service.sync(PATIENTLY)
      expect(shelves.loaded).toEqual([{ height, hash }])
      expect(shelves.applied).toEqual(printed.applied.filter((it) => it.height > height))
      expect(shelves.stock()).toEqual(printed.stock)
    }
    // Command n added n items, and only the first one used shelf 0.
    const { 0: first, [SHELVES - 2]: odd, [SHELVES - 1]: even } = printed.stock
    expect([first, first + odd + even]).toEqual([1, (printed.commands * (printed.commands + 1)) / 2])
  })

  it('makes the next checkpoint stable, also with a service that applied every block instead', async () => {
    const { nodes, open } = await start(copy(release))
    // The first command has this effect, so the service on the full replica needs no checkpoint.
    const whole = new Shelves()
    whole.options.apply({ ...printed.applied[0], commands: [{ bytes: Buffer.from('0 1') }] })
    const replaying = nodes[0].replicate(stock, { ...whole.options, after: printed.applied[0] })
    const [first, second] = [open(1), open(2)]
    for (const service of [replaying, first.service, second.service]) await service.sync(PATIENTLY)
    expect([whole.loaded, whole.applied, whole.stock()]).toEqual([[], printed.applied, printed.stock])
    // A quorum needs the attestations of all three.
    while (stableIn(nodes[0].ledger, 'stock').at(-1).height === height) await replaying.submit(Buffer.from('5 1'))
    expect(stableIn(nodes[0].ledger, 'stock').at(-1)).toMatchObject({ size: 4 * SHELVES })
  })

  it('replays with the same results for its attestations', async () => {
    const at = copy(release)
    changeJson(at(`${NETWORK}/nmi/config.json`), { contracts: [resolve('test/support/stock-log.mjs')] })
    const { json } = await etalon(at, `ledger verify --replay --config /${NETWORK}/nmi/config.json`, (...args) =>
      spawned(args),
    )
    expect(json).toMatchObject({ holds: true, replayed: true, oldest: 1, problems: [] })
    expect(json.transactions).toBeGreaterThan(printed.commands)
  })
})
