import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { RELEASE } from '../../src/base/release.ts'
import { EtalonClient } from '../../src/entries/client.ts'
import { testGenesis } from '../support/in-process.ts'

it("a channel's upgrade has a User-Agent", async () => {
  const agents: unknown[] = []
  const server = createServer(({ headers }, response) => {
    agents.push(headers['user-agent'])
    response.writeHead(403, { connection: 'close' }).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const urls = [`http://127.0.0.1:${(server.address() as AddressInfo).port}`]
  await expect(new EtalonClient({ genesis: testGenesis(4), urls }).channel()).rejects.toThrow()
  expect(agents).toEqual([`etalon/${RELEASE}`])
})
