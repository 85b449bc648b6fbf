import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { BUILT_IN_CONTRACTS } from '../../contracts/index.js'
import type { NodeConfigFile } from '../../node/config/config.js'
import {
  createDevelopmentNetwork,
  type DevelopmentOptions,
  developmentOrganization,
} from '../../node/config/network-files.js'
import { LIMITS, type NetworkParameters } from '../../protocol/types/index.js'
import { multiaddrOf, type ReplicasOrder } from './agent.js'
import type { Host } from './host.js'
import { USUAL_CLIENTS } from './load.js'
import { delaysOf, type Settings } from './results.js'
import type { Site } from './sites.js'
import { FLEET_MAKER, membersOf } from './workloads.js'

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
}

/** What the benchmarks of a clone change in a network. */
export interface Founding {
  /** A replica that gets no load, and is not compared with the others. */
  readonly attacker?: number | undefined
  /** Writes the files of the network, and returns their folder. */
  found?(options: DevelopmentOptions): Promise<string>
}

/** The manufacturer of the meters is among the first four organizations. */
const ORGANIZATIONS_MIN = 4

/** Founds a throwaway network, and starts its replicas on the machines in turn. The dead ones are the last. */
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
  const { genesis, files } = await found(settings, placed, founding)
  const peers = placed.map(({ address, p2p }) => ({ address, port: p2p }))
  const living = placed.slice(0, settings.replicas - settings.dead).map(({ id, host, address, p2p, api }) => {
    const { config: usual, keys, organization, token } = files[id] as (typeof files)[number]
    const listen = [multiaddrOf({ address, port: p2p })]
    const config: NodeConfigFile = { ...usual, listen, api: { host: address, port: api }, logLevel: 'warn' }
    const url = `http://${address.includes(':') ? `[${address}]` : address}:${api}`
    return { id, host, organization, url, token, order: { config, keys } }
  })
  const orderFor = (host: Host): ReplicasOrder => {
    const replicas = living.filter((it) => it.host === host).map(({ order }) => order)
    return { genesis, replicas, peers, delays: delaysOf(settings), modulePath }
  }
  const started = await Promise.all(sites.map(({ host }) => host.call('startReplicas', orderFor(host))))
  const pids: Record<number, number> = Object.assign({}, ...started)
  return { genesis, replicas: living.map((it) => ({ ...it, pid: pids[it.id] as number })) }
}

async function found(
  settings: Settings,
  ports: readonly { readonly p2p: number; readonly api: number }[],
  founding: Founding,
) {
  const { replicas, dead, auth, clients } = settings
  const signing = auth === 'signed' ? (clients ?? 0) + USUAL_CLIENTS : 0
  const used = Array.from({ length: replicas - dead }, (_, id) => id).filter((id) => id !== founding.attacker)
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
    return { genesis: read('genesis.json'), files }
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** The bound on a block's transactions cannot be lower than a full batch of a lane, so the bound on its cost does that. */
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
