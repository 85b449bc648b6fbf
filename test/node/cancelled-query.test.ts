import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { defineContract } from '../../src/contracts/index.ts'
import { EtalonClient } from '../../src/entries/client.ts'
import { type Network, startNetwork } from '../../src/index.ts'
import { silent } from '../support/in-process.ts'

let abort: AbortController
let ended: unknown
const stock = defineContract({
  name: 'stock',
  queries: {
    scan: {
      async handler(ctx) {
        try {
          for (;;) {
            await ctx.list('', 1)
            abort.abort()
            await new Promise(setImmediate)
          }
        } catch (error) {
          ended = error
          throw error
        }
      },
    },
  },
})

let network: Network
beforeAll(async () => {
  network = await startNetwork({ replicas: 1, contracts: [stock], logger: silent })
})
afterAll(() => network.stop())

it.each<[string, (signal: AbortSignal) => Promise<unknown>]>([
  ['a node', (signal) => network.nodes[0].contract(stock).scan({}, { signal })],
  [
    'a client',
    (signal) =>
      new EtalonClient({ genesis: network.genesis, urls: [network.nodes[0].url] }).contract(stock).scan({}, { signal }),
  ],
  [
    'HTTP',
    (signal) =>
      fetch(`${network.nodes[0].url}/v1/query/stock/scan`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: '{}',
        signal,
      }),
  ],
])('a query with an endless loop, sent through %s, stops once it is cancelled', async (_, scan) => {
  abort = new AbortController()
  ended = undefined
  await expect(scan(abort.signal)).rejects.toThrow('abort')
  await vi.waitFor(() => expect(String(ended)).toContain('the query was cancelled'), 20_000)
})
