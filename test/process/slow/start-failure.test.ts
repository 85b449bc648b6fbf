import { createServer, type Server } from 'node:net'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { soleNode } from '../../support/real-network.ts'
import type { RealNode } from '../../support/real-node.ts'

let node: RealNode
let server: Server

beforeEach(async () => {
  node = await soleNode()
})

afterEach(async () => {
  await new Promise((resolve) => server.close(resolve))
  await node.network.close()
})

it.each([
  ['p2p/port-in-use', (): string | undefined => node.config().listen[0]?.split('/').at(-1)],
  ['api/port-in-use', (): string | undefined => String(node.config().api.port)],
] as const)('`etalon start` prints a remedy and exits if it fails with %s', async (code, port) => {
  // A socket that nobody reads would stay open, and the server with it.
  server = createServer((socket) => socket.resume())
  await new Promise<void>((resolve) => server.listen(Number(port()), '127.0.0.1', resolve))
  await node.spawn().catch(() => undefined)
  expect(node.log).toContain(`error ${code}`)
  expect(node.log).toContain('what to do')
  expect(node.child?.exitCode).toBe(1)
})
