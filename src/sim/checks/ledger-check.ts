import { DeploymentHistory } from '../../contracts/governance/model.ts'
import type { Runtime } from '../../contracts/index.ts'
import type { Ledger } from '../../protocol/ports.ts'
import { type BlockHeader, type BlockRecord, type Height, hasHeight, nextHeight } from '../../protocol/types/index.ts'
import type { Running } from '../machine.ts'
import type { Acknowledged } from './acknowledged.ts'
import { type Agreement, acknowledgedProblem, type ChainCheck, type Problem } from './checkers.ts'
import type { ViolationKind } from './violation.ts'

export type Report = (kind: ViolationKind, problem: Problem) => void

/** Reads a whole ledger and checks its chain, its certificates, its contracts, and the receipts given to clients. */
export class LedgerCheck {
  readonly #chain: ChainCheck
  readonly #agreement: Agreement
  readonly #window: number

  constructor(chain: ChainCheck, agreement: Agreement, window: number) {
    this.#chain = chain
    this.#agreement = agreement
    this.#window = window
  }

  check(
    { ledger, runtime }: Pick<Running, 'ledger' | 'runtime'>,
    receipts: readonly Acknowledged[],
    report: Report,
  ): void {
    const tip = ledger.tip().header.height
    const held = ledger.held()
    const genesis = ledger.header(0)
    let parent = hasHeight(held, 1) ? { hash: genesis?.hash ?? '', timeMs: genesis?.header.timeMs ?? 0 } : undefined
    /** Number of consecutive blocks, up to the current one, that have no certificate of their own. */
    let uncovered = 0
    const deployments = new DeploymentHistory(ledger)
    this.#chain.learn(ledger)
    for (let height = nextHeight(held, 1); height <= tip; height = nextHeight(held, height + 1)) {
      if (height > 1 && !hasHeight(held, height - 1)) {
        parent = undefined
        uncovered = 0
      }
      const record = ledger.record(height)
      const kept = ledger.receipts(height)
      if (record === undefined || kept === undefined) {
        report('chain', `block ${height} is missing`)
        return
      }
      report('chain', this.#chain.check(record, kept, parent))
      report('chain', contractsProblem(record.sealed.header, runtime, deployments))
      report('agreement', this.#agreement.check(height, record.sealed.hash))
      uncovered = record.certificate === undefined ? uncovered + 1 : 0
      report('chain', this.#coverProblem(ledger, record, uncovered, height === tip))
      parent = { hash: record.sealed.hash, timeMs: record.sealed.header.timeMs }
    }
    for (const receipt of receipts) this.#checkReceipt(ledger, receipt, tip, report)
  }

  /**
   * Checks that a block is covered by its own certificate, or by one at most a window above it. The tip must have its
   * own.
   */
  #coverProblem(ledger: Ledger, { sealed, certificate }: BlockRecord, uncovered: number, isTip: boolean): Problem {
    const { height } = sealed.header
    if (isTip && certificate === undefined) return `block ${height} is the tip and has no certificate`
    if (uncovered > this.#window) return `block ${height} and ${uncovered - 1} below it have no certificate`
    const finality = ledger.finality(height)
    if (finality === undefined) return `block ${height} is not proven final`
    // If the block has its own certificate, that was already checked together with the block.
    return certificate === undefined ? this.#chain.finalityProblem(sealed, finality) : undefined
  }

  #checkReceipt(ledger: Ledger, receipt: Acknowledged, tip: Height, report: Report): void {
    if (!hasHeight(ledger.held(), receipt.height)) return
    if (receipt.height <= tip) report('acknowledged-lost', acknowledgedProblem(receipt, ledger))
    else report('acknowledged-lost', `block ${receipt.height} of ${receipt.id} is missing`)
  }
}

/** Checks that a block's contract set can be derived from the latest state, which is all that an auditor has. */
function contractsProblem({ height, contracts }: BlockHeader, runtime: Runtime, history: DeploymentHistory): Problem {
  const { hash } = runtime.inForce(height, history.at(height))
  return hash === contracts ? undefined : `block ${height} names contracts that were not in force`
}
