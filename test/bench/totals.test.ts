import { expect, it, onTestFinished, vi } from 'vitest'
import { Tally } from '../../bench/totals.ts'

it("the benchmark's totals still include the last counters of a replica that was killed", async () => {
  let blocks = 10
  const metrics = () => `etalon_blocks_total ${blocks}\netalon_bytes_total{kind="sent"} ${100 * blocks}\n`
  vi.stubGlobal('fetch', async () => new Response(metrics()))
  onTestFinished(() => void vi.unstubAllGlobals())
  const replicas = [0, 1].map((id) => ({ id, pid: process.pid, url: '' }))
  const tally = new Tally()
  const before = await tally.read(replicas)
  blocks = 12
  const after = await tally.read(replicas.slice(1))
  expect([after.blocks - before.blocks, after.bytes - before.bytes]).toEqual([2, 200])
  expect(after.cpu).toBeGreaterThanOrEqual(before.cpu)
})
