import { type ChildProcess, fork } from 'node:child_process'
import { join } from 'node:path'
import { Agent } from '../../src/apps/benchmark/agent.ts'
import { serveAgent } from '../../src/apps/benchmark/host.ts'
import type { Workload } from '../../src/apps/benchmark/load.ts'
import { randomText, type Senders, textWorkload } from '../../src/apps/benchmark/workloads.ts'
import { PROGRAM } from '../../src/base/compiled-file.ts'
import type { NodeConfigFile } from '../../src/node/config/config.ts'
import { verifyWorkersDefault } from '../../src/node/config/config-defaults.ts'
import type { LinkLoad, LinkOrder } from './figures.ts'
import { inNamespaceOf } from './namespaces.ts'

const { replicas, other, content, payload } = JSON.parse(process.argv[2] as string) as LinkOrder

const FAILURES = { lost: 'a closed connection', final: 'a refusal by the contract' }

/** The agent of `etalon bench run`, which starts replicas in their namespaces and counts expired transactions. */
class LinkAgent extends Agent {
  readonly #counts = { transactions: 0, bytes: 0, expired: 0 }
  readonly #failed: Record<string, number> = {}

  protected override configOf(config: NodeConfigFile): NodeConfigFile {
    return { ...config, contracts: [], verifyWorkers: verifyWorkersDefault(replicas) }
  }

  protected override fork(id: number, configPath: string, log: number): ChildProcess {
    const program = other?.replicas.includes(id) ? join(other.root, 'dist/bundle/cli/main.js') : PROGRAM
    return fork(program, ['start', configPath], {
      ...inNamespaceOf(id),
      stdio: ['ignore', log, log, 'ipc'],
      detached: true,
    })
  }

  protected override async workloadOf(senders: Senders): Promise<Workload> {
    const counts = this.#counts
    const entries = textWorkload(senders, 'log', () => randomText(payload, content))
    return {
      // The load starts once every sender has finalized an entry of its own.
      preparation: [{ count: senders.organizations.length, at: entries.next }],
      next: (client) => {
        const next = entries.next(client)
        counts.transactions += 1
        counts.bytes += next.transaction.bytes.length
        return next
      },
      failed: (_, submitted) => {
        const code = submitted.kind === 'refused' ? submitted.code : FAILURES[submitted.kind]
        if (code === 'transaction/expired') counts.expired += 1
        else this.#failed[code] = (this.#failed[code] ?? 0) + 1
      },
    }
  }

  override async measure(forMs: number): Promise<LinkLoad> {
    const result = await super.measure(forMs)
    const { transactions, bytes, expired } = this.#counts
    return { ...result, transactionBytes: bytes / transactions, expired, failed: this.#failed }
  }
}

await serveAgent(new LinkAgent())
process.exit()
