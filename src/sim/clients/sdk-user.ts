import { EtalonError } from '../../base/errors.ts'
import { OutcomeUnknownError } from '../../client/calls/outcome-unknown.ts'
import type { EncodedTransaction } from '../../client/calls/transaction.ts'
import type { VerifiedReceipt } from '../../client/calls/verified-receipt.ts'
import { CoreClient } from '../../client/client.ts'
import { BUILT_IN_CONTRACTS, createRuntime } from '../../contracts/index.ts'
import type { Digest, ViewLink } from '../../protocol/types/index.ts'
import { simApi } from '../adapters/api.ts'
import type { Agreement } from '../checks/checkers.ts'
import type { Machine } from '../machine.ts'
import { EPOCH_MS } from '../process.ts'
import { TransactionMaker } from '../transactions.ts'
import type { World } from '../world.ts'

const VALID_FOR_MS = [10_000, 50_000] as const
const REQUEST_MS = 5
const RETRY_MS = 1_000

export interface Written {
  readonly transaction: EncodedTransaction
  readonly receipt: VerifiedReceipt
}

/** A program that uses a single SDK client before and after a recovery, and checks the client's results. */
export class SdkUser {
  /** Transactions that the client declared would never execute. */
  readonly denied: Digest[] = []
  readonly #world: World
  readonly #agreement: Agreement
  readonly #client: CoreClient
  readonly #maker: TransactionMaker

  /** @param machines in order of preference */
  constructor(world: World, agreement: Agreement, machines: readonly Machine[]) {
    const { crypto, genesis, random, scheduler } = world
    const runtime = createRuntime({ contracts: BUILT_IN_CONTRACTS, suite: crypto.suite, genesis })
    this.#world = world
    this.#agreement = agreement
    this.#maker = new TransactionMaker(crypto, genesis, random)
    this.#client = new CoreClient({
      genesis,
      urls: machines.map(({ address }) => `http://replica-${address}`),
      suite: crypto.suite,
      readYourWrites: true,
      clock: {
        nowMs: () => EPOCH_MS + scheduler.nowMs,
        monotonicMs: () => scheduler.nowMs,
        after: (ms, callback) => scheduler.after(ms, callback),
      },
      fetch: (url, { method = 'GET', body, signal }) =>
        new Promise((resolve, reject) => {
          const [, address, path = ''] = /^http:\/\/replica-(\d+)(.*)$/.exec(url) ?? []
          signal?.addEventListener('abort', () => reject(signal.reason))
          scheduler.after(REQUEST_MS, async () => {
            const { running } = world.machine(Number(address))
            if (running === undefined) return reject(new TypeError('fetch failed'))
            const { status, text } = await simApi(running, runtime)({ method, path, body })
            resolve({ status, text: async () => text } as Response)
          })
        }),
    })
  }

  /**
   * Submits a call until it gets a receipt. It signs a new transaction if the client reports that the last one will
   * never execute, or if pruning has made its outcome impossible to determine.
   */
  async write(): Promise<Written> {
    const { random, scheduler } = this.#world
    const args = { category: 'sim', subject: 'sdk', payload: '' }
    const call = { organization: 0, who: 'client', contract: 'logbook', method: 'append', args } as const
    for (;;) {
      const transaction = this.#maker.encode(call, EPOCH_MS + scheduler.nowMs + random.pick(VALID_FOR_MS))
      const receipt = await this.#outcome(transaction)
      if (receipt !== undefined) return { transaction, receipt }
    }
  }

  /**
   * Checks the client's behaviour after a recovery.
   * @param kept a write at or below the recovery's base height
   * @param left the writes that the recovery abandoned
   * @param published the recovery statement, if the program receives it from the operators
   */
  async checkRecovery(kept: Written, left: readonly Written[], published?: ViewLink): Promise<void> {
    const client = this.#client
    if (published !== undefined) {
      client.light.follow([published])
      await this.#readAfter(kept)
    }
    // The receipt for this write includes the recovery statement, so the client learns of the recovery.
    let newest = await this.write()
    await this.#readAfter(newest)
    if ('problem' in client.light.readReceipt(kept.receipt.file)) this.#fail('rejects a receipt up to the base')
    for (const { transaction, receipt } of left) {
      if (!('problem' in client.light.readReceipt(receipt.file))) this.#fail('accepts a receipt that was left behind')
      this.#world.count(`left-behind.${(await this.#outcome(transaction)) ? 'executed-again' : 'expired'}`)
    }
    const { header, hash } = this.#world.random.pick(left).receipt.proven.sealed
    while (newest.receipt.height <= header.height) newest = await this.write()
    const blocks = client.blocks({ from: header.height + 1, previousHash: hash, wait: true })
    const code = await blocks.next().then(() => 'the next block', codeOf)
    if (code !== 'block/left-behind' && !this.#isPruned(code)) this.#fail(`follows a block left behind with ${code}`)
  }

  async #readAfter({ receipt }: Written): Promise<void> {
    const read = await this.#client.confirmedQuery('identity', 'organization', { id: 'org0' }).catch(codeOf)
    if (typeof read === 'string') this.#fail(`cannot read after its own write: ${read}`)
    else if (read.height < receipt.height) this.#fail('reads a state from before its own write')
  }

  async #outcome(transaction: EncodedTransaction): Promise<VerifiedReceipt | undefined> {
    for (; ; await this.#world.scheduler.pause(RETRY_MS)) {
      try {
        const receipt = await this.#client.outcome(transaction)
        if (receipt === undefined) this.denied.push(transaction.id)
        else if (this.#agreement.hash(receipt.height) !== receipt.proven.sealed.hash)
          this.#fail(`returns a receipt of a block ${receipt.height} that is not in the chain`)
        return receipt
      } catch (error) {
        if (!(error instanceof OutcomeUnknownError)) throw error
        // The blocks have been pruned, so the outcome can no longer be determined.
        if (this.#isPruned(codeOf(error.cause))) return undefined
      }
    }
  }

  #isPruned(code: string): boolean {
    return code === 'block/pruned' && this.#world.machines.some(({ running }) => (running?.ledger.oldest() ?? 1) > 1)
  }

  #fail(text: string): void {
    this.#world.violate('client', -1, `the SDK ${text}`)
  }
}

const codeOf = (error: unknown): string => (error instanceof EtalonError ? error.code : String(error))
