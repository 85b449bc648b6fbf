import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Random } from '../../src/base/random.ts'
import { DAY_MS } from '../../src/base/units.ts'
import type { LinkRelay } from '../../src/node/cluster/link-relay.ts'
import type { ClusterReplica, LocalCluster } from '../../src/node/cluster/local-cluster.ts'
import { clockFileOf } from './clock-file.ts'
import type { LogPipe } from './log-pipe.ts'
import type { Zone } from './names.ts'
import type { Programs } from './programs.ts'

/** The network under test, as faults see it. */
export interface Target {
  readonly cluster: LocalCluster
  /** One replica; a fault that hits all of them ignores it. */
  readonly replica: number
  /** Its place among the voters and then the observers. */
  readonly position: number
  /** Data folder of the replica. */
  readonly data: string
  /** Size of the file system of the data folder, MiB. It is small enough to be filled. */
  readonly dataMiB: number
  /** Relays the connections of clients to the replica. */
  readonly door: LinkRelay
  /** The relays of all replicas. */
  readonly doors: readonly LinkRelay[]
  /** Present if replicas and clients use names. */
  readonly zone: Zone | undefined
  readonly log: LogPipe
  readonly programs: Programs
  readonly random: Random
}

/** A fault that ends when the returned function is called. */
export interface Fault {
  readonly name: string
  /** Transactions must become final while it lasts. */
  readonly isMasked?: true
  /** Returns why this machine cannot cause the fault, or nothing. */
  missing(): string | undefined
  begin(target: Target): Promise<() => Promise<unknown>>
}

/** Returns the ids of the voters, and then those of the observers. */
export const idsOf = ({ genesis, observers }: LocalCluster): readonly number[] =>
  [...genesis.replicas, ...observers].map(({ id }) => id)

export const runningIn = (cluster: LocalCluster): readonly ClusterReplica[] => [
  ...cluster.running(),
  ...cluster.runningObservers(),
]

const nothingMissing = (): undefined => undefined
const ended = (child: ChildProcess): Promise<unknown> => new Promise((resolve) => child.once('exit', resolve))

const killOne: Fault = {
  name: 'kill',
  missing: nothingMissing,
  async begin({ cluster, replica }) {
    await cluster.stopReplica(replica, 'SIGKILL')
    return () => cluster.startReplica(replica)
  },
}

const killAll: Fault = {
  name: 'kill-all',
  missing: nothingMissing,
  async begin({ cluster }) {
    await cluster.stop('SIGKILL')
    return () => Promise.all(idsOf(cluster).map((id) => cluster.startReplica(id)))
  },
}

const pause: Fault = {
  name: 'pause',
  missing: nothingMissing,
  async begin({ cluster, replica }) {
    cluster.signal(replica, 'SIGSTOP')
    return async () => cluster.signal(replica, 'SIGCONT')
  },
}

const partition: Fault = {
  name: 'partition',
  missing: nothingMissing,
  async begin({ cluster, replica }) {
    cluster.isolate(replica, true)
    return async () => cluster.isolate(replica, false)
  },
}

/** Returns whether this process may mount file systems, which needs privileges. */
export const canMount = (): boolean => process.getuid?.() === 0 && spawnSync('mount', ['--version']).status === 0

const fullDisk: Fault = {
  name: 'full-disk',
  missing: () => (canMount() ? undefined : 'needs root, to mount a small file system'),
  async begin({ data, dataMiB }) {
    const filler = join(data, 'filler')
    // `dd` writes until no space is left, and then fails as expected.
    spawnSync('dd', ['if=/dev/zero', `of=${filler}`, 'bs=64k', `count=${dataMiB * 16}`], { stdio: 'ignore' })
    return async () => rmSync(filler, { force: true })
  },
}

/** Delay of each sync, µs. */
const SYNC_MICROS = 200_000

const slowDisk: Fault = {
  name: 'slow-disk',
  missing: () => (spawnSync('strace', ['--version']).status === 0 ? undefined : 'needs strace'),
  async begin({ cluster, replica }) {
    const pid = runningIn(cluster).find(({ id }) => id === replica)?.pid
    if (pid === undefined) return async () => undefined
    const inject = `inject=fsync,fdatasync:delay_enter=${SYNC_MICROS}`
    const tracer = spawn(
      'strace',
      ['-f', '-qq', '-o', '/dev/null', '-e', 'trace=fsync,fdatasync', '-e', inject, '-p', `${pid}`],
      {
        stdio: 'ignore',
      },
    )
    return async () => {
      const end = ended(tracer)
      tracer.kill('SIGTERM')
      await end
    }
  },
}

const GARBAGE_CONNECTIONS = 50
const GARBAGE_BYTES = 64 * 1024

/** Random bytes on the port for peers and on the port for clients. */
const garbage: Fault = {
  name: 'garbage',
  missing: nothingMissing,
  async begin({ cluster, replica }) {
    const { url } = runningIn(cluster).find(({ id }) => id === replica) ?? {}
    const ports = [cluster.peerPort(replica), ...(url === undefined ? [] : [Number(new URL(url).port)])].filter(
      Number.isInteger,
    )
    const sockets = Array.from({ length: GARBAGE_CONNECTIONS }, (_, i) => {
      const socket = connect(ports[i % ports.length] as number, '127.0.0.1')
      socket.on('error', () => socket.destroy())
      socket.write(randomBytes(GARBAGE_BYTES))
      return socket
    })
    return async () => {
      for (const socket of sockets) socket.destroy()
    }
  },
}

/** Longer than the validity of the programs' transactions, and than their wait for a replica, ms. */
const LAG_MS = 20_000

