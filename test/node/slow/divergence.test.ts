import { spawnSync } from 'node:child_process'
import { copyFileSync, readFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { observerProposal } from '../../../src/contracts/governance/observers/records.ts'
import { readConfig } from '../../../src/node/config/config.ts'
import { createObserver } from '../../../src/node/config/observer-files.ts'
import { type NodeParts, startNode } from '../../../src/node/create-node.ts'
import { lastJson, spawned, temporaryFolder } from '../../cli/support.ts'
import { handWritten } from '../../support/built-code.ts'
import { decide, uploaded } from '../../support/deploy.ts'
import { silent } from '../../support/in-process.ts'
import { installPackage } from '../../support/install-package.ts'
import { otherRelease } from '../../support/other-release.ts'
import { soleNode } from '../../support/real-network.ts'

const WAIT = { timeout: 60_000 }

const at = temporaryFolder()
beforeAll(() => installPackage('verify', at()))

it.each([
  ['a built-in contract', false],
  ['deployed code', true],
])(
  'an observer saves proof of a wrong result from %s, and stays halted until the proof file is moved away',
  async (_, isDeployed) => {
    const files = await soleNode()
    let observer: NodeParts
    onTestFinished(async () => {
      await observer?.stop()
      await files.network.close()
    })
    const voter = await files.start()
    const folder = join(files.network.folder, 'observer')
    const api = { host: '127.0.0.1', port: 0, reads: 'open' }
    const { config, peerId } = await createObserver(folder, {
      organization: 'nmi',
      api,
      observer: { forwardTo: [voter.url] },
    })
    copyFileSync(files.network.genesisPath, join(folder, 'genesis.json'))
    const client = files.client()
    await decide(client, observerProposal({ addObserver: { organization: 'nmi', peerId } }))
    if (isDeployed) await decide(client, await uploaded(client, handWritten(`return '["done",7]'`)))
    // While a proposal was open, the voter may have begun to announce its next key, which would add a block.
    const decided = voter.replica.status().finalized
    await expect.poll(() => voter.ledger.tip().header.height, WAIT).toBeGreaterThanOrEqual(decided)
    await expect.poll(() => voter.replica.status().waiting, WAIT).toBe(0)
    const call = () => (isDeployed ? client.submit('probe', 'call', {}) : files.append('entry'))
    const { height: good, status: outcome } = await call()
    expect(outcome).toBe('done')
    const logged = []
    const restart = async () => {
      await observer?.stop()
      const logger = { ...silent, error: ({ path }) => logged.push(path) }
      observer = await startNode({ ...readConfig(config), verifyWorkers: 0 }, { logger })
    }
    const status = () => observer.replica.status()
    await restart()
    await expect.poll(() => status().finalized, WAIT).toBe(good)

    voter.runtime.execution = otherRelease({ execution: voter.runtime.execution.bind(voter.runtime) }).execution
    await call()
    await expect.poll(() => status().health, WAIT).toBe('halted')
    const { problem } = status()
    const path = join(folder, 'data', 'divergence.json')
    const evidence = readFileSync(path, 'utf8')
    expect(logged.splice(0)).toContain(path)
    await files.stop()

    await restart()
    expect(status()).toMatchObject({ health: 'halted', finalized: good, observer: { executedFrom: 1 } })
    expect(status().problem).toContain('divergence.json')
    expect(problem).toContain(status().problem)
    expect(logged).toContain(path)
    expect((await fetch(`${observer.url}/v1/blocks/${good}/receipts`)).status).toBe(200)
    expect(readFileSync(path, 'utf8')).toBe(evidence)

    const args = [path, '--genesis', files.network.genesisPath]
    const printed = await spawned(['verify', ...args])
    expect(printed).toMatchObject({ exit: 1, stdout: expect.stringContaining('a quorum certified a wrong result') })
    expect(lastJson(await spawned(['verify', ...args, '--json']))).toMatchObject({
      kind: 'divergence',
      valid: false,
      finding: 'wrong-result',
      field: 'stateRoot',
      height: good + 1,
      signers: [{ replica: 0, organization: 'nmi' }],
    })
    const packed = spawnSync(process.execPath, [at('node_modules/.bin/etalon-verify'), ...args], {
      encoding: 'utf8',
    })
    // The package etalon-verify has no sandbox.
    const expected = isDeployed ? expect.stringMatching(/^NOT DECIDED.*the sandbox failed/s) : printed.stdout
    expect([packed.status, packed.stdout]).toEqual([1, expected])

    renameSync(path, join(folder, 'kept.json'))
    await restart()
    expect(status().health).toBe('running')
  },
)
