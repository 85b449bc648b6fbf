import { randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { EtalonError, OutcomeUnknownError } from '../../../src/entries/client.ts'
import { type Completion, type Invocation, nowUs, type Recorder } from './history.ts'

/** Shorter than many faults, so that calls are abandoned while their outcome is open, ms. */
export const TIMEOUT_MS = 3_000
/**
 * Callers share a sliding window of keys. A write with an unknown outcome stays concurrent with all later operations on
 * its key, so with fixed keys the search would grow exponentially with the length of a run.
 */
const KEYS = 48
const NEW_KEY_US = 250_000
/** One read in this many goes to an earlier key, to notice writes that a crash has lost. */
const EARLIER_READ_ODDS = 10
const EARLIER_KEYS = 1_000
const READER_PAUSE_MS = 20
const FAILURE_PAUSE_MS = 100

type Write = (args: object) => Promise<{ readonly status: string }>

/** The contract of examples/key-value, as a node or a client offers it. */
export interface Store {
  get(
    args: object,
    options: { fresh: boolean; rejectStale: boolean },
  ): Promise<{ readonly entry: { readonly value: string } | null }>
  readonly put: Write
  readonly swap: Write
}

/** Concurrent callers in one process, each with one operation at a time. */
export class Callers {
  readonly #recorder: Recorder
  readonly #fresh: boolean
  readonly #loops: Promise<void>[] = []
  #isRunning = true

  constructor(recorder: Recorder, fresh: boolean) {
    this.#recorder = recorder
    this.#fresh = fresh
  }

  /** Every fourth caller only reads, so that a node is still asked while its writes hang. */
  add(count: number, storeOf: (caller: number) => Store | undefined): void {
    for (let i = 0; i < count; i++) this.#loops.push(this.#loop(() => storeOf(i), i % 4 === 3))
  }

  async stop(): Promise<void> {
    this.#isRunning = false
    await Promise.all(this.#loops)
  }

  async #loop(storeOf: () => Store | undefined, onlyReads: boolean): Promise<void> {
    while (this.#isRunning) {
      const store = storeOf()
      const isServed = store !== undefined && (await this.#turn(store, onlyReads))
      if (!isServed || onlyReads) await sleep(isServed ? READER_PAUSE_MS : FAILURE_PAUSE_MS)
    }
  }

  /** Writes a key, or reads it and perhaps swaps the value that it has read. Returns `false` after an error. */
  async #turn(store: Store, onlyReads: boolean): Promise<boolean> {
    const kind = onlyReads ? 'get' : (['get', 'put', 'swap'] as const)[randomInt(3)]
    const window = kind === 'get' && randomInt(EARLIER_READ_ODDS) === 0 ? EARLIER_KEYS : KEYS
    const key = `k${Math.floor(nowUs() / NEW_KEY_US) - randomInt(window)}`
    const value = this.#recorder.newValue()
    let last = await this.#run(store, kind === 'put' ? { kind, key, value } : { kind: 'get', key })
    if (kind === 'swap' && last.value !== undefined)
      last = await this.#run(store, { kind, key, value, expected: last.value })
    return last.code === undefined
  }

  #run(store: Store, invocation: Invocation): Promise<Completion> {
    const { kind, key, value, expected } = invocation
    return this.#recorder.record(invocation, async () => {
      try {
        if (kind === 'get') {
          const { entry } = await store.get({ key }, { fresh: this.#fresh, rejectStale: false })
          return { outcome: 'done', value: entry?.value ?? '' }
        }
        const receipt = await store[kind]({ key, value, ...(expected ? { expected } : {}) })
        return { outcome: receipt.status === 'done' ? 'done' : 'refused' }
      } catch (error) {
        if (!(error instanceof EtalonError)) throw error
        return { outcome: error instanceof OutcomeUnknownError ? 'unknown' : 'failed', code: error.code }
      }
    })
  }
}