/** A replica starts far behind, and serves its clients before it has caught up. */
const lagging: Fault = {
  name: 'lagging',
  isMasked: true,
  missing: nothingMissing,
  async begin({ cluster, replica }) {
    cluster.isolate(replica, true)
    await sleep(LAG_MS)
    await cluster.stopReplica(replica, 'SIGKILL')
    await cluster.startReplica(replica)
    return async () => cluster.isolate(replica, false)
  },
}

/** Connections of clients stay open, and carry nothing. What they held back arrives late. */
const silent: Fault = {
  name: 'silent-connections',
  isMasked: true,
  missing: nothingMissing,
  async begin({ door, random }) {
    door.cut()
    await sleep(random.below(LAG_MS))
    return async () => door.mend()
  },
}

const clockErrorMs = (random: Random): number => random.pick([-1, 1]) * random.pick([3_000, 20_000, 300_000, DAY_MS])

/** The clock of a replica jumps, and jumps back. */
const wrongClock: Fault = {
  name: 'wrong-clock',
  isMasked: true,
  missing: nothingMissing,
  async begin({ data, random }) {
    const file = clockFileOf(dirname(data))
    writeFileSync(file, `${clockErrorMs(random)}`)
    return async () => writeFileSync(file, '')
  },
}

const wrongClientClock: Fault = {
  name: 'wrong-client-clock',
  isMasked: true,
  missing: nothingMissing,
  async begin({ programs, position, random }) {
    programs.clockErrorsMs[position] = clockErrorMs(random)
    return async () => programs.clockErrorsMs.fill(0)
  },
}

/** Nobody reads the logs. One replica dies, which gives the others something to log. */
const blockedLog: Fault = {
  name: 'blocked-log',
  isMasked: true,
  missing: nothingMissing,
  async begin({ cluster, replica, log }) {
    log.stall()
    await cluster.stopReplica(replica, 'SIGKILL')
    return () => {
      log.resume()
      return cluster.startReplica(replica)
    }
  },
}

export const FAULTS: readonly Fault[] = [
  ...[killOne, killAll, pause, partition, fullDisk, slowDisk, garbage],
  ...[lagging, silent, wrongClock, wrongClientClock, blockedLog],
]

/** Time in which redials fill whatever they can fill, ms. */
const REDIAL_MS = 8_000

/** Returns the replica and those after it: as many as may fail. */
function faultyFrom({ cluster, replica }: Target): readonly number[] {
  const { length } = cluster.genesis.replicas
  return Array.from({ length: Math.floor((length - 1) / 3) }, (_, i) => (replica + i) % length)
}

/** Silences the names of these replicas, and returns a function that ends it. */
function silence({ zone }: Target, replicas: readonly number[]): () => Promise<void> {
  for (const id of replicas) zone?.silent.add(id)
  return async () => zone?.silent.clear()
}

async function resetAll({ cluster, doors }: Target): Promise<void> {
  await sleep(REDIAL_MS)
  cluster.resetLinks()
  for (const door of doors) door.reset()
}

/** Kills replicas whose names are silent, and resets the connections of the rest, who are then a bare quorum. */
async function takeOffline(target: Target, replicas: readonly number[]): Promise<() => Promise<unknown>> {
  const { cluster } = target
  const endSilence = silence(target, replicas)
  await Promise.all(replicas.map((id) => cluster.stopReplica(id, 'SIGKILL')))
  await resetAll(target)
  return async () => {
    await endSilence()
    await Promise.all(replicas.map((id) => cluster.startReplica(id)))
  }
}

/** Organizations are offline, and so are the servers of their names. */
const deadNames: Fault = {
  name: 'dead-names',
  isMasked: true,
  missing: nothingMissing,
  begin: (target) => takeOffline(target, faultyFrom(target)),
}

/** A replica starts while names are dead, so it has never known their addresses. Then the quorum needs it. */
const deadNamesAtStart: Fault = {
  name: 'dead-names-at-start',
  isMasked: true,
  missing: nothingMissing,
  async begin(target) {
    const { cluster, replica } = target
    const faulty = faultyFrom(target)
    const fresh = (replica + faulty.length) % cluster.genesis.replicas.length
    silence(target, faulty)
    await cluster.stopReplica(fresh, 'SIGKILL')
    await cluster.startReplica(fresh)
    await sleep(REDIAL_MS)
    return takeOffline(target, faulty)
  },
}

/** No name resolves, so only the last addresses join the replicas and their clients. */
const allNamesDead: Fault = {
  name: 'all-names-dead',
  isMasked: true,
  missing: nothingMissing,
  async begin(target) {
    const all = target.cluster.genesis.replicas.map(({ id }) => id)
    const endSilence = silence(target, all)
    await resetAll(target)
    return endSilence
  },
}

/** The faults of a campaign with names. */
export const NAME_FAULTS: readonly Fault[] = [deadNames, deadNamesAtStart, allNamesDead]

/** Size of a data folder on its own file system, MiB. The ledger of a campaign fits in. */
export const dataMiBOf = (minutes: number): number => 256 + Math.ceil(4 * minutes)

/** Puts a folder on a small file system in memory, which a fault can fill. Returns a function that removes it. */
export function mountSmall(folder: string, sizeMiB: number): () => void {
  mkdirSync(folder, { recursive: true })
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${sizeMiB}m`, 'tmpfs', folder], { stdio: 'ignore' })
  writeFileSync(join(folder, '.mounted'), '')
  return () => execFileSync('umount', ['--lazy', folder], { stdio: 'ignore' })
}
