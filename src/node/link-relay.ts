import { connect, createServer, type Socket } from 'node:net'

/** A TCP relay between two replicas, on the machine of the one that dials. It simulates distance and interruptions. */
export interface LinkRelay {
  readonly port: number
  /** Stops the delivery of all data, also of new connections, as a broken cable does. */
  cut(): void
  /** Delivers everything that was held back, and continues. */
  mend(): void
  /** Closes all connections, as a firewall does when it restarts. */
  reset(): void
}

/** Bytes in flight per direction after which the relay stops reading. */
const IN_FLIGHT_BYTES_MAX = 64 * 1024 * 1024

/**
 * Relays until this process ends, and does not keep it running. So a replica can stop and start again behind its relay.
 * @param delayMs time after which data is delivered, in both directions
 */
export async function startLinkRelay(toPort: number, delayMs: number, toHost = '127.0.0.1'): Promise<LinkRelay> {
  const sockets = new Set<Socket>()
  let isCut = false
  const server = createServer((near) => {
    const far = connect(toPort, toHost)
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(from)
      from.setNoDelay(true)
      pipeLater(from, to, delayMs, () => isCut)
      from.on('close', () => {
        sockets.delete(from)
        to.destroy()
      })
      from.on('error', () => from.destroy())
      if (isCut) from.pause()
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
      for (const socket of sockets) socket.pause()
    },
    mend() {
      isCut = false
      for (const socket of sockets) socket.resume()
    },
    reset() {
      for (const socket of sockets) socket.destroy()
    },
  }
}

function pipeLater(from: Socket, to: Socket, delayMs: number, isCut: () => boolean): void {
  let inFlight = 0
  from.on('data', (chunk) => {
    inFlight += chunk.length
    if (inFlight > IN_FLIGHT_BYTES_MAX) from.pause()
    setTimeout(() => {
      inFlight -= chunk.length
      if (from.isPaused() && !isCut() && inFlight < IN_FLIGHT_BYTES_MAX / 2) from.resume()
      if (!to.destroyed) to.write(chunk)
    }, delayMs)
  })
}
