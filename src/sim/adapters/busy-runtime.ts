import type { Runtime } from '../../contracts/index.ts'
import type { SimProcess } from '../process.ts'

/** Time after which execution must yield to the event loop, ms (rule N4). */
const SLICE_MS_MAX = 5

/**
 * Wraps a runtime so that each transaction takes simulated CPU time, which lets messages arrive between the slices of a
 * block.
 * @param onBlocked called with the duration in ms if the event loop is blocked for longer than rule N4 permits
 */
export function busyRuntime(
  runtime: Runtime,
  process: SimProcess,
  transactionMs: number,
  onBlocked: (forMs: number) => void,
): Runtime {
  return {
    contractSetHash: runtime.contractSetHash,
    *execution(...block) {
      const steps = runtime.execution(...block)
      for (let step = steps.next(); ; step = steps.next()) {
        if (step.done === true) return step.value
        const turnMs = process.spend(transactionMs)
        if (turnMs >= SLICE_MS_MAX + transactionMs) onBlocked(turnMs)
        yield
      }
    },
    ahead: (...transactions) => runtime.ahead(...transactions),
    execute: (...block) => runtime.execute(...block),
    versions: runtime.versions,
    logs: runtime.logs,
    inForce: (...at) => runtime.inForce(...at),
    highestCostOf: (transaction) => runtime.highestCostOf(transaction),
    codeCostOf: (...transaction) => runtime.codeCostOf?.(...transaction) ?? 0,
    costOf: (transaction) => runtime.costOf(transaction),
    admit: (...transaction) => runtime.admit(...transaction),
    query: (...query) => runtime.query(...query),
    genesisState: () => runtime.genesisState(),
    describe: (versions) => runtime.describe(versions),
    explain: (code) => runtime.explain(code),
  }
}
