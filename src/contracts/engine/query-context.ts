import { assert } from '../../base/assert.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import type { StateReader } from '../../protocol/ports.ts'
import type { Digest, Genesis, Height, TimeMs } from '../../protocol/types/index.ts'
import { parseValue, readText, StateUnreadable, textOf, viewOf } from './block-state.ts'
import { assertReads, assertUnlisted, Refusal } from './call.ts'
import type { BlockQueryContext, Json, ListedEntry, Query } from './contract.ts'
import { BAD_CURSOR } from './cursor.ts'
import type { Entry } from './registry.ts'
import { type Settings, settingsOf } from './settings.ts'
import { copyOfSuite } from './task.ts'

/** The state source for queries: a ledger, or a snapshot of one. */
export interface QueryReader extends StateReader {
  /** Returns up to `limit` entries whose keys have the given prefix and come after `after`, in UTF-8 byte order. */
  list(
    prefix: string,
    limit: number,
    after?: string,
  ): Promise<readonly { readonly key: string; readonly value: Uint8Array }[]>
  /** Returns the block whose state the reader shows. Without it, a query that reads `ctx.timeMs` fails. */
  tip?(): { readonly header: { readonly timeMs: TimeMs } }
  /** Returns a reader that stays fixed at the current state until it is released. Required if the state can change. */
  pin?(): QueryReader & {
    /** Releases the pinned state. */
    release(): void
  }
}

/** Everything that a query needs besides the state. */
export interface QueryEnvironment {
  readonly suite: CryptoSuite
  readonly genesis: Genesis
  readonly settings: Settings
  readonly network: Digest
  readonly height: Height
  readonly timeMs: TimeMs | undefined
  /** Whether the caller has stopped waiting. */
  readonly isCancelled: () => boolean
  /** Reports a likely mistake to the contract's author. */
  readonly warn: (problem: string) => void
}

/** Creates the context of a query. */
export function queryContext(
  entry: Entry<Query>,
  reader: GuardedReader,
  { suite, genesis, settings, network, height, timeMs, isCancelled, warn }: QueryEnvironment,
): BlockQueryContext {
  const { contract, refusals } = entry
  const prefix = `${contract.name}/`
  const inForce = () => settings.inForce(entry, (key) => readText(reader, key))
  const ctx: BlockQueryContext = {
    height,
    get timeMs() {
      assert(timeMs !== undefined, 'a query has a time only if its reader has `tip`')
      return timeMs
    },
    crypto: copyOfSuite(suite),
    network,
    parameters: { ...genesis.parameters },
    state: viewOf(reader, contract.name),
    settings: <T extends Json>() => settingsOf<T>(contract, inForce()),
    producer: () => inForce().producer,
    other(name) {
      assertReads(contract, name)
      return viewOf(reader, name)
    },
    refuse(code, detail) {
      const isBadCursor = code === BAD_CURSOR.code && detail === BAD_CURSOR.detail
      if (!refusals.has(code) && !isBadCursor) assertUnlisted(entry, 'query', 'refusal', code)
      throw new Refusal(code, detail)
    },
    async list<T extends Json>(start: string, limit: number, after?: string) {
      if (isCancelled()) throw new StateUnreadable('the query was cancelled')
      const entries = await reader.list(prefix + start, limit, after === undefined ? undefined : prefix + after)
      return entries.map(({ key, value }): ListedEntry<T> => {
        return { key: key.slice(prefix.length), value: parseValue<T>(textOf(key, value)) as T }
      })
    },
  }
  // Only tables call `warn`, so it is not part of the public context.
  Object.defineProperty(ctx, 'warn', { value: warn })
  // If the reader provides no block time, reading `timeMs` throws. Make it non-enumerable in that case, so that a
  // handler that merely copies its context does not fail.
  return Object.defineProperty(ctx, 'timeMs', { enumerable: timeMs !== undefined })
}

/** Wraps a reader to record its failures, so that they are not mistaken for contract faults. */
export class GuardedReader implements QueryReader {
  readonly #reader: QueryReader
  /** Set when a read fails, so that a handler cannot hide the failure by catching the error. */
  failure: StateUnreadable | undefined

  constructor(reader: QueryReader) {
    this.#reader = reader
  }

  get(key: string): Uint8Array | undefined {
    try {
      return this.#reader.get(key)
    } catch (error) {
      throw this.#note(error)
    }
  }

  async list(...args: Parameters<QueryReader['list']>) {
    try {
      return await this.#reader.list(...args)
    } catch (error) {
      throw this.#note(error)
    }
  }

  #note(error: unknown): unknown {
    this.failure = new StateUnreadable('the state could not be read', { cause: error })
    return this.failure
  }
}
