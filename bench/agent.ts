import type { ChildProcess } from 'node:child_process'
import { resolve } from 'node:path'
import { Agent, type Demand } from '../src/apps/benchmark/agent.ts'
import { serveAgent } from '../src/apps/benchmark/host.ts'
import type { Workload } from '../src/apps/benchmark/load.ts'
import type { LoadResult } from '../src/apps/benchmark/measurement.ts'
import {
  fleetWorkload,
  ORDERING_CONTRACT,
  randomText,
  type Senders,
  textWorkload,
} from '../src/apps/benchmark/workloads.ts'
import { compiledFile } from '../src/base/compiled-file.ts'
import { forkReplica } from '../src/node/cluster/fork-replica.ts'
import type { NodeConfigFile } from '../src/node/config/config.ts'
import { developmentOrganization } from '../src/node/config/network-files.ts'
import type { ClusterBenchOptions } from './cluster.ts'
import { restrictToCores } from './process-family.ts'
import { refuelWorkload } from './refuels.ts'

/** The arguments of this program are its role, which a profile needs, the options as JSON, and the number of the attacker. */
const options = JSON.parse(process.argv[3] as string) as ClusterBenchOptions
const attacker = Number(process.argv[4])

/** The agent of `etalon bench run`, with the replicas and workloads that only `cluster` and `fleet` have. */
class ClusterAgent extends Agent {
  protected override configOf(config: NodeConfigFile): NodeConfigFile {
    const { sync, workers, keep, workload } = options
    const data = keep === undefined ? config.data : resolve(keep, developmentOrganization(config.replica).id, 'data')
    // A ledger opens only with the contracts that it was started with, and `feed` opens a kept one without a module.
    const contracts = workload === 'order' ? [ORDERING_CONTRACT] : []
    return { ...config, sync, data, contracts, ...(workers !== undefined && { verifyWorkers: workers }) }
  }

  protected override fork(id: number, configPath: string, log: number): ChildProcess {
    const { attack = 'none', checkout, cores } = options
    const byzantine = { path: compiledFile('bench/byzantine-node.js'), args: [attack] }
    const usual =
      checkout === undefined ? undefined : { path: resolve(checkout, 'dist/bundle/cli/main.js'), args: ['start'] }
    const child = forkReplica(configPath, log, id === attacker && attack !== 'none' ? byzantine : usual)
    if (cores !== undefined) child.once('message', () => restrictToCores(child.pid as number, cores))
    return child
  }

  protected override async workloadOf(senders: Senders): Promise<Workload> {
    const { fleet, keep, workload, clients, payload } = options
    if (fleet !== undefined)
      return fleetWorkload(senders, { ...fleet, ...(keep && { file: resolve(keep, 'fleet.json') }) })
    if (workload === 'refuel') return refuelWorkload(senders, clients)
    return textWorkload(senders, workload === 'order' ? 'order' : 'log', () => randomText(payload))
  }

  /** The first moments of an attack are part of the result, so its clients wait for the measured time. */
  override demand(demand: Demand): void {
    if (options.attack === undefined) super.demand(demand)
  }

  override measure(forMs: number): Promise<LoadResult> {
    const result = super.measure(forMs)
    if (options.attack !== undefined) super.demand({ clients: options.clients })
    return result
  }
}

await serveAgent(new ClusterAgent())
process.exit()
