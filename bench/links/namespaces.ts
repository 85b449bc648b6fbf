import { execFileSync, spawnSync } from 'node:child_process'
import { networkInterfaces } from 'node:os'
import { BenchError } from '../report/bench-error.ts'
import type { LinkSettings } from './figures.ts'

/**
 * Each replica has a network namespace with two interfaces. Its shaped uplink leads to a bridge, which connects the
 * peers. An unshaped link leads to the clients, which run in the bridge's namespace.
 */

/** Options of `unshare`. When its child ends, the kernel removes every process, interface and mount of the run. */
export const UNSHARE = ['--map-root-user', '--net', '--mount-proc', '--pid', '--fork', '--kill-child']
/** The bridge's own address, which replicas reach through their uplinks. */
export const BRIDGE_ADDRESS = '192.0.2.254'
const CLIENT_ADDRESS = '198.51.100.1'
/** The token bucket holds 4 ms of traffic, which is one kernel tick, and at least a few packets. */
const BURST = { ms: 4, bytesMin: 16_000 }

export const addressOf = (replica: number): string => `192.0.2.${replica + 1}`

/** Returns the command line that runs a command in a replica's namespace. */
export const commandIn = (replica: number, command: readonly string[]): [string, ...string[]] => [
  'ip',
  'netns',
  'exec',
  `replica${replica}`,
  ...command,
]

/** Returns the options with which `fork` starts a module in a replica's namespace. */
export const inNamespaceOf = (replica: number): { execPath: string; execArgv: string[] } => ({
  execPath: 'ip',
  execArgv: commandIn(replica, [process.execPath]).slice(1),
})

type Topology = Pick<LinkSettings, 'replicas' | 'mbit' | 'congestion'>

function scriptOf({ replicas, mbit, congestion }: Topology): string {
  const burstBytes = Math.max(BURST.bytesMin, Math.round(mbit * 125 * BURST.ms))
  const siteOf = (id: number): string => `
    ip netns add replica${id}
    ip link add name port${id} up master peers type veth peer name uplink netns replica${id}
    ip link add name clients${id} up type veth peer name clients netns replica${id}
    for link in lo uplink clients; do ip -n replica${id} link set $link up; done
    ip -n replica${id} address add ${addressOf(id)}/32 dev uplink
    ip -n replica${id} route add 192.0.2.0/24 dev uplink congctl ${congestion}
    ip -n replica${id} route add ${CLIENT_ADDRESS} dev clients
    ip route add ${addressOf(id)} dev clients${id} src ${CLIENT_ADDRESS}
    tc -n replica${id} qdisc add dev uplink root tbf rate ${mbit}mbit burst ${burstBytes} latency 100ms`
  return `
    mount -t tmpfs tmpfs /run
    ip link set lo up
    ip address add ${CLIENT_ADDRESS}/32 dev lo
    ip link add name peers up type bridge
    ip address add ${BRIDGE_ADDRESS}/32 dev peers
    ip route add 192.0.2.0/24 dev peers table 1
    ip rule add from ${BRIDGE_ADDRESS} table 1
    ${Array.from({ length: replicas }, (_, id) => siteOf(id)).join('')}`
}

/** Returns why this machine cannot build the network, or `undefined` if it can. */
export function whyUnsupported(topology: Topology): string | undefined {
  const script = scriptOf({ ...topology, replicas: 1 })
  const { status, error, stderr } = spawnSync('unshare', [...UNSHARE, 'sh', '-ec', script], { encoding: 'utf8' })
  return status === 0 ? undefined : (error?.message ?? stderr.trim())
}

/** @throws BenchError unless this process was started with `UNSHARE`, so the host's interfaces are never changed */
export function buildNetwork(topology: Topology): void {
  if (process.pid !== 1 || Object.keys(networkInterfaces()).length > 0)
    throw new BenchError('shaped links must be built in new namespaces; use `npm run bench -- links`')
  execFileSync('sh', ['-ec', scriptOf(topology)])
}

/** Returns the bytes that a replica's uplink has carried, including packet headers. */
export function wireBytesOf(replica: number): number {
  const args = ['-n', `replica${replica}`, '-statistics', '-json', 'qdisc', 'show', 'dev', 'uplink']
  const [{ bytes }] = JSON.parse(execFileSync('tc', args, { encoding: 'utf8' })) as [{ bytes: number }]
  return bytes
}
