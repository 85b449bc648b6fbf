import { EtalonError } from '../../../base/errors.ts'
import { PAGE_MAX } from '../../../contracts/engine/argument-types.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { isSameJson } from '../../../protocol/codec/same-json.ts'
import type { Height } from '../../../protocol/types/index.ts'
import { retryAwaiting } from '../aside.ts'
import type { Health } from '../health.ts'
import type { Network } from '../network.ts'
import { type DatedEvent, missingIn, noteMissing } from '../sharing/losses.ts'
import { KEYS, RANGES } from '../store/keys.ts'
import type { Store } from '../store/store.ts'
import { idName, namesOf, putInstrument } from './names.ts'

/** The follower saves its position whenever the height is a multiple of this number, and at the newest block. */
const BLOCKS_PER_WRITE = 32
/**
 * After missing at most this many blocks, the follower reads them instead of listing all instruments again, even if
 * there are so few instruments that a listing would be cheaper.
 */
const FEW_BLOCKS = 100
/** Number of directory rows deleted per write. */
const ROWS_AT_ONCE = 4_096
/** Events that name an instrument without changing its state. */
const UNCHANGING_EVENTS: ReadonlySet<string> = new Set(['pki/anchored', 'pki/batch-anchored'])

const hasCode = (error: unknown, code: string): boolean => error instanceof EtalonError && error.code === code

/**
 * Keeps the directory, the gateway's copy of the instruments on the ledger, up to date. It lists all instruments at
 * first, and again if the blocks it needs are pruned or the network goes through a recovery. With a data folder, it
 * also does so if it falls far behind. Otherwise it rereads only the instruments named in each block's proven events,
 * so the cost does not depend on the size of the fleet.
 */
export class Follower {
  readonly #store: Store
  readonly #network: Network
  readonly #health: Health

  constructor(store: Store, network: Network, health: Health) {
    this.#health = health
    this.#store = store
    this.#network = network
  }

  /**
   * Updates the directory to the newest final block, resuming where an interrupted call stopped.
   * @param compares whether to check each block for records that the organization anchored but the store lacks
   */
  async catchUp(compares = false): Promise<void> {
    const tip = await this.#network.client.height()
    const { height, filling, instruments, aside } = this.#store.counts
    if (aside > 0) await retryAwaiting(this.#store)
    // Reading a block costs about as much as listing a page of instruments, so a full listing can be cheaper.
    const isFar = height === null || (!compares && tip - height > Math.max(FEW_BLOCKS, instruments / PAGE_MAX))
    if (filling !== null || isFar) await this.#fill(tip)
    try {
      await this.#follow(tip, compares)
    } catch (error) {
      const from = (this.#store.counts.height ?? 0) + 1
      // An unreachable replica may be the only one that still has the blocks. If the others have pruned them, list all
      // instruments instead of waiting for it.
      const cause = hasCode(error, 'client/unreachable')
        ? await this.#network.client.block(from).catch((it) => it)
        : error
      if (!hasCode(cause, 'block/pruned')) throw error
      const text = `the blocks ${from} to ${tip} were not compared with the database, because some are pruned`
      if (compares) this.#health.warn('blocks-skipped', text)
      await this.#fill(tip)
    }
  }

  /**
   * Clears the directory and lists all instruments again. This is needed after a network recovery, because a recovery,
   * unlike a block, can undo registrations.
   */
  async startOver(): Promise<void> {
    const store = this.#store
    await store.update(({ counts }) => {
      counts.admitted = null
      counts.height = null
      counts.filling = null
      counts.instruments = 0
    })
    for (const range of RANGES.directory) {
      let rows = await store.list(range, 1)
      while (rows.length > 0) {
        await store.update((change) => {
          for (const [key] of rows) change.delete(key)
        })
        rows = await store.list(range, ROWS_AT_ONCE)
      }
    }
    await this.catchUp()
  }

  /** Lists all instruments page by page, or continues a listing that was interrupted. */
  async #fill(tip: Height): Promise<void> {
    const { height, after: begun } = this.#store.counts.filling ?? { height: tip }
    let after = begun
    do {
      const page = await this.#network.client.query('pki', 'directory', after === undefined ? {} : { after }, {
        minHeight: height,
      })
      await this.#copy(page)
      after = page.at(-1)?.instrument
      await this.#store.update(({ counts }) => {
        counts.filling = after === undefined ? null : { height, after }
        if (after === undefined) counts.height = height
      })
    } while (after !== undefined)
  }

  async #follow(tip: Height, compares: boolean): Promise<void> {
    const { client, organization } = this.#network
    const from = (this.#store.counts.height ?? tip) + 1
    if (from > tip) return
    let events: DatedEvent[] = []
    for await (const { height, transactions } of client.blocks({ from, to: tip })) {
      for (const event of transactions.flatMap((it) => it.events)) events.push({ ...event, height })
      if (height < tip && height % BLOCKS_PER_WRITE !== 0) continue
      const changed = [...new Set(changedIn(events))]
      const missing = compares ? await missingIn(this.#store, organization, events) : []
      events = []
      while (changed.length > 0) {
        const instruments = changed.slice(0, PAGE_MAX)
        const found = await this.#network.client.query('pki', 'lookUp', { instruments }, { minHeight: height })
        if (found.length === 0) throw new EtalonError('client/unproven', `the response is missing ${changed[0]}`)
        await this.#copy(found.filter((record) => record !== null))
        changed.splice(0, found.length)
      }
      await this.#store.update(({ counts }) => {
        counts.height = height
        noteMissing(counts.sharing, missing)
      })
    }
  }

  /** Copies instruments into the directory, and retries the set-aside records that were waiting for them. */
  async #copy(records: readonly InstrumentRecord[]): Promise<void> {
    const store = this.#store
    const keys = records.map(({ instrument }) => KEYS.instrument(instrument))
    const isAwaited = await store.update((change) => {
      const changed = records.filter((record) => !isSameJson(change.get(KEYS.instrument(record.instrument)), record))
      for (const record of changed) putInstrument(change, record)
      if (changed.length === 0 || change.counts.aside === 0) return false
      change.put(
        KEYS.changedNames,
        changed.flatMap((record) => [idName(record.instrument), ...namesOf(record)]),
      )
      return true
    }, keys)
    if (isAwaited) await retryAwaiting(store)
  }
}

/** Returns the ids of the instruments whose state these events changed. */
function changedIn(events: readonly DatedEvent[]): readonly string[] {
  return events
    .filter(({ name }) => name.startsWith('pki/') && !UNCHANGING_EVENTS.has(name))
    .flatMap(({ data }) => (data as { readonly instrument?: string }).instrument ?? [])
}
