import { EtalonError } from '../../../base/errors.ts'
import { READS_AT_ONCE } from '../../../base/read-each.ts'
import { SerialQueue } from '../../../base/serial-queue.ts'
import { DAY_MS } from '../../../base/units.ts'
import type { CoreClient } from '../../../client/index.ts'
import { isPassing, waitToRetry } from '../../../client/transport/busy-retry.ts'
import { PAGE_MAX } from '../../../contracts/engine/argument-types.ts'
import { licences } from '../../../contracts/pki/model.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import type { LicenceRecord } from '../../../metrology/rules/pki/licences.ts'
import type { RegisterRow } from '../../../metrology/rules/pki/register-row.ts'
import type { Height, Role } from '../../../protocol/types/index.ts'
import { instrumentStateKey } from '../../records/index.ts'
import { approvalStateKey } from '../type-approval.ts'
import type { Refusal } from './action.ts'

const RETRY_MS = 250
/**
 * Maximum number of operators and type approvals whose existence is cached. Any others are left for the network to
 * check.
 */
const REMEMBERED_MAX = 1_024
/**
 * Number of licences that a list of repairs or licences remembers.
 * @bound licences. Beyond the limit: Any other licence is read again for each row.
 */
const LICENCES_MAX = 16_384

/** Reads the ledger state that a list's rows refer to. */
export class Registry {
  readonly #client: CoreClient
  readonly #height: Height
  readonly #signal: AbortSignal
  readonly #exists = new Map<string, Promise<boolean>>()
  /** Whether the network supports the query for several instruments at once, which pki 2.0.0 lacks. */
  #hasLookUp = true
  #latestHeight: Height
  readonly #licences = new Map<string, Promise<LicenceRecord | undefined>>()
  /** Over a thousand rows are in progress at a time, and must not all read at once. */
  readonly #licenceQueues = Array.from({ length: READS_AT_ONCE }, () => new SerialQueue())
  #licenceReads = 0
  /** The number of reads that the network has answered. */
  answers = 0

  /**
   * @param height minimum height of every read, so that a lagging replica's outdated state cannot make a row appear
   * done
   * @param signal stops the retries
   */
  constructor(client: CoreClient, height: Height, signal: AbortSignal) {
    this.#client = client
    this.#height = height
    this.#signal = signal
    this.#latestHeight = height
  }

  /** The height at which the state has all calls of this run that are final. */
  get latestHeight(): Height {
    return this.#latestHeight
  }

  sawHeight(height: Height): void {
    this.#latestHeight = Math.max(this.#latestHeight, height)
  }

  /** Yields instruments with their current status, as of `latestHeight`. It holds one page at a time. */
  async *scan(selection: { readonly registrar?: string; readonly place?: string }): AsyncGenerator<RegisterRow> {
    // Later than any removal so far, even if this machine's clock is behind the network's.
    const timeMs = Date.now() + DAY_MS
    for (let position = {}; ;) {
      const args = { ...selection, timeMs, ...position }
      const page = await this.#retrying(() =>
        this.#client.query('pki', 'register', args, { minHeight: this.#latestHeight }),
      )
      yield* page.instruments
      if (page.next === null) return
      position = { after: page.next }
    }
  }

  /** Returns a repairer's licence. The first ones are remembered. */
  licence(repairer: string): Promise<LicenceRecord | undefined> {
    const known = this.#licences.get(repairer)
    if (known !== undefined) return known
    const queue = this.#licenceQueues[this.#licenceReads++ % READS_AT_ONCE] as SerialQueue
    const read = queue.run(() => this.value(`pki/${licences.key(repairer)}`) as Promise<LicenceRecord | undefined>)
    if (this.#licences.size < LICENCES_MAX) this.#licences.set(repairer, read)
    return read
  }

  /** Returns the record of each instrument, or `null` for one that is not registered. */
  async records(ids: readonly string[], minHeight = this.#height): Promise<readonly (InstrumentRecord | null)[]> {
    const records: (InstrumentRecord | null)[] = []
    while (records.length < ids.length) {
      records.push(
        ...(await this.#retrying(() => this.#some(ids.slice(records.length, records.length + PAGE_MAX), minHeight))),
      )
    }
    return records
  }

  /** Fetches the records for the first few `ids`, always at least one. */
  async #some(ids: readonly string[], minHeight: Height): Promise<readonly (InstrumentRecord | null)[]> {
    try {
      const found = this.#hasLookUp
        ? await this.#client.query('pki', 'lookUp', { instruments: ids }, { minHeight })
        : []
      if (found.length > 0) return found.slice(0, ids.length)
    } catch (error) {
      if (!(error instanceof EtalonError && error.code === 'runtime/unknown-query')) throw error
      this.#hasLookUp = false
    }
    const { value } = await this.#client.state(instrumentStateKey(ids[0] ?? ''), { minHeight })
    return [(value ?? null) as InstrumentRecord | null]
  }

  /**
   * Returns a refusal if the operator or type approval does not exist. Checking this first avoids leaving a refused
   * transaction on the ledger for every row.
   */
  async missing({ operator, approval }: { operator?: string; approval?: string }): Promise<Refusal | undefined> {
    if (operator !== undefined && !(await this.#has(`identity/organizations/${operator}`))) {
      return {
        code: 'pki/unknown-organization',
        reason: `the operator ${operator} is not an organization of the network`,
      }
    }
    if (approval === undefined || (await this.#has(approvalStateKey(approval)))) return undefined
    return { code: 'pki/unknown-approval', reason: `there is no type approval ${approval}` }
  }

  /** Returns the proven value of a state key. */
  async value(key: string, minHeight = this.#height): Promise<unknown> {
    return (await this.#retrying(() => this.#client.state(key, { minHeight }))).value
  }

  #has(key: string): Promise<boolean> | true {
    const known = this.#exists.get(key)
    if (known !== undefined || this.#exists.size >= REMEMBERED_MAX) return known ?? true
    const exists = this.value(key).then((value) => value !== undefined)
    this.#exists.set(key, exists)
    return exists
  }

  /** Returns an organization's roles. @throws EtalonError `identity/not-authorized` unless it has a needed one */
  async demandRole(id: string, needed: readonly Role[] | 'any'): Promise<readonly Role[]> {
    const { roles } = await this.#client.query('identity', 'organization', { id }, { minHeight: this.#height })
    if (needed === 'any' || needed.some((role) => roles.includes(role))) return roles
    const remedy = 'Submit as an organization with one of these roles. An authority imports with --endorse or --attest.'
    throw EtalonError.reported('identity/not-authorized', `${id} has none of the roles ${needed.join(', ')}`, remedy)
  }

  async #retrying<T>(read: () => Promise<T>): Promise<T> {
    for (;;) {
      this.#signal.throwIfAborted()
      try {
        const answer = await read()
        this.answers += 1
        return answer
      } catch (error) {
        if (!(error instanceof EtalonError && isPassing(error))) throw error
      }
      await waitToRetry(RETRY_MS)
    }
  }
}
