import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { createSecureServer } from 'node:http2'
import { createServer as createTcpServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import tls from 'node:tls'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { WebSocketServer } from 'ws'
import { dial, dialSocket } from '../../src/client/transport/dial.ts'
import { dialError } from '../../src/client/transport/dial-errors.ts'
import { writeCertificate } from '../support/tls-files.ts'

async function listening(server): Promise<number> {
  const sockets = []
  server.on('connection', (socket) => sockets.push(socket.on('error', () => undefined)))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    server.close()
    for (const socket of sockets) socket.destroy()
  })
  return server.address().port
}

const failureOf = (url: string, init: RequestInit = {}) =>
  dial(url, init).then(expect.unreachable, (thrown) => dialError(url, thrown))

const socketFailureOf = async (url: string) => dialError(url, (await once(await dialSocket(url, {}), 'error'))[0])

function certificate() {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-dial-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const files = writeCertificate(folder, 'localhost')
  return { cert: readFileSync(files.certificate, 'utf8'), key: readFileSync(files.key, 'utf8') }
}

it.each([301, 302, 303, 307, 308])('reports a redirect with the status %i, and does not follow it', async (status) => {
  const asked: string[] = []
  const server = createServer((request, response) => {
    asked.push(request.url)
    response.writeHead(status, { location: '/sign-in?secret=1' }).end()
  })
  const url = `http://127.0.0.1:${await listening(server)}`
  const reported = { code: 'client/unexpected-answer', message: `${url} redirects to ${url}/sign-in` }
  expect(await failureOf(url, { method: 'POST', body: 'call' })).toMatchObject(reported)
  expect(await socketFailureOf(url)).toMatchObject(reported)
  expect(asked).toEqual(['/', '/'])
})

describe('a request counts as unsent', () => {
  it('if the certificate is not trusted, which it says', async () => {
    const url = `https://localhost:${await listening(createSecureServer({ ...certificate(), allowHTTP1: true }))}`
    const failure = await failureOf(url)
    expect(failure.message).toContain('its TLS certificate is not trusted (self-signed certificate)')
    expect(failure.mayHaveArrived).toBe(false)
    expect((await socketFailureOf(url)).message).toContain('its TLS certificate is not trusted')
  })

  it('if it is abandoned during the TLS handshake', async () => {
    const stop = new AbortController()
    const url = `https://127.0.0.1:${await listening(createTcpServer(() => stop.abort()))}`
    expect(await failureOf(url, { signal: stop.signal })).toMatchObject({ mayHaveArrived: false })
  })

  it('not if the server has received it, and then closes the connection or stays silent', async () => {
    const stop = new AbortController()
    const server = createServer(({ url, socket }) => (url === '/silent' ? stop.abort() : socket.destroy()))
    const url = `http://127.0.0.1:${await listening(server)}`
    expect(await failureOf(url)).toMatchObject({
      message: `${url} does not answer: other side closed`,
      mayHaveArrived: true,
    })
    expect(await failureOf(`${url}/silent`, { signal: stop.signal })).toMatchObject({ mayHaveArrived: true })
  })

  it('not if a program has replaced the global fetch, which fails', async () => {
    const replaced = vi.spyOn(globalThis, 'fetch').mockRejectedValue(new TypeError('fetch failed'))
    onTestFinished(() => replaced.mockRestore())
    expect(await failureOf('http://127.0.0.1:8001')).toMatchObject({ mayHaveArrived: true })
  })
})

it('never uses a connection again on which a request was abandoned, even if the server offers HTTP/2', async () => {
  const own = certificate()
  const trusted = tls.getCACertificates()
  tls.setDefaultCACertificates([own.cert])
  onTestFinished(() => tls.setDefaultCACertificates(trusted))
  const stop = new AbortController()
  let deadPort: number | undefined
  const server = createSecureServer({ ...own, allowHTTP1: true }, ({ socket }, response) => {
    deadPort ??= socket.remotePort
    if (stop.signal.aborted) response.end(socket.remotePort === deadPort ? 'dead' : 'new')
    else stop.abort()
  })
  const url = `https://localhost:${await listening(server)}`
  await failureOf(url, { signal: stop.signal })
  expect(await (await dial(url, {})).text()).toBe('new')
})

describe('a WebSocket', () => {
  it('carries its headers, and gets a message that arrives together with the handshake', async () => {
    const server = createServer()
    new WebSocketServer({ server }).on('connection', (socket, { headers }) => socket.send(headers.authorization))
    const socket = await dialSocket(`http://127.0.0.1:${await listening(server)}`, { authorization: 'Bearer t' })
    expect(`${(await once(socket, 'message'))[0]}`).toBe('Bearer t')
  })

  it('says which status it got instead', async () => {
    const url = `http://127.0.0.1:${await listening(createServer((_, response) => response.writeHead(403).end()))}`
    expect((await socketFailureOf(url)).message).toContain('HTTP status 403 instead of a WebSocket')
  })

  it('closes its connection if it is abandoned during the handshake', async () => {
    const server = createTcpServer()
    const socket = await dialSocket(`http://127.0.0.1:${await listening(server)}`, {})
    socket.addEventListener('error', () => undefined)
    const [connection] = await once(server, 'connection')
    await once(connection, 'data')
    socket.terminate()
    await once(connection, 'close')
    expect(connection.destroyed).toBe(true)
  })
})
