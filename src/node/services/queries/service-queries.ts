import { evictOldest } from '../../../base/evict-oldest.ts'
import { readText } from '../../../contracts/engine/block-state.ts'
import { lackedRole } from '../../../contracts/engine/call-checks.ts'
import { stateOf } from '../../../contracts/engine/system-contracts.ts'
import { IDENTITY, organizations } from '../../../contracts/identity/model.ts'
import { LOG_METHOD } from '../../../protocol/codec/commands.ts'
import { type AskService, ProblemError, type QuerySource, type ServiceQuery } from '../../api/index.ts'
import type { CallModules } from '../../embedded/index.ts'
import { logVersionAt } from '../log-version.ts'
import { REPLY_WAIT_MS_MAX } from '../replies/service-replies.ts'
import { type QueriedService, QueryRunner, type RunnerModules } from './query-runner.ts'

/**
 * Number of recent queries to replicated services that a replica recognizes if they are replayed.
 * @bound queries. Beyond the limit: An older one is charged to its signer once more.
 */
const REMEMBERED_MAX = 16_384
const RETRY_AFTER_MS = 50

type Modules = RunnerModules & Pick<CallModules, 'ledger' | 'runtime'>

/** Passes members' queries to a node's running services. If a log has several with `query`, the oldest answers. */
export class ServiceQueries implements QuerySource {
  readonly #modules: Modules
  #runners: readonly QueryRunner[] = []
  /** The recipient keys of the newest requests. */
  readonly #seen = new Set<string>()

  constructor(modules: Modules) {
    this.#modules = modules
  }

  /** Registers a service, until its runner is closed. */
  open(service: QueriedService): QueryRunner {
    const runner = new QueryRunner(service, this.#modules)
    this.#runners = [...this.#runners.filter(({ isClosed }) => !isClosed), runner]
    return runner
  }

  async current(log: string, signal: AbortSignal): Promise<AskService | undefined> {
    const runner = this.#runners.find(({ isClosed, service }) => !isClosed && service.log === log)
    if (runner === undefined) return undefined
    try {
      await runner.service.sync({ signal, timeoutMs: REPLY_WAIT_MS_MAX })
    } catch {
      // The error of a halt may quote the service's data.
      if (runner.isClosed) return undefined
      throw new ProblemError('reply/pending', `the service of ${log} is behind, or lacks a quorum`, RETRY_AFTER_MS)
    }
    return async (query) => {
      this.#checkRoles(log, query.organization)
      return await runner.ask(query, this.#accountOf(query))
    }
  }

  #checkRoles(log: string, organization: string): void {
    const { ledger } = this.#modules
    const append = logVersionAt(this.#modules, log, ledger.tip().header.height + 1).methods[LOG_METHOD]
    if (append === undefined) throw new ProblemError('reply/no-service', `no vote has put the log ${log} in force`)
    const identity = stateOf((key) => readText(ledger, key), IDENTITY)
    const refusal = lackedRole(append, { organization, roles: organizations.expect(identity, organization).roles })
    if (refusal !== undefined) throw ProblemError.reported(refusal)
  }

  /** A faulty replica can replay a member's request here. That must use up its own share, and not the member's. */
  #accountOf({ address, organization, recipient }: ServiceQuery): string {
    if (this.#seen.has(recipient)) return `address ${address}`
    this.#seen.add(recipient)
    evictOldest(this.#seen, REMEMBERED_MAX)
    return organization
  }
}
