import { setTimeout as pause } from 'node:timers/promises'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { machineClock } from '../../src/client/transport/environment.ts'
import { type EncodedTransaction, EtalonClient, EtalonError, OutcomeUnknownError } from '../../src/entries/client.ts'
import type { Digest, Genesis } from '../../src/protocol/types/index.ts'
import type { LoadTarget } from './clients.ts'

/** Shorter than many faults, so that transactions expire while their outcome is open, ms. */
const VALID_FOR_MS = 4_000
const TIMEOUT_MS = 2_000
const THINK_MS = 500
/** Transactions among which a program picks one to ask for again. They reach back about half a minute. */
const RECENT = 400

/** What the programs were told, compared with the ledger. */
export interface Verdict {
  /** Calls that programs wanted to have executed once. */
  readonly intents: number
  /** Submissions that ended with an unknown outcome. */
  readonly unknownOutcomes: number
  /** Transactions that the SDK declared as not executed, so that their calls were signed again. */
  readonly notExecuted: number
  /** Of these, the ones that the ledger contains. */
  readonly falseNotExecuted: number
  /** What had declared these: codes of errors, or `outcome`. */
  readonly falselyDeclaredBy: readonly string[]
  /** Intents with more than one transaction in the ledger. */
  readonly executedTwice: number
  /** Transactions with a receipt that the ledger lacks. */
  readonly lost: number
}

/**
 * Programs that use the SDK as its manual says: they leave retries to it, ask for unknown outcomes, and sign a call
 * again whenever it says that this is safe. Each organization has one with all addresses and one with only its own.
 */
export class Programs {
  /** Error of the clock of each organization's programs, ms. */
  readonly clockErrorsMs: number[]
  /** For each intent, the transactions that were signed for it. */
  readonly #intents: Digest[][] = []
  readonly #final: EncodedTransaction[] = []
  /** With the code of the error that said so, or `outcome`. */
  readonly #notExecuted = new Map<Digest, string>()
  readonly #ended: Promise<unknown>
  #unknownOutcomes = 0
  #isRunning = true

  constructor(genesis: Genesis, targets: readonly LoadTarget[]) {
    this.clockErrorsMs = targets.map(() => 0)
    const all = targets.map(({ url }) => url)
    const loops = targets.flatMap(({ url, identity }, i) => {
      const clock = { ...machineClock, nowMs: (): number => Date.now() + (this.clockErrorsMs[i] ?? 0) }
      const clientOf = (urls: readonly string[]): EtalonClient =>
        new EtalonClient({ genesis, urls, identity, clock, suite: nativeSuite, timeoutMs: TIMEOUT_MS })
      return [this.#work(clientOf([url, ...all])), this.#work(clientOf([url])), this.#doubt(clientOf([url]))]
    })
    this.#ended = Promise.all(loops)
  }

  /** Resolves when all programs have ended. */
  async stop(): Promise<void> {
    this.#isRunning = false
    await this.#ended
  }

  verdict(executed: ReadonlySet<Digest>): Verdict {
    const isExecuted = (id: Digest): boolean => executed.has(id)
    const denied = [...this.#notExecuted].filter(([id]) => isExecuted(id))
    return {
      intents: this.#intents.length,
      unknownOutcomes: this.#unknownOutcomes,
      notExecuted: this.#notExecuted.size,
      falseNotExecuted: denied.length,
      falselyDeclaredBy: [...new Set(denied.map(([, code]) => code))],
      executedTwice: this.#intents.filter((ids) => ids.filter(isExecuted).length > 1).length,
      lost: this.#final.filter(({ id }) => !isExecuted(id)).length,
    }
  }

  async #work(client: EtalonClient): Promise<void> {
    while (this.#isRunning) {
      const signed: Digest[] = []
      const args = { category: 'load', subject: 'program', payload: `intent ${this.#intents.push(signed)}` }
      for (let isDone = false; !isDone && this.#isRunning; await pause(THINK_MS)) {
        const transaction = await client.encode('logbook', 'append', args, VALID_FOR_MS)
        signed.push(transaction.id)
        isDone = await this.#isExecuted(client, transaction)
      }
    }
  }

  async #isExecuted(client: EtalonClient, transaction: EncodedTransaction): Promise<boolean> {
    let outcome = await this.#ask(transaction, client.submitEncoded(transaction))
    if (outcome === 'unknown') this.#unknownOutcomes += 1
    while (outcome === 'unknown' && this.#isRunning) {
      await pause(THINK_MS)
      outcome = await this.#ask(transaction, client.outcome(transaction))
    }
    if (outcome === 'final') this.#final.push(transaction)
    return outcome !== 'not-executed'
  }

  async #ask({ id }: EncodedTransaction, answer: Promise<unknown>): Promise<'final' | 'unknown' | 'not-executed'> {
    try {
      if ((await answer) !== undefined) return 'final'
      this.#notExecuted.set(id, 'outcome')
    } catch (error) {
      if (error instanceof OutcomeUnknownError) return 'unknown'
      if (!(error instanceof EtalonError)) throw error
      this.#notExecuted.set(id, error.code)
    }
    return 'not-executed'
  }

  /** Asks one replica for transactions that became final elsewhere, as a program does after its restart. */
  async #doubt(client: EtalonClient): Promise<void> {
    for (let turn = 0; this.#isRunning; turn++) {
      await pause(THINK_MS)
      const transaction = this.#final.at(-1 - ((turn * 37) % RECENT))
      if (transaction !== undefined) await this.#ask(transaction, client.outcome(transaction))
    }
  }
}
