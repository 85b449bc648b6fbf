import { EtalonError } from '../../base/errors.ts'
import type { Logger } from '../../protocol/ports.ts'

/** The components of a gateway that can fail. The gateway retries after a failure of any of them except the signer. */
export const PARTS = [
  'network',
  'folder',
  'mqtt',
  'archive',
  'database',
  'inbox',
  'sorting',
  'signer',
  'store',
] as const
export type Part = (typeof PARTS)[number]

/**
 * Conditions that an operator should know about, although the gateway still works. docs/how-to/run-a-gateway.md
 * explains each kind.
 */
export const WARNINGS = [
  'left-behind',
  'clock',
  'paused',
  'subfolder',
  'session-lost',
  'session-expires',
  'client-id',
  'old-topic',
  'not-closing',
  'held',
  'not-deleting',
  'not-purged',
  'keep-differs',
  'lost-commits',
  'missing-records',
  'blocks-skipped',
  'over-budget',
  'token-file',
  'qos-0',
  'damaged-log',
  'damaged-table',
  'failed-file',
] as const
export type Warning = (typeof WARNINGS)[number]

/**
 * Time a gateway warning stays active after its cause was last seen.
 * @limit ms. Beyond the limit: It remains only in the log.
 */
export const WARNING_MS = 43_200_000

const isOfDatabase = (error: unknown): boolean =>
  error instanceof EtalonError && error.code.startsWith('gateway/database-')

/** Keeps the current problems and the recent warnings of a gateway. It logs each change, but not each failed retry. */
export class Health {
  /**
   * The current problems, keyed by the component that reported each. `part` is the component at fault: either the
   * reporter or the database.
   */
  readonly #problems = new Map<Part, { readonly part: Part; readonly problem: string }>()
  readonly #warnings = new Map<Warning, { readonly text: string; readonly seenMs: number }>()
  readonly #logger: Logger

  constructor(logger: Logger) {
    this.#logger = logger
  }

  /** The messages of the current problems, indexed by the component at fault. */
  get problems(): ReadonlyMap<Part, string> {
    return new Map([...this.#problems.values()].map(({ part, problem }) => [part, problem]))
  }

  report(origin: Part, error: unknown): void {
    const { code, message = String(error) } = error as NodeJS.ErrnoException
    const problem = typeof code !== 'string' || message.includes(code) ? message : `${code}: ${message}`
    const part = isOfDatabase(error) ? 'database' : origin
    const isKnown = [...this.#problems.values()].some((known) => known.part === part && known.problem === problem)
    if (part === 'signer') this.#logger.error({ part, problem }, 'the gateway signs nothing until it is restarted')
    else if (!isKnown && part === 'store') this.#logger.error({ part, problem }, 'the store is damaged')
    else if (!isKnown) this.#logger.warn({ part, problem }, 'a component failed, and will be retried')
    this.#problems.set(origin, { part, problem })
  }

  clear(origin: Part): void {
    const part = this.#problems.get(origin)?.part
    this.#problems.delete(origin)
    if (part !== undefined && !this.problems.has(part)) this.#logger.info({ part }, 'a component recovered')
  }

  /** The messages of the active warnings, indexed by kind. */
  get warnings(): Readonly<Partial<Record<Warning, string>>> {
    const standing = [...this.#warnings].filter(([, { seenMs }]) => performance.now() - seenMs < WARNING_MS)
    return Object.fromEntries(standing.map(([kind, { text }]) => [kind, text]))
  }

  warn(kind: Warning, text: string): void {
    if (this.warnings[kind] !== text) this.#logger.warn({ warning: kind }, text)
    this.#warnings.set(kind, { text, seenMs: performance.now() })
  }

  /** Withdraws a warning whose cause has gone. */
  withdraw(kind: Warning): void {
    const wasStanding = this.#warnings.delete(kind)
    if (wasStanding) this.#logger.info({ warning: kind }, 'a warning was resolved')
  }
}
