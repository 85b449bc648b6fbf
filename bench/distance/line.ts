import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { startLinkRelay } from '../../src/node/cluster/link-relay.ts'

export interface Traffic {
  /**
   * The longest sequence of requests in which each was sent after the answer to the one before. It is exact for a
   * program that waits, and an upper bound where requests overlap, which a slow machine raises.
   */
  trips: number
  /** HTTP requests. A WebSocket counts once. */
  requests: number
  receivedBytes: number
}

const REQUEST_LINE = /^(?:GET|POST) \S+ HTTP\/1/

/** A client's line to distant servers, which counts what passes. */
export class Line {
  readonly #roundTripMs: number
  #traffic: Traffic = { trips: 0, requests: 0, receivedBytes: 0 }

  constructor(roundTripMs: number) {
    this.#roundTripMs = roundTripMs
  }

  /** Starts counting from zero. The result keeps growing until the next call. */
  count(): Traffic {
    this.#traffic = { trips: 0, requests: 0, receivedBytes: 0 }
    return this.#traffic
  }

  /** Returns the address under which a local server is distant. It lasts as long as this process. */
  async to(url: string): Promise<string> {
    const relay = await startLinkRelay(Number(new URL(url).port), this.#roundTripMs / 2)
    const server = createServer({ noDelay: true }, (client) => {
      const far = connect({ port: relay.port, host: '127.0.0.1', noDelay: true })
      const traffic = this.#traffic
      const unanswered: { readonly trip: number; readonly sentMs: number }[] = []
      client.on('data', (chunk: Buffer) => {
        if (REQUEST_LINE.test(chunk.toString('latin1', 0, 16_384))) traffic.requests += 1
        unanswered.push({ trip: traffic.trips + 1, sentMs: performance.now() })
      })
      far.on('data', (chunk: Buffer) => {
        traffic.receivedBytes += chunk.length
        // A WebSocket has many calls in flight, and this cannot answer those that are still on their way.
        const reachedMs = performance.now() - this.#roundTripMs / 2
        const waiting = unanswered.findIndex(({ sentMs }) => sentMs > reachedMs)
        const answered = unanswered.splice(0, waiting < 0 ? unanswered.length : waiting)
        traffic.trips = Math.max(traffic.trips, answered.at(-1)?.trip ?? 0)
      })
      client.pipe(far).pipe(client)
      client.on('error', () => far.destroy())
      far.on('error', () => client.destroy())
    })
    await once(server.listen(0, '127.0.0.1').unref(), 'listening')
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  }
}
