import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'

const TICK_MS = 5
/** Bytes that a connection forwards before the next one gets its turn. */
const TURN_BYTES = 3_000
/** Unused time that may be made up after a pause of this process, ms. */
const BURST_MS = 100

/** Loopback proxies that share one limited line towards a site. The opposite direction has no limit. */
export class Downlink {
  mbit = 1_000
  receivedBytes = 0
  /** Maps each sending socket to its destination. The first one has the next turn. */
  readonly #flows = new Map<Socket, Socket>()
  readonly #servers: Server[] = []
  readonly #timer = setInterval(() => this.#forward(), TICK_MS)
  #busyUntilMs = 0

  /** Returns a multiaddr that leads to `target`. @param site which end of its connections is behind the line */
  async proxy(target: string, site: 'listener' | 'dialler'): Promise<string> {
    const server = createServer({ noDelay: true }, (dialler) => {
      const listener = connect({ host: '127.0.0.1', port: Number(target.split('/').at(-1)), noDelay: true })
      const [inside, outside] = site === 'listener' ? [listener, dialler] : [dialler, listener]
      const close = (): void => {
        this.#flows.delete(outside)
        inside.destroy()
        outside.destroy()
      }
      for (const socket of [inside, outside]) socket.on('error', close).on('close', close)
      inside.pipe(outside)
      this.#flows.set(outside, inside)
    })
    this.#servers.push(server)
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return `/ip4/127.0.0.1/tcp/${(server.address() as AddressInfo).port}`
  }

  close(): void {
    clearInterval(this.#timer)
    for (const server of this.#servers) server.close()
    for (const socket of this.#flows.keys()) socket.destroy()
  }

  #forward(): void {
    const nowMs = performance.now()
    this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs - BURST_MS)
    for (const [from, to] of this.#flows) {
      if (this.#busyUntilMs >= nowMs) return
      const bytes = from.read(Math.min(TURN_BYTES, from.readableLength)) as Buffer | null
      if (bytes === null) continue
      to.write(bytes)
      this.receivedBytes += bytes.length
      this.#busyUntilMs += bytes.length / (125 * this.mbit)
      this.#flows.delete(from)
      this.#flows.set(from, to)
    }
  }
}
