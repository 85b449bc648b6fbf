import { spawn } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { LocalCluster } from '../../src/node/cluster/local-cluster.ts'
import type { NodeConfigFile } from '../../src/node/config/config.ts'

const INSIDE = 'ETALON_CHAOS_NAMESPACES'
const SERVER = '127.0.53.1'
/** A silent name takes 30 s, as with three servers and the defaults of glibc. */
const RESOLV_CONF = `nameserver ${SERVER}\noptions timeout:15 attempts:2\n`
/** The C library would pass lookups to nscd, which runs outside. */
const PREPARE = `ip link set lo up
for file in resolv.conf nsswitch.conf; do mount --bind "$0/$file" "/etc/$file"; done
[ ! -d /var/run/nscd ] || mount -t tmpfs none /var/run/nscd
exec "$@"`

export const isInNamespaces = (): boolean => process.env[INSIDE] === '1'

/** Runs this program again, with nothing but loopback and the server of `Zone`. Returns its exit status. */
export async function rerunInNamespaces(signal: AbortSignal): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-names-'))
  try {
    writeFileSync(join(folder, 'resolv.conf'), RESOLV_CONF)
    writeFileSync(join(folder, 'nsswitch.conf'), 'passwd: files\ngroup: files\nhosts: files dns\n')
    const spaces = [...(process.getuid?.() === 0 ? [] : ['--map-root-user']), '--net', '--mount']
    const command = ['--propagation', 'private', 'sh', '-ec', PREPARE, folder, ...process.argv]
    const env = { ...process.env, [INSIDE]: '1', PATH: `${process.env.PATH}:/usr/sbin:/sbin`, RES_OPTIONS: '' }
    const child = spawn('unshare', [...spaces, ...command], { stdio: 'inherit', env })
    signal.addEventListener('abort', () => child.kill('SIGTERM'))
    const [status] = (await once(child, 'exit')) as [number | null]
    return status ?? 1
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Each replica has more names than Node has threads for lookups. */
const HOSTS = ['a', 'b', 'c']

export const nameOf = (replica: number, host: string): string => `${host}.org${replica}.test`

const HEADER_BYTES = 12
const TYPE_A = 1
/** A pointer to the name in the question, type A, class IN, 60 s, and the four bytes of the address. */
const LOOPBACK_RECORD = [0xc0, HEADER_BYTES, 0, TYPE_A, 0, 1, 0, 0, 0, 60, 0, 4, 127, 0, 0, 1]

/** A DNS server for which every name is 127.0.0.1, and which can be silent on the names of some organizations. */
export class Zone {
  /** Replicas whose names get no answer. */
  readonly silent = new Set<number>()

  /** Starts the server, and lets the replicas know each other by name only. */
  static async of(cluster: LocalCluster): Promise<Zone> {
    const zone = new Zone()
    const socket = createSocket('udp4').unref()
    socket.on('message', (query, { port, address }) => {
      const answer = zone.#answer(query)
      if (answer !== undefined) socket.send(answer, port, address)
    })
    await once(socket.bind(53, SERVER), 'listening')
    for (const { id } of cluster.genesis.organizations) useNames(join(cluster.folder, id, 'config.json'))
    return zone
  }

  #answer(query: Buffer): Buffer | undefined {
    const nameEnd = query.indexOf(0, HEADER_BYTES)
    const [, replica] = /org(\d+)/.exec(query.toString('latin1', HEADER_BYTES, nameEnd)) ?? []
    if (this.silent.has(Number(replica))) return undefined
    const records = query.readUInt16BE(nameEnd + 1) === TYPE_A ? [LOOPBACK_RECORD] : []
    const header = [...query.subarray(0, 2), 0x81, 0x80, 0, 1, 0, records.length, 0, 0, 0, 0]
    return Buffer.from([...header, ...query.subarray(HEADER_BYTES, nameEnd + 5), ...records.flat()])
  }
}

function useNames(configPath: string): void {
  const config = JSON.parse(readFileSync(configPath, 'utf8')) as NodeConfigFile
  const peers = Object.entries(config.peers ?? {}).map(([id, [address]]) => {
    const port = address?.split('/').at(-1)
    return [id, HOSTS.map((host) => `/dns/${nameOf(Number(id), host)}/tcp/${port}`)]
  })
  writeFileSync(configPath, JSON.stringify({ ...config, peers: Object.fromEntries(peers) }))
}
