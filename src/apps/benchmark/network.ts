import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { BUILT_IN_CONTRACTS } from '../../contracts/index.ts'
import { hostAndPort } from '../../net/host-and-port.ts'
import { prepareObservers } from '../../node/cluster/index.ts'
import type { NodeConfigFile } from '../../node/config/index.ts'
import { createDevelopmentNetwork, type DevelopmentOptions, developmentOrganization } from '../../node/config/index.ts'
import { parseGenesis } from '../../protocol/codec/genesis.ts'
import { LIMITS, type NetworkParameters } from '../../protocol/types/index.ts'
import type { ReplicasOrder } from './agent.ts'
import { faultyOf } from './behaviours.ts'
import { scheduleOf } from './fault-schedule.ts'
import type { Host } from './host.ts'
import { multiaddrOf } from './links.ts'
import { USUAL_CLIENTS } from './load.ts'
import { delaysOf, loadedAmong, type Settings } from './results.ts'
import type { Site } from './sites.ts'
import { FLEET_MAKER, membersOf } from './workloads.ts'

export interface RunningReplica {
  readonly id: number
  readonly host: Host
  readonly pid: number
  readonly organization: string
  readonly url: string
  readonly token: string
}

export interface Network {
  readonly genesis: string
  readonly replicas: readonly RunningReplica[]
  readonly observers: readonly Pick<RunningReplica, 'host' | 'url'>[]
}

/** Network options that only the benchmarks in a repository checkout use. */
export interface Founding {
  /** The id of an attacking replica. It gets no load, and its ledger is not compared with the others. */
  readonly attacker?: number | undefined
  /** The replicas' log level, `warn` by default. */
  readonly logLevel?: 'info' | undefined
  /** Connects the peers by WebSocket. */
  readonly webSocket?: boolean
  /** Writes the files of the network, and returns their folder. */
  found?(options: DevelopmentOptions): Promise<string>
}

/**
 * Minimum number of organizations in the network, so that it includes all four development organizations even if it has
 * fewer replicas. The `readings` workload needs one of them, the meter manufacturer.
 */
const ORGANIZATIONS_MIN = 4

/** Returns the replicas that get no load, and whose ledgers are not compared with the others. */
export function unloadedOf({ byzantine, replicas }: Settings, { attacker }: Founding): readonly number[] {
  if (attacker !== undefined) return [attacker]
  return byzantine === undefined ? [] : faultyOf(replicas)
}

const urlOf = (address: string, port: number): string => `http://${hostAndPort(address, port)}`

/**
 * Creates a throwaway network, and starts its replicas and observers on the machines in round-robin order. The last
 * `settings.dead` replicas are not started.
 */
export async function startNetwork(
  settings: Settings,
  sites: readonly Site[],
  modulePath?: string,
  founding: Founding = {},
): Promise<Network> {
  const placed = []
  for (let id = 0; id < settings.replicas; id++) {
    const site = sites[id % sites.length] as Site
    const [p2p = 0, api = 0] = await site.host.call('ports', 2)
    placed.push({ id, ...site, p2p, api })
  }
  const { genesis, files, observerFiles, adminKeys } = await found(settings, placed, founding)
  const { logLevel = 'warn', webSocket } = founding
  const { byzantine, bandwidthMbit, faults } = settings
  const cuttable = scheduleOf(faults).flatMap(({ kind, replicas }) => (kind === 'partition' ? replicas : []))
  const peers = placed.map(({ address, p2p }) => ({ address, port: p2p, webSocket }))
  const living = placed.slice(0, settings.replicas - settings.dead).map(({ id, host, address, p2p, api }) => {
    const { config: usual, keys, organization, token } = files[id] as (typeof files)[number]
    const listen = [multiaddrOf({ address, port: p2p, webSocket })]
    const config: NodeConfigFile = { ...usual, listen, api: { host: address, port: api, reads: 'open' }, logLevel }
    const behaviour = unloadedOf(settings, founding).includes(id) ? byzantine : undefined
    return { id, host, organization, url: urlOf(address, api), token, order: { config, keys, behaviour } }
  })
  const links = { peers, delays: delaysOf(settings), bandwidthMbit, cuttable }
  const start = (all: readonly { readonly host: Host; readonly order: ReplicasOrder['replicas'][number] }[]) =>
    sites.map(({ host }) => {
      const replicas = all.filter((it) => it.host === host).map(({ order }) => order)
      return host.call('startReplicas', { genesis, replicas, modulePath, ...links })
    })
  const pids: Record<number, number> = Object.assign({}, ...(await Promise.all(start(living))))
  const observers = []
  for (const [index, { config: usual, keys }] of observerFiles.entries()) {
    const { host, address } = sites[index % sites.length] as Site
    const [port = 0] = await host.call('ports', 1)
    const config: NodeConfigFile = { ...usual, api: { host: address, port, reads: 'open' }, logLevel }
    observers.push({ host, url: urlOf(address, port), order: { config, keys } })
  }
  if (observers.length > 0) {
    const urls = living.map(({ url }) => url)
    const named = observerFiles.map(({ organization, peerId }) => ({ organization, peerId }))
    await living[0]?.host.call('admitObservers', { genesis: parseGenesis(genesis), urls, adminKeys, observers: named })
    await Promise.all(start(observers))
  }
  return { genesis, observers, replicas: living.map((it) => ({ ...it, pid: pids[it.id] as number })) }
}

