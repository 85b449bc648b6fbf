import { equalBytes, fromUtf8 } from '../../base/bytes.ts'
import type { Execution, Runtime } from '../../contracts/index.ts'
import { encodeReceipt } from '../../protocol/codec/block.ts'
import type { StateChange, StateReader } from '../../protocol/ports.ts'
import type { BlockHeader, Receipt, Transaction } from '../../protocol/types/index.ts'
import { type FirstStage, recoveryChanges, type ViewInForce } from '../../replica/index.ts'

/** A block with the transactions that were selected for execution from its body. */
export interface SelectedBlock {
  readonly header: BlockHeader
  readonly transactions: readonly Transaction[]
  readonly receipts: readonly Uint8Array[]
  readonly inForce: ViewInForce
}

const isAttested = ({ events }: Receipt): boolean =>
  events.some(({ name, data }) => name === 'measuring/measured' && JSON.parse(fromUtf8(data) || 'null')?.attestation)

/** Executes the blocks of a ledger again, in order, and compares the receipts. It keeps the whole state in memory. */
export class Replay {
  readonly #runtime: Runtime
  readonly #state = new Map<string, Uint8Array>()
  /**
   * Number of results from measuring programs. Their raw data is not on the ledger, so only their signatures are
   * checked.
   */
  attestedResults = 0

  constructor(runtime: Runtime) {
    this.#runtime = runtime
    this.#apply(runtime.genesisState())
  }

  problem(block: SelectedBlock): string | undefined {
    return this.#compare(block, this.#runtime.execute(block.header, block.transactions, this.#begin(block)))
  }

  /** Like `problem`, but executes the block in two stages, as a replica does. */
  async problemInStages(block: SelectedBlock, firstStage: FirstStage): Promise<string | undefined> {
    const { header, transactions } = block
    const state = this.#begin(block)
    firstStage.begin(transactions, state, header.height)
    const waitFor = firstStage.waiter()
    const steps = this.#runtime.execution(header, transactions, state)
    for (let index = 0; ; index++) {
      await waitFor(transactions[index])
      const step = steps.next()
      if (step.done === true) return this.#compare(block, step.value)
    }
  }

  /** Returns the state as it is just before a block's transactions are executed. */
  #begin({ header, inForce: { from, recovery, bounds } }: SelectedBlock): StateReader {
    const state: StateReader = { get: (key) => this.#state.get(key) }
    if (recovery !== undefined && from === header.height) this.#apply(recoveryChanges(state, recovery, bounds))
    return state
  }

  #compare({ header, transactions, receipts }: SelectedBlock, execution: Execution): string | undefined {
    if (header.contracts !== execution.contractSet) return 'executed with a contract set that this version lacks'
    this.#apply(execution.changes)
    this.attestedResults += execution.receipts.filter(isAttested).length
    const differs = execution.receipts.findIndex((receipt, i) => {
      const stored = receipts[i]
      return stored === undefined || !equalBytes(encodeReceipt(receipt), stored)
    })
    return differs < 0 ? undefined : `re-executing transaction ${transactions[differs]?.id} gives a different receipt`
  }

  #apply(changes: readonly StateChange[]): void {
    for (const { key, value } of changes) {
      if (value === undefined) this.#state.delete(key)
      else this.#state.set(key, value)
    }
  }
}
