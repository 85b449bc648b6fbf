/**
 * Period that one summary of refused credentials or exports covers.
 * @limit ms. Beyond the limit: The summary is logged, and the next period begins.
 */
export const SUMMARY_MS = 60_000
/**
 * Maximum number of clients that one summary of refused credentials or exports lists.
 * @limit clients. Beyond the limit: The rest share one line, with the address `others`.
 */
export const SUMMARY_CLIENTS_MAX = 64

/** Where a request came from, and whose credential it had, if that is established. */
export interface Client {
  readonly address: string
  readonly caller: string | undefined
}

export interface Summary extends Client {
  readonly count: number
  /** The count of each kind, such as `api/unauthorized=36 identity/unknown-key=1`. */
  readonly kinds: string
}

interface Tally extends Client {
  count: number
  readonly kinds: Record<string, number>
}

const OTHERS: Client = { address: 'others', caller: undefined }

/**
 * Logs frequent events without flooding the log. A client's first event in a period is written at once. If more follow,
 * its total is written when the period ends. So a period has at most two lines per listed client, and two for the rest.
 */
export class SummaryLog {
  readonly #write: (summary: Summary, isTotal: boolean) => void
  readonly #tallies = new Map<string, Tally>()
  #timer: NodeJS.Timeout | undefined

  constructor(write: (summary: Summary, isTotal: boolean) => void) {
    this.#write = write
  }

  /** @param kind one of a fixed set, such as an error code, and never a client's text */
  add(client: Client, kind: string): void {
    const tally = this.#tallyOf(client)
    tally.count += 1
    tally.kinds[kind] = (tally.kinds[kind] ?? 0) + 1
    if (tally.count === 1) this.#write(summaryOf(tally), false)
    this.#timer ??= setTimeout(() => this.flush(), SUMMARY_MS).unref()
  }

  /** Ends the period. */
  flush(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    for (const tally of this.#tallies.values()) if (tally.count > 1) this.#write(summaryOf(tally), true)
    this.#tallies.clear()
  }

  #tallyOf(client: Client): Tally {
    const isListed = this.#tallies.size < SUMMARY_CLIENTS_MAX || this.#tallies.has(keyOf(client))
    const { address, caller } = isListed ? client : OTHERS
    const key = keyOf({ address, caller })
    const tally = this.#tallies.get(key) ?? { address, caller, count: 0, kinds: {} }
    this.#tallies.set(key, tally)
    return tally
  }
}

function summaryOf(tally: Tally): Summary {
  const counts = Object.entries(tally.kinds).map(([kind, count]) => `${kind}=${count}`)
  return { ...tally, kinds: counts.join(' ') }
}

const keyOf = ({ address, caller }: Client): string => `${address} ${caller ?? ''}`
