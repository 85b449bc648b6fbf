import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { download } from '../../../src/apps/timestamp/download.ts'

const POST = { headers: { authorization: 'Basic secret' }, body: new TextEncoder().encode('query').buffer }

/** Starts a server that answers some paths as it is told, and all others with what it has received. */
async function serve(routes: Readonly<Record<string, (response: ServerResponse) => void>> = {}): Promise<string> {
  const server = createServer(async (request, response) => {
    const { method, url = '', headers } = request
    const received = [method, url, await text(request), headers.authorization].filter(Boolean).join(' ')
    const route = routes[url]
    if (route === undefined) response.end(received)
    else route(response)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

const to =
  (location: string, status = 307) =>
  (response: ServerResponse) =>
    void response.writeHead(status, { location }).end('moved')
const outcome = (...args: Parameters<typeof download>) => download(...args).then(String, ({ message }) => message)

describe('a download', () => {
  it.each([
    [301, 'POST /a/new query Basic secret'],
    [302, 'POST /a/new query Basic secret'],
    [303, 'GET /a/new Basic secret'],
    [307, 'POST /a/new query Basic secret'],
    [308, 'POST /a/new query Basic secret'],
    [300, 'the response has HTTP status 300'],
  ])('that receives the redirect status %i results in "%s"', async (status, expected) => {
    const origin = await serve({ '/a/old': to('new', status) })
    expect(await outcome(`${origin}/a/old`, POST)).toBe(expected)
  })

  it('drops the password on a redirect to another origin, even if a later redirect leads back', async () => {
    const routes = {}
    const other = await serve(routes)
    const origin = await serve({ '/away': to(`${other}/new`), '/round': to(`${other}/back`) })
    Object.assign(routes, { '/back': to(`${origin}/new`) })
    expect(await outcome(`${origin}/away`, POST)).toBe('POST /new query')
    expect(await outcome(`${origin}/round`, POST)).toBe('POST /new query')
  })

  it('follows at most 20 redirects, all within a single timeout', async () => {
    const origin = await serve(Object.fromEntries(Array.from({ length: 21 }, (_, i) => [`/${i}`, to(`/${i + 1}`)])))
    const timeout = vi.spyOn(AbortSignal, 'timeout')
    onTestFinished(() => timeout.mockRestore())
    expect(await outcome(`${origin}/1`)).toBe('GET /21')
    expect(timeout).toHaveBeenCalledTimes(1)
    expect(await outcome(`${origin}/0`)).toBe('there are more than 20 redirects')
  })

  it('rejects a redirect whose target is missing, is not an HTTP(S) URL or contains credentials', async () => {
    const other = await serve()
    const origin = await serve({
      '/hop': to('/data'),
      '/data': to('data:,answer'),
      '/broken': to('http://'),
      '/login': to(other.replace('//', '//user:word@')),
      '/nowhere': (response) => response.writeHead(302).end(),
    })
    expect(await outcome(`${origin}/hop`)).toBe(
      `after a redirect to ${origin}/data: it redirects to a URL that is not HTTP or HTTPS`,
    )
    expect(await outcome(`${origin}/broken`)).toBe('it redirects to a URL that is not HTTP or HTTPS')
    expect(await outcome(`${origin}/login`)).toBe('it redirects to a URL with credentials')
    expect(await outcome(`${origin}/nowhere`)).toBe('the response has HTTP status 302')
  })

  it('limits the response size after a redirect, and reports the URL without its query string', async () => {
    const origin = await serve({
      '/old': to('/new?key=secret'),
      '/new?key=secret': (response) => response.end(Buffer.alloc(1_048_577)),
    })
    expect(await outcome(`${origin}/old`)).toBe(
      `after a redirect to ${origin}/new: the response has more than 1048576 bytes`,
    )
  })
})
