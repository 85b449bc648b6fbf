import { describe, expect, it, onTestFinished } from 'vitest'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { freePorts } from '../../../src/node/cluster/local-ports.ts'
import { readConfig } from '../../../src/node/config/config.ts'
import { startNode } from '../../../src/node/create-node.ts'
import { eventually } from '../../support/eventually.ts'
import { silent } from '../../support/in-process.ts'
import { isLong } from '../../support/search.ts'
import { resume } from '../resume.ts'
import { changeJson, etalon, fixtureCopies, jsonOf, type Place, textOf } from '../support.ts'

/** test/fixtures/README.md describes these folders. */

const copy = fixtureCopies()
const GENESIS = '--genesis /observed/network/genesis.json'
const EVIDENCE = 'observed/halted/data/divergence.json'

/** Starts an observer on a free port. */
function startObserver(at: Place, folder: string) {
  const config = readConfig(at(`${folder}/config.json`))
  return startNode({ ...config, api: { ...config.api, port: 0 } }, { logger: silent })
}

/** These files have the same format as those of 63e3b76, so only the campaigns open them. */
const OPENED = releasesSince('5a07349').filter(
  (release) => isLong || !['5a07349', '7b6623d', '86d0d8d', 'f575f63'].includes(release),
)

describe.each(OPENED)('the observers of %s', (release) => {
  it('wrote ledgers that still verify, and forwarded a transaction whose receipt still verifies', async () => {
    const at = copy(release)
    for (const name of ['observer', 'late']) {
      const { exit, json } = await etalon(at, `ledger verify --config /observed/network/${name}/config.json`)
      expect([exit, json], name).toMatchObject([0, { ...jsonOf(at(`printed/ledger-${name}.json`)), holds: true }])
    }
    expect((await etalon(at, `verify /observed/forwarded.json ${GENESIS}`)).json).toMatchObject({ valid: true })
  })

  it('follow their network again, forward transactions, and remember which blocks they executed', async () => {
    const at = copy(release)
    await resume(at, 'observed/network', async (_, urls) => {
      for (const name of ['observer', 'late']) {
        const folder = `observed/network/${name}`
        const { observer } = jsonOf(at(`${folder}/config.json`))
        const { peers } = jsonOf(at('observed/network/nmi/config.json'))
        changeJson(at(`${folder}/config.json`), { observer: { ...observer, forwardTo: urls }, peers })
        const node = await startObserver(at, folder)
        try {
          await eventually(() => node.replica.status().observer?.lagMs === 0, `${name} keeps up`)
          const access = `--url ${node.url} ${GENESIS} --key /observed/network/utility/admin.key.json`
          expect((await etalon(at, `log append note again ${name} ${access}`)).json).toMatchObject({ status: 'done' })
          const executedFrom = node.replica.status().observer?.executedFrom
          if (name === 'late') expect(executedFrom).toBeGreaterThan(1)
          else expect(executedFrom).toBe(1)
        } finally {
          await node.stop()
        }
      }
    })
    const { json } = await etalon(at, 'ledger verify --config /observed/network/observer/config.json --replay')
    expect(json).toMatchObject({ holds: true, replayed: true, oldest: 1, problems: [] })
  })

  it('saved divergence evidence that still proves that a wrong state root was certified', async () => {
    const at = copy(release)
    const { exit, json } = await etalon(at, `verify /${EVIDENCE} ${GENESIS}`)
    const { reason: _reason, ...printed } = jsonOf(at('printed/divergence.json'))
    expect([exit, json]).toMatchObject([1, printed])
    expect(json).toMatchObject({ kind: 'divergence', finding: 'wrong-result', field: 'stateRoot' })
  })

  it('stay halted if they had diverged, and keep the evidence', async () => {
    const at = copy(release)
    const evidence = textOf(at(EVIDENCE))
    // Another test may use the recorded ports by now.
    const unused = [`/ip4/127.0.0.1/tcp/${(await freePorts(1))[0]}`]
    changeJson(at('observed/halted/config.json'), {
      peers: { 0: unused, 1: unused, 2: unused, 3: unused },
      observer: {},
    })
    const node = await startObserver(at, 'observed/halted')
    onTestFinished(() => node.stop())
    const { height } = jsonOf(at('printed/divergence.json'))
    expect(node.replica.status()).toMatchObject({ health: 'halted', finalized: Number(height) - 1 })
    expect(textOf(at(EVIDENCE))).toBe(evidence)
  })
})
