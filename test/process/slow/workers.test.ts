import { resolve } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { encodeCall } from '../../../src/entries/client.ts'
import { RealNetwork } from '../../support/real-network.ts'

let network: RealNetwork
let failed = true

beforeAll(async () => {
  const contracts = [resolve('test/support/tasks-contract.mjs')]
  network = await RealNetwork.start(1, { config: { verifyWorkers: 1, contracts }, processes: true })
})
afterAll(() => network?.close(failed))

it("a replica runs a trusted module's tasks in a worker thread, and reports a task that throws as a contract fault", async () => {
  const client = network.client(0)
  const channel = await client.channel()
  const context = { networkId: client.light.networkId, sha256: nativeSuite.sha256 }
  async function send(number: number) {
    const call = { contract: 'tasks', method: 'multiply', args: { number }, validUntilMs: Date.now() + 50_000 }
    const submitted = await channel.submit(await encodeCall(context, network.identity(0), call))
    if (submitted.kind !== 'final') return expect.fail(JSON.stringify(submitted))
    const { code, result } = submitted.proven.receipt
    return code === '' ? JSON.parse(Buffer.from(result).toString()) : { code }
  }
  const numbers = Array.from({ length: 40 }, (_, i) => i - 1)
  // Execution does not wait for a worker that is still loading.
  let inWorker = false
  for (let round = 0; round < 500 && !inWorker; round++) {
    const [fault, ...results] = await Promise.all(numbers.map(send))
    expect(fault).toEqual({ code: 'runtime/contract-fault' })
    expect(results.map(({ product }) => product)).toEqual(numbers.slice(1).map((number) => 2 * number))
    inWorker = results.some(({ isMainThread }) => !isMainThread)
  }
  channel.close()
  expect(inWorker).toBe(true)
  expect(await (await fetch(`${network.node(0).url}/metrics`)).text()).toMatch(/^etalon_tasks_ahead_total [1-9]/m)
  failed = false
})
