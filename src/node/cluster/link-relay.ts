import { connect, createServer, type Socket } from 'node:net'

/**
 * A TCP relay between two replicas, on the machine of the one that dials. It simulates distance, limited bandwidth and
 * interruptions.
 */
export interface LinkRelay {
  readonly port: number
  /**
   * Holds back all further data, including on new connections, like an unplugged cable. Data that is already in flight
   * is still delivered.
   */
  cut(): void
  /** Ends a `cut`: delivers the data that was held back, and resumes relaying. */
  mend(): void
  /** Closes all connections, as a firewall does when it restarts. */
  reset(): void
}

/** Bytes in flight per direction after which the relay stops reading. */
const IN_FLIGHT_BYTES_MAX = 64 * 1024 * 1024
/** Timer resolution, in ms. Data that is due sooner is delivered immediately. */
const TIMER_MS = 0.5
/**
 * A connection stops reading while its data would queue for the uplink longer than this, in ms. This makes connections
 * share the uplink fairly.
 */
const UPLINK_QUEUE_MS = 20

/** Simulates limited outbound bandwidth, shared by several relays. It applies to data sent by the dialling side. */
export class Uplink {
  readonly #bytesPerMs: number
  #busyUntilMs = 0

  constructor(megabitsPerSecond: number) {
    this.#bytesPerMs = (megabitsPerSecond * 1_000) / 8
  }

  /** Queues bytes behind all earlier ones. Returns how long it will take until they are sent, in ms. */
  reserve(bytes: number): number {
    const nowMs = performance.now()
    this.#busyUntilMs = Math.max(nowMs, this.#busyUntilMs) + bytes / this.#bytesPerMs
    return this.#busyUntilMs - nowMs
  }
}

/**
 * Starts a relay. It lives as long as this process, so a replica can restart behind it, but it does not keep the
 * process alive.
 * @param delayMs one-way delay, in both directions
 */
export async function startLinkRelay(
  toPort: number,
  delayMs: number,
  toHost = '127.0.0.1',
  uplink?: Uplink,
): Promise<LinkRelay> {
  const sockets = new Map<Socket, () => void>()
  let isCut = false
  const server = createServer((near) => {
    const far = connect(toPort, toHost)
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      from.setNoDelay(true)
      sockets.set(
        from,
        pipeLater(from, to, delayMs, () => isCut, from === near ? uplink : undefined),
      )
      from.on('close', () => {
        sockets.delete(from)
        to.destroy()
      })
      from.on('error', () => from.destroy())
    }
  })
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.listen(0, '127.0.0.1', resolve)
  })
  server.unref()
  const { port } = server.address() as { port: number }
  return {
    port,
    cut() {
      isCut = true
      for (const adjust of sockets.values()) adjust()
    },
    mend() {
      isCut = false
      for (const adjust of sockets.values()) adjust()
    },
    reset() {
      for (const socket of sockets.keys()) socket.destroy()
    },
  }
}

/**
 * Relays one direction of a connection, with a delay.
 * @returns a function to call whenever `isCut` changes, which pauses or resumes reading accordingly
 */
function pipeLater(from: Socket, to: Socket, delayMs: number, isCut: () => boolean, uplink?: Uplink): () => void {
  const inFlight: { readonly chunk: Buffer; readonly dueMs: number }[] = []
  let inFlightBytes = 0
  let awaitsUplink = false
  const adjust = (): void => {
    if (isCut() || awaitsUplink || inFlightBytes > IN_FLIGHT_BYTES_MAX) from.pause()
    else from.resume()
  }
  const deliver = (): void => {
    const nowMs = performance.now()
    for (let next = inFlight[0]; next !== undefined && next.dueMs < nowMs + TIMER_MS; next = inFlight[0]) {
      inFlight.shift()
      inFlightBytes -= next.chunk.length
      if (!to.destroyed) to.write(next.chunk)
    }
    if (inFlight[0] !== undefined) setTimeout(deliver, inFlight[0].dueMs - nowMs)
    adjust()
  }
  from.on('data', (chunk: Buffer) => {
    const sendingMs = uplink?.reserve(chunk.length) ?? 0
    inFlight.push({ chunk, dueMs: performance.now() + sendingMs + delayMs })
    inFlightBytes += chunk.length
    if (sendingMs > UPLINK_QUEUE_MS && !awaitsUplink) {
      awaitsUplink = true
      setTimeout(() => {
        awaitsUplink = false
        adjust()
      }, sendingMs - UPLINK_QUEUE_MS)
    }
    if (inFlight.length === 1) deliver()
    else adjust()
  })
  adjust()
  return adjust
}
