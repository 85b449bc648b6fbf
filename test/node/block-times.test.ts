import { afterAll, expect, it } from 'vitest'
import { soleNode } from '../support/real-network.ts'
import type { RealNode } from '../support/real-node.ts'

let files: RealNode | undefined
afterAll(() => files?.network.close())

it('a node measures how long blocks take to execute, to become final, and to be written', async () => {
  files = await soleNode()
  const node = await files.start()
  await files.append('one')
  await expect
    .poll(async () => (await fetch(`${node.url}/metrics`)).text(), { timeout: 100_000 })
    .toMatch(/etalon_block_phase_seconds_count\{phase="write"\} [1-9]/)
  const metrics = await (await fetch(`${node.url}/metrics`)).text()
  for (const phase of ['execute', 'accept']) {
    expect(metrics).toMatch(new RegExp(`etalon_block_phase_seconds_count\\{phase="${phase}"\\} [1-9]`))
  }
})
