import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'
import { defineContract } from '../../src/contracts/index.ts'
import type { NodeParts } from '../../src/node/create-node.ts'
import { handWritten } from '../support/built-code.ts'
import { decide, uploaded } from '../support/deploy.ts'
import { soleNode } from '../support/real-network.ts'
import type { RealNode } from '../support/real-node.ts'

const definitionOf = (name: string) => defineContract({ name, queries: { ask: { handler: (): number => 7 } } })

let files: RealNode
let node: NodeParts

beforeAll(async () => {
  files = await soleNode()
  node = await files.start()
  const admin = files.client()
  const fileOf = (name: string): string => handWritten(`return '["done",7]'`, { name })
  await decide(admin, await uploaded(admin, fileOf('first')), await uploaded(admin, fileOf('second')))
  await node.contract(definitionOf('first')).ask({})
})
afterEach(() => vi.restoreAllMocks())
afterAll(() => files.network.close())

const askRuntime = (contract: string) =>
  node.runtime.query(contract, 'ask', {}, node.ledger, node.ledger.tip().header.height)

it("one contract's full query queue leaves room for another contract", async () => {
  const answers = await Promise.all([...Array(65).fill('first'), 'second'].map(askRuntime))
  expect(answers.slice(-3)).toMatchObject([{ value: 7 }, { code: 'replica/busy' }, { value: 7 }])
})

it('an embedded node retries queries that overflow the query queue, so that all of them succeed', async () => {
  const contract = node.contract(definitionOf('first'))
  const refusedBefore = node.counters.get('refused.replica/busy')
  expect(await Promise.all(Array.from({ length: 100 }, () => contract.ask({})))).toEqual(Array(100).fill(7))
  expect(node.counters.get('refused.replica/busy')).toBeGreaterThan(refusedBefore)
})

it('an embedded node stops retrying a query after 45 s if the replica stays busy', async () => {
  const now = performance.now.bind(performance)
  const query = vi.spyOn(node.runtime, 'query').mockResolvedValue({ ok: false, code: 'replica/busy', detail: '' })
  vi.spyOn(performance, 'now').mockImplementation(() => now() + (query.mock.calls.length < 2 ? 0 : 45_000))
  await expect(node.contract(definitionOf('first')).ask({})).rejects.toMatchObject({ code: 'replica/busy' })
  expect(query).toHaveBeenCalledTimes(2)
})

it('a stopping node does not run the queries that are still waiting', async () => {
  const answers = Promise.all(Array(10).fill('first').map(askRuntime))
  await node.stop()
  expect((await answers).at(-1)).toMatchObject({ code: 'replica/stopping' })
})
