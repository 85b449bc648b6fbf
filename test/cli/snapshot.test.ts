import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { soleNode } from '../support/real-network.ts'
import type { RealNode } from '../support/real-node.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

const at = temporaryFolder()
let files: RealNode
let config: string

beforeAll(async () => {
  files = await soleNode()
  config = files.path('config.json')
  // A replica takes its first snapshot at its start if it has a block.
  await files.start()
  await files.append('first')
  await files.stop()
})
afterAll(() => files?.network.close())

it('etalon snapshot lists the snapshots of running replicas', async () => {
  const { url } = await files.start()
  const outcome = await inProcess('snapshot', 'list', '--url', url, '--json')
  const snapshot = { height: 1, header: expect.stringMatching(/^[0-9a-f]{64}$/), bytes: expect.any(Number) }
  expect(lastJson(outcome)).toMatchObject({
    replicas: [{ url, replica: 0, organization: 'nmi', snapshots: [snapshot] }],
  })
  expect((await inProcess('snapshot', 'list', '--url', url)).stdout).toMatch(/^0 +nmi +1 +[1-9][0-9]* +20/m)
  const locked = await inProcess('snapshot', 'export', at('locked'), '--config', config)
  expect([locked.exit, locked.stderr]).toEqual([1, expect.stringContaining('ledger/locked')])
  await files.stop()
})

it("etalon snapshot copies a stopped replica's state to an empty data folder", async () => {
  const exported = await inProcess('snapshot', 'export', at('snapshot'), '--config', config, '--json')
  expect(exported.exit).toBe(0)
  const { height, header } = lastJson(exported)
  const taken = await inProcess('snapshot', 'import', at('snapshot'), '--config', config, '--json')
  expect(lastJson(taken)).toMatchObject({ error: { code: 'cli/exists' } })

  files.configure({ data: at('empty') })
  const bytes = readFileSync(at('snapshot'))
  const damaged = [
    bytes.subarray(0, -1),
    bytes.with(bytes.length >> 1, 1 ^ (bytes[bytes.length >> 1] ?? 0)),
    bytes.subarray(0, 0),
  ]
  for (const copy of damaged) {
    writeFileSync(at('damaged'), copy)
    const refused = await inProcess('snapshot', 'import', at('damaged'), '--config', config, '--json')
    expect(lastJson(refused)).toMatchObject({ error: { code: 'snapshot/invalid' } })
    expect(existsSync(at('empty', 'ledger'))).toBe(false)
  }

  const imported = await inProcess('snapshot', 'import', at('snapshot'), '--config', config, '--json')
  expect(lastJson(imported)).toMatchObject({ height, header })
  const verified = await inProcess('ledger', 'verify', '--config', config, '--json')
  expect(lastJson(verified)).toMatchObject({ holds: true, blocks: height })
})
