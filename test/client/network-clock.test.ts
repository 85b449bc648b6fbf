import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { machineClock } from '../../src/client/transport/environment.ts'
import { NetworkClock } from '../../src/client/transport/network-clock.ts'

const BEHIND_MS = 60_000
let server: Server
let url: string
let requests = 0

beforeAll(async () => {
  server = createServer((_request, response) => {
    requests += 1
    response.end(JSON.stringify({ timeMs: Date.now() - BEHIND_MS }))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
})
afterAll(() => server.close())

it('the network clock sends one request for 100 concurrent callers, and reuses the result for a later call', async () => {
  const clock = new NetworkClock([url])
  expect(clock.aheadMs).toBe(0)
  await Promise.all(Array.from({ length: 100 }, () => clock.nowMs()))
  await clock.nowMs()
  expect(requests).toBe(1)
  expect(clock.aheadMs).toBeGreaterThanOrEqual(BEHIND_MS)
})

it('the network clock falls back to the local clock while no replica responds', async () => {
  const clock = new NetworkClock(['http://127.0.0.1:1'])
  const beforeMs = Date.now()
  const nowMs = await clock.nowMs()
  expect(nowMs).toBeGreaterThanOrEqual(beforeMs)
  expect(nowMs).toBeLessThanOrEqual(Date.now())
})

it("the network clock does not run on while block time is ahead and the network's time stands still", async () => {
  const BLOCK_MS = 1_900_000_000_000
  let passedMs = 0
  const clock = new NetworkClock(['http://replica'], {
    clock: { ...machineClock, nowMs: () => 1_800_000_000_000 + passedMs, monotonicMs: () => passedMs },
    fetch: async () => Response.json({ timeMs: BLOCK_MS, blockTimeAheadMs: 100_000_000_000 - passedMs }),
  })
  expect(await clock.nowMs()).toBe(BLOCK_MS)
  passedMs += 30_000
  expect(await clock.nowMs()).toBe(BLOCK_MS)
})
