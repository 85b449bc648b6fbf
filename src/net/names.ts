import { DAY_MS } from '../base/units.ts'
import { familyOf, inBackground, LOOKUP_MS_MAX, systemLookup } from './system-lookup.ts'

/** How long a lookup's result is reused before the name is looked up again, in milliseconds. */
const FRESH_MS = 1_000
/** Minimum time before `hasAddresses` looks up a name again after it failed to resolve, in milliseconds. */
const AVOIDED_MS = 10_000
/**
 * Time to wait for a DNS lookup when there is a fallback, such as the name's last addresses, or another replica.
 * @bound ms. Beyond the limit: The fallback is used, and the lookup continues.
 */
export const DETOUR_MS_MAX = 500
/**
 * Maximum time that a connection to a replica waits for the DNS lookup of a name with no known addresses.
 *
 * It is shorter than the SDK's default timeout, so the connection fails first, and the SDK knows that nothing was sent.
 * @limit ms. Beyond the limit: Connections to the name fail immediately until the lookup ends.
 */
const UNKNOWN_NAME_MS_MAX = 7_000
/**
 * How long a name's last known addresses stay in use after its last successful DNS lookup.
 * @limit ms. Beyond the limit: They are no longer dialled.
 */
export const LAST_ADDRESSES_MS_MAX = 3 * DAY_MS
/**
 * Connection timeout per address, if the name has more addresses.
 *
 * Node's default of 250 ms is too short for an intercontinental round trip.
 * @bound ms. Beyond the limit: The next address is tried.
 */
export const ADDRESS_MS_MAX = 1_500

interface Entry {
  /** Result of the last lookup that succeeded. */
  addresses: readonly string[]
  foundMs: number
  /** The latest lookup. It resolves to whether it succeeded. */
  lookup: Promise<boolean>
  isFirst: boolean
  startedMs: number
  /** `undefined` while the lookup is running. */
  endedMs: number | undefined
}

/** The type of the `lookup` option of Node's sockets. */
export type Lookup = (
  name: string,
  options: { readonly all?: boolean | undefined; readonly family?: number | string | undefined },
  callback: (error: Error | null, address: string | { address: string; family: number }[], family?: number) => void,
) => void

/**
 * A cache of DNS lookups. Each name has at most one lookup in flight, and no name waits for another. Timeouts are
 * measured from the start of that lookup, so a lookup that hangs delays only its early callers, and those of `current`.
 * Waiting does not keep the process alive.
 */
export class Names {
  readonly #entries = new Map<string, Entry>()
  readonly #lookUp: typeof systemLookup
  readonly #nowMs: () => number

  constructor(lookUp = systemLookup, nowMs = (): number => performance.now()) {
    this.#lookUp = lookUp
    this.#nowMs = nowMs
  }

  /**
   * Returns a name's last known addresses, without a lookup. The list is empty if they are older than
   * `LAST_ADDRESSES_MS_MAX`. Returns `undefined` if the name was never looked up.
   */
  known(name: string): readonly string[] | undefined {
    const entry = this.#entries.get(name)
    if (entry === undefined) return undefined
    return this.#nowMs() - entry.foundMs > LAST_ADDRESSES_MS_MAX ? [] : entry.addresses
  }

  /** Returns the addresses to dial: the current ones, or else the last ones, or else none. */
  async find(name: string, waitMs = DETOUR_MS_MAX): Promise<readonly string[]> {
    const { lookup, startedMs } = this.#started(name)
    const leftMs = startedMs + (this.known(name)?.length ? DETOUR_MS_MAX : waitMs) - this.#nowMs()
    if (leftMs > 0) {
      await new Promise<void>((resolve) => {
        const cancel = inBackground(leftMs, resolve)
        void lookup.then(cancel).then(resolve)
      })
    }
    return this.known(name) ?? []
  }

  /**
   * Returns whether a name has addresses. Waits only for the name's first lookup. A name without addresses is retried
   * in the background.
   */
  async hasAddresses(name: string): Promise<boolean> {
    if (this.known(name)?.length) return true
    const { isFirst, endedMs } = this.#started(name, AVOIDED_MS)
    return isFirst && endedMs === undefined && (await this.find(name)).length > 0
  }

  /** Returns the current addresses, or none. Waits until the lookup ends. */
  async current(name: string): Promise<readonly string[]> {
    const entry = this.#started(name)
    return (await entry.lookup) ? entry.addresses : []
  }

  /** Returns the options that make a Node socket resolve names through this cache. */
  socketOptions(waitMs = UNKNOWN_NAME_MS_MAX): { lookup: Lookup; autoSelectFamilyAttemptTimeout: number } {
    const lookup: Lookup = (name, { all, family }, callback) => {
      void this.find(name, waitMs).then((addresses) => {
        const usable = ofFamily(addresses, family)
        const [first] = usable
        if (first === undefined) callback(unresolved(name), '')
        else if (all)
          callback(
            null,
            usable.map((address) => ({ address, family: familyOf(address) })),
          )
        else callback(null, first, familyOf(first))
      })
    }
    return { lookup, autoSelectFamilyAttemptTimeout: ADDRESS_MS_MAX }
  }

  /** Starts a lookup, unless one is in flight or ended recently. */
  #started(name: string, freshMs = FRESH_MS): Entry {
    const last = this.#entries.get(name)
    const startedMs = this.#nowMs()
    if (last !== undefined && (last.endedMs === undefined || startedMs - last.endedMs < freshMs)) return last
    const lookup = this.#lookUp(name).then((addresses) => {
      entry.endedMs = this.#nowMs()
      if (addresses.length === 0) return false
      entry.addresses = addresses
      entry.foundMs = entry.endedMs
      return true
    })
    const isFirst = last === undefined
    const entry: Entry = { addresses: [], foundMs: startedMs, ...last, lookup, isFirst, startedMs, endedMs: undefined }
    this.#entries.set(name, entry)
    return entry
  }
}

/** The cache shared by this whole process. */
export const names = new Names()

/**
 * Returns the addresses of one IP version.
 * @param family 4 or 6. Any other value allows both.
 */
export const ofFamily = (addresses: readonly string[], family: unknown): readonly string[] =>
  family === 4 || family === 6 ? addresses.filter((address) => familyOf(address) === family) : addresses

/** Returns the error for a name that does not resolve. It has the same code as Node's own error. */
export const unresolved = (name: string): Error =>
  Object.assign(new Error(`the name ${name} does not resolve`), { code: 'ENOTFOUND', hostname: name })

/**
 * Keeps the process alive until a promise settles, for at most `LOOKUP_MS_MAX`. A `getent` lookup on its own does not
 * keep it alive.
 */
export function inForeground<T>(promise: Promise<T>): Promise<T> {
  const timer = setTimeout(() => undefined, LOOKUP_MS_MAX)
  return promise.finally(() => clearTimeout(timer))
}
