import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { dial } from '../../../src/client/transport/dial.ts'

it("an attestation can take longer than the default timeout of Node's fetch", async () => {
  void Response.name
  const key = Symbol.for('undici.globalDispatcher.2')
  const original = Reflect.get(globalThis, key)
  Reflect.set(globalThis, key, new original.constructor({ headersTimeout: 1 }))
  const server = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => {
    Reflect.set(globalThis, key, original)
    server.closeAllConnections()
    server.close()
  })
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`

  const attestation = dial(`${url}/v1/attestations/flat/1.0.0`, { method: 'POST', body: 'raw' })
  const [, response] = (await once(server, 'request')) as [unknown, ServerResponse]
  await expect(dial(`${url}/v1/status`, {})).rejects.toMatchObject({
    cause: { code: 'UND_ERR_HEADERS_TIMEOUT' },
  })
  response.end('signed')
  expect(await (await attestation).text()).toBe('signed')
})
