import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { makeMeter, proposal } from '../../../src/apps/demo/meter.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { lastJson, spawned } from '../support.ts'

/** The smallest block whose tasks go to a worker. */
const SIZE = 4
const CALLS = 16
const MAKER = 2

let nodes: RealNetwork

beforeAll(async () => {
  const config = { contracts: [resolve('test/support/tasks-contract.mjs')] }
  nodes = await RealNetwork.start(1, { organizations: 4, config })
})
afterAll(() => nodes.close())

/** Submits calls together until enough of them share a block, and stops the replica. @returns the first such height */
async function fillBlock(contract: string, method: string, argsOf: (i: number) => object): Promise<number> {
  if (nodes.running().length === 0) await nodes.start()
  const client = nodes.client(0, MAKER)
  for (let first = 0; ; first += CALLS) {
    const calls = Array.from({ length: CALLS }, (_, i) => client.encode(contract, method, argsOf(first + i)))
    const receipts = await Promise.all((await Promise.all(calls)).map((call) => client.submitEncoded(call)))
    expect(receipts.map(({ code }) => code).join('')).toBe('')
    const heights = receipts.map(({ height }) => height).sort((a, b) => a - b)
    const full = heights.find((height, i) => heights[i + SIZE - 1] === height)
    if (full === undefined) continue
    await nodes.stop()
    return full
  }
}

/** The command starts a worker for each core but one. */
async function replayOn(cores: number): Promise<Record<string, unknown>> {
  const config = join(nodes.folder, 'nmi', 'config.json')
  const preload = pathToFileURL('test/support/patient-cores.mjs').href
  const env = { NODE_OPTIONS: `--import=${preload}`, TEST_CORES: String(cores) }
  const outcome = await spawned(['ledger', 'verify', '--replay', '--config', config, '--json'], { env })
  return { exit: outcome.exit, ...lastJson(outcome) }
}

describe('etalon ledger verify --replay', () => {
  it('gives the same report with and without a worker', async () => {
    await fillBlock('pki', 'propose', (i) => proposal('maker', makeMeter(`meter-${i}`)))
    const alone = await replayOn(1)
    expect(alone).toMatchObject({ exit: 0, holds: true, replayed: true })
    expect(await replayOn(2)).toEqual(alone)
  })

  it('uses the task results that its worker thread computes', async () => {
    // This task puts its thread into the receipt, and the replica ran it in the main thread.
    const height = await fillBlock('tasks', 'multiply', (i) => ({ number: i % 1_000 }))
    expect(await replayOn(1)).toMatchObject({ exit: 0, holds: true, replayed: true })
    const { exit, problems } = await replayOn(2)
    expect([exit, (problems as unknown[])[0]]).toMatchObject([
      1,
      { height, detail: expect.stringMatching(/gives a different receipt$/) },
    ])
  })
})