async function found(
  settings: Settings,
  ports: readonly { readonly p2p: number; readonly api: number }[],
  founding: Founding,
) {
  const { replicas, dead, auth, clients } = settings
  const signing = auth === 'signed' ? (clients ?? 0) + USUAL_CLIENTS : 0
  const unloaded = unloadedOf(settings, founding)
  const correct = Array.from({ length: replicas - dead }, (_, id) => id).filter((id) => !unloaded.includes(id))
  const used = loadedAmong(correct, settings)
  const keys = Array.from(
    { length: signing },
    (_, i) => [developmentOrganization(used[i % used.length] ?? 0).id, i] as const,
  )
  const folder = mkdtempSync(join(tmpdir(), 'etalon-bench-'))
  try {
    const options = {
      folder,
      replicas,
      organizations: ORGANIZATIONS_MIN,
      ports,
      members: membersOf([[FLEET_MAKER, 0], ...keys]),
      parameters: parametersOf(settings),
      createdMs: Date.now(),
    }
    const root = await (founding.found?.(options) ?? createDevelopmentNetwork(options).then(() => folder))
    const read = (...path: string[]): string => readFileSync(join(root, ...path), 'utf8')
    const files = ports.map((_, id) => {
      const organization = developmentOrganization(id).id
      const config = JSON.parse(read(organization, 'config.json')) as NodeConfigFile
      return {
        organization,
        config,
        keys: read(organization, 'keys.json'),
        token: read(organization, 'client.token').trim(),
      }
    })
    const genesis = read('genesis.json')
    const observers = settings.observers ? await prepareObservers(root, parseGenesis(genesis), settings.observers) : []
    const observerFiles = observers.map(({ configPath, ...observer }) => ({
      ...observer,
      config: JSON.parse(readFileSync(configPath, 'utf8')) as NodeConfigFile,
      keys: readFileSync(join(dirname(configPath), 'keys.json'), 'utf8'),
    }))
    const adminKeys =
      observers.length === 0 ? [] : files.map(({ organization }) => read(organization, 'admin.key.json'))
    return { genesis, files, observerFiles, adminKeys }
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/**
 * Returns the network parameters for a run. The `batch` setting limits the transactions per block. It is enforced
 * through `proposalCostMax`, because `proposalTransactionsMax` cannot be lower than one full batch of a lane.
 */
function parametersOf({ window, batch, workload }: Settings): Partial<NetworkParameters> {
  if (batch === null) return { window, endorsements: 0 }
  const anchorCosts = BUILT_IN_CONTRACTS.filter(({ name }) => name === 'pki').map(
    ({ methods }) => methods.anchor?.cost ?? 1,
  )
  const cost = workload === 'readings' ? Math.max(...anchorCosts) : 1
  return {
    window,
    endorsements: 0,
    proposalTransactionsMax: Math.max(batch, LIMITS.batchTransactionsMax),
    proposalCostMax: batch * cost,
  }
}
