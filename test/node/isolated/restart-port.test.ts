import { tmpdir } from 'node:os'
import { expect, it, vi } from 'vitest'
import { startNode } from '../../../src/node/create-node.ts'
import { RestartingNode } from '../../../src/node/restarting-node.ts'

vi.mock('../../../src/node/create-node.ts', () => ({ startNode: vi.fn() }))
vi.mock('../../../src/ledger/index.ts', () => ({}))
vi.mock('../../../src/replica/index.ts', () => ({ FREE_BYTES_MIN: 0, ROOM_CHECK_MS: 1 }))

it.each([
  [0, 'http://127.0.0.1:41234', 41_234],
  [80, 'http://127.0.0.1:80', 80],
  [443, 'https://127.0.0.1:443', 443],
])('a node configured with port %i and listening at %s restarts on port %i', async (port, url, expected) => {
  startNode.mockReset().mockResolvedValue({ url, stop: async () => undefined })
  const node = await RestartingNode.start({ data: tmpdir(), api: { port } }, { logger: { warn: vi.fn() } })
  const [[, { onDamagedTable }]] = startNode.mock.calls
  onDamagedTable()
  await vi.waitUntil(() => startNode.mock.calls.length === 2, { timeout: 100_000 })
  await node.stop()
  expect(startNode.mock.calls[1][0].api.port).toBe(expected)
})
