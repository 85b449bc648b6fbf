import { resolve } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../support/eventually.ts'
import { RealNetwork } from '../../support/real-network.ts'

/** One replica of four has a clock that is ten minutes ahead. */

const WRONG = 3
const AHEAD_MS = 600_000
let processes: RealNetwork
let failed = true

beforeAll(async () => {
  const shifted = resolve('test/support/shifted-clock.mjs')
  processes = await RealNetwork.found(4, { processes: true })
  processes.node(WRONG).program = [process.execPath, shifted, `${AHEAD_MS}`, 'start']
  await processes.start()
})
afterAll(() => processes.close(failed))

const entry = { category: 'test', subject: 'clock', payload: 'p' }
const clockOf = async (id: number) =>
  (await processes.node(id).status()) as unknown as { clockAheadMs: number; problem?: string }

describe("if one replica's clock is ten minutes ahead,", () => {
  it('that replica detects the skew, warns its operator, and fails its health check', async () => {
    await eventually(async () => {
      const { clockAheadMs, problem = '' } = await clockOf(WRONG)
      const isTold = /^replica\/clock-wrong: .* ahead of the other replicas' clocks/.test(problem)
      return isTold && Math.abs(clockAheadMs - AHEAD_MS) < 5_000
    }, 'the difference')
    expect((await fetch(`${processes.node(WRONG).url}/v1/health`)).status).toBe(503)
    await eventually(async () => {
      const { clockAheadMs, problem } = await clockOf(0)
      return problem === undefined && Math.abs(clockAheadMs) < 5_000
    }, 'a right clock')
  })

  it("that replica still accepts its clients' transactions", async () => {
    expect((await processes.client(WRONG).submit('logbook', 'append', entry)).status).toBe('done')
  })

  it('a client whose own clock is an hour behind detects its skew, and can submit through another replica', async () => {
    const now = Date.now
    const spy = vi.spyOn(Date, 'now').mockImplementation(() => now() - 3_600_000)
    const client = processes.client(0)
    expect((await client.submit('logbook', 'append', entry)).status).toBe('done')
    expect(client.clockAheadMs).toBeLessThan(-3_590_000)
    spy.mockRestore()
    failed = false
  })
})
