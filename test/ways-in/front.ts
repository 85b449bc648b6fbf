import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type IncomingMessage, request, type Server, type ServerResponse } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import { type AddressInfo, connect, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { TlsFiles } from '../../src/node/api/tls-certificate.ts'

export interface FrontOptions {
  /** Passes these requests on, and then answers with a redirect instead of the response. */
  readonly redirects?: (request: IncomingMessage) => boolean
  readonly tls?: TlsFiles
  /** Drops every connection, like a firewall. */
  readonly drops?: boolean
  /** Makes it a forward proxy to the servers behind these fronts. */
  readonly proxies?: readonly Front[]
  readonly refusesTunnels?: boolean
}

const REDIRECT_PATH = '/maintenance'

export const isSubmission = ({ method, url = '' }: IncomingMessage): boolean =>
  /\/v1\/channel/.test(url) || (method === 'POST' && /\/v1\/(transactions|calls)/.test(url))

/** What stands between a client and a server. It counts what passes. */
export class Front {
  connections = 0
  requests = 0
  /** Requests and WebSockets that have carried a transaction to the server. */
  submissions = 0
  followedRedirects = 0
  readonly #target: number
  readonly #options: FrontOptions
  readonly #server: Server
  readonly #sockets = new Set<Duplex>()

  static async start(target: string, options: FrontOptions = {}): Promise<Front> {
    const front = new Front(Number(new URL(target).port), options)
    await once(front.#server.listen(0, '127.0.0.1'), 'listening')
    return front
  }

  private constructor(target: number, options: FrontOptions) {
    this.#target = target
    this.#options = options
    const { tls } = options
    const serve = (asked: IncomingMessage, response: ServerResponse) => this.#serve(asked, response)
    this.#server = tls
      ? createTlsServer({ cert: readFileSync(tls.certificate), key: readFileSync(tls.key) }, serve)
      : createServer(serve)
    // It passes on the server's promise to keep a connection open, and so must not close one earlier.
    this.#server.keepAliveTimeout = 0
    this.#server.on('connection', (socket: Socket) => {
      this.connections += 1
      this.#sockets.add(socket.on('error', () => undefined))
      if (options.drops) socket.destroy()
    })
    this.#server.on('upgrade', (asked, socket) => this.#upgrade(asked, socket))
    this.#server.on('connect', (asked, socket) => this.#tunnel(asked, socket))
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  get url(): string {
    return `http${this.#options.tls ? 's' : ''}://127.0.0.1:${this.port}`
  }

  close(): void {
    this.#server.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  /** Returns the port of the server that a request is for. */
  #portOf({ headers }: IncomingMessage): number {
    const front = this.#options.proxies?.find(({ port }) => headers.host?.endsWith(`:${port}`)) ?? this
    return front.#target
  }

  #serve(asked: IncomingMessage, response: ServerResponse): void {
    const { pathname, search } = new URL(asked.url ?? '', 'http://front')
    const redirect = () => response.writeHead(302, { location: REDIRECT_PATH }).end()
    if (pathname === REDIRECT_PATH) {
      this.followedRedirects += 1
      redirect()
      return
    }
    this.requests += 1
    if (isSubmission(asked)) this.submissions += 1
    const { method, headers } = asked
    const passed = request({
      port: this.#portOf(asked),
      host: '127.0.0.1',
      path: pathname + search,
      method,
      headers,
      agent: false,
    })
    passed.on('error', () => response.destroy())
    passed.on('response', (answer) => {
      if (this.#options.redirects?.(asked)) redirect()
      else answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers))
    })
    response.on('close', () => passed.destroy())
    asked.pipe(passed)
  }

  #upgrade(asked: IncomingMessage, socket: Duplex): void {
    this.requests += 1
    // Like most forward proxies, it passes a WebSocket only through a tunnel.
    if (asked.url?.startsWith('http')) return void socket.end('HTTP/1.1 400 Bad Request\r\ncontent-length: 0\r\n\r\n')
    if (this.#options.redirects?.(asked))
      return void socket.end(`HTTP/1.1 302 Found\r\nlocation: ${REDIRECT_PATH}\r\ncontent-length: 0\r\n\r\n`)
    const far = connect(this.#portOf(asked), '127.0.0.1')
    const lines = Object.entries(asked.headers).map(([name, value]) => `${name}: ${value}\r\n`)
    far.write(`GET ${asked.url} HTTP/1.1\r\n${lines.join('')}\r\n`)
    socket.once('data', () => {
      this.submissions += 1
    })
    this.#sockets.add(far)
    far.on('error', () => socket.destroy()).pipe(socket)
    socket.on('close', () => far.destroy()).pipe(far)
  }

  /** Serves what comes through the tunnel like any other request, so that it is counted. */
  #tunnel(_asked: IncomingMessage, socket: Duplex): void {
    if (this.#options.refusesTunnels) return void socket.end('HTTP/1.1 403 Forbidden\r\ncontent-length: 0\r\n\r\n')
    socket.write('HTTP/1.1 200 OK\r\n\r\n')
    const inner = connect(this.port, '127.0.0.1')
    inner.on('error', () => socket.destroy()).pipe(socket)
    socket.on('close', () => inner.destroy()).pipe(inner)
  }
}
