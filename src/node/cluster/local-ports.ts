import { randomInt } from 'node:crypto'
import { createSocket, type Socket } from 'node:dgram'
import { createServer, type Server } from 'node:net'
import { EtalonError } from '../../base/errors.ts'

/** Returns whether these consecutive loopback ports are free. */
export async function arePortsFree(first: number, count: number): Promise<boolean> {
  const servers = await Promise.all(Array.from({ length: count }, (_, i) => listenAt(first + i)))
  await Promise.all(servers.map((server) => server && new Promise((resolve) => server.close(resolve))))
  return servers.every((server) => server !== undefined)
}

/**
 * Claims consecutive loopback ports if they are free. Networks that start at the same time do not get the same ones.
 * This process keeps the claim until it ends.
 */
export async function claimPorts(first: number, count: number): Promise<boolean> {
  const claims = await Promise.all(Array.from({ length: count }, (_, i) => claim(first + i)))
  return claims.every((isOurs) => isOurs) && arePortsFree(first, count)
}

/**
 * The port range to search. It is below the ephemeral range, so that no outgoing connection takes a stopped replica's
 * port.
 */
const PORTS_FROM = 12_000
const PORTS_TO = 32_000
/** Failed attempts after which the search for free ports ends. */
const PORT_TRIES_MAX = 1_000

/**
 * Finds and claims `count` free loopback ports. Other processes that use this function skip them until this one exits
 * or releases them.
 * @throws EtalonError `cluster/no-port`
 */
export async function freePorts(count: number): Promise<readonly number[]> {
  const servers = new Map<number, Server>()
  try {
    for (let tries = 0; servers.size < count; tries++) {
      if (tries >= PORT_TRIES_MAX + count) {
        const range = `${PORTS_FROM} to ${PORTS_TO}`
        throw new EtalonError('cluster/no-port', `no ${count} free ports in ${range}`)
      }
      const port = randomInt(PORTS_FROM, PORTS_TO)
      const server = (await claim(port)) ? await listenAt(port) : undefined
      if (server !== undefined) servers.set(port, server)
    }
    return [...servers.keys()]
  } finally {
    await Promise.all([...servers.values()].map((server) => new Promise((resolve) => server.close(resolve))))
  }
}

const claims = new Map<number, Socket>()

/** Gives up the claims on ports that `freePorts` has found. */
export function releasePorts(ports: readonly number[]): void {
  for (const port of ports) {
    claims.get(port)?.close()
    claims.delete(port)
  }
}

/**
 * Claims a TCP port by binding the UDP port with the same number. This acts as a lock between processes, and leaves the
 * TCP port free for the replica.
 */
function claim(port: number): Promise<boolean> {
  const socket = createSocket('udp4').unref()
  return new Promise((resolve) => {
    socket.once('error', () => {
      socket.close()
      resolve(false)
    })
    socket.bind(port, '127.0.0.1', () => {
      claims.set(port, socket)
      resolve(true)
    })
  })
}

function listenAt(port: number): Promise<Server | undefined> {
  const server = createServer()
  return new Promise((resolve) => {
    server.once('error', () => resolve(undefined))
    server.listen(port, '127.0.0.1', () => resolve(server))
  })
}
