import { hash } from 'node:crypto'
import { KEYS, type Key } from '../store/keys.ts'
import type { DataFolder } from '../store/open-store.ts'
import type { SessionNote } from '../store/rows.ts'

/**
 * Time for which a new gateway's default MQTT client id stays provisional after it first connects. If another gateway
 * uses that id meanwhile, the new gateway picks a different one.
 * @limit ms. Beyond the limit: It keeps the id, and both gateways report the conflict.
 */
const PROVISIONAL_MS = 30_000
/**
 * Maximum number of gateways with identical options that can each get their own default client id.
 * @limit gateways. Beyond the limit: Further ones need `--mqtt-client-id`.
 */
const SIDE_BY_SIDE_MAX = 16

/**
 * Derives a client id. It consists of at most 23 letters and digits, a form that MQTT requires every broker to accept.
 */
export const derivedId = (purpose: readonly string[], attempt: number): string =>
  `etalon${hash('sha256', JSON.stringify([...purpose, attempt])).slice(0, 16)}`

/**
 * The MQTT client id, which identifies a gateway's session at the broker.
 *
 * For a new data folder, the id is derived from the network, the organization and the topics. If a gateway loses its
 * folder, its replacement therefore gets the same id and takes over the queued messages. Gateways that run side by side
 * with the same options try further derived ids until each has its own. The chosen id is then stored in the folder.
 */
export class ClientId {
  readonly #folder: DataFolder | undefined
  readonly #purpose: readonly string[]
  #value: string
  #attempt = 0
  /** Monotonic time until which the id may change. */
  #provisionalUntilMs = 0

  /**
   * @param folder absent with a shared database, in which case `given` is always set
   * @param purpose the network, organization and topic filters, from which the id is derived
   */
  constructor(given: string | undefined, folder?: DataFolder, purpose: readonly string[] = []) {
    this.#folder = folder
    this.#purpose = purpose
    this.#value = given ?? folder?.id ?? ''
    if (given === undefined && folder?.isNamed === false) this.useNext()
  }

  get value(): string {
    return this.#value
  }

  get noteKey(): Key<SessionNote> {
    return this.#folder === undefined ? KEYS.sessionOf(this.#value) : KEYS.session
  }

  /** Whether the id was chosen during this run and may still change, if another gateway turns out to use it. */
  get isProvisional(): boolean {
    return performance.now() < this.#provisionalUntilMs
  }

  /**
   * Whether the data folder may have had a broker session already. This is unknown for a folder from release 0.2.0,
   * which did not record it.
   */
  get mayHaveHadSession(): boolean {
    return this.#folder !== undefined && this.#folder.isNamed === undefined
  }

  connected(): void {
    this.#provisionalUntilMs = Math.min(this.#provisionalUntilMs, performance.now() + PROVISIONAL_MS)
  }

  /** Switches to the next derived id, and stores it in the folder. */
  useNext(): void {
    const id = derivedId(this.#purpose, this.#attempt)
    this.#attempt += 1
    this.#folder?.name(id)
    this.#value = id
    this.#provisionalUntilMs = this.#attempt < SIDE_BY_SIDE_MAX ? Number.POSITIVE_INFINITY : 0
  }
}
