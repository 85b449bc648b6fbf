import type { Logger } from '../ports.js'

/** The parts of a gateway that can fail for a while. */
export const PARTS = ['network', 'folder', 'mqtt', 'archive'] as const
export type Part = (typeof PARTS)[number]

/** What an operator should know although the gateway works. docs/how-to/run-a-gateway.md explains each kind. */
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
  'personal-data',
  'held',
] as const
export type Warning = (typeof WARNINGS)[number]

/**
 * Time for which a warning of a gateway stands after its cause was last seen.
 * @limit ms: It remains only in the log.
 */
const WARNING_MS = 43_200_000

/** What does not work at the moment, and what went wrong lately. Logs each change, but not each attempt between. */
export class Trouble {
  readonly problems = new Map<Part, string>()
  readonly #warnings = new Map<Warning, { readonly text: string; readonly seenMs: number }>()
  readonly #logger: Logger

  constructor(logger: Logger) {
    this.#logger = logger
  }

  report(part: Part, error: unknown): void {
    const { code, message = String(error) } = error as NodeJS.ErrnoException
    const problem = code === undefined || message.includes(code) ? message : `${code}: ${message}`
    if (this.problems.get(part) !== problem) this.#logger.warn({ part, problem }, 'a part failed, and is tried again')
    this.problems.set(part, problem)
  }

  clear(part: Part): void {
    if (this.problems.delete(part)) this.#logger.info({ part }, 'a part recovered')
  }

  /** The texts of the warnings that stand, by kind. */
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
    if (this.#warnings.delete(kind)) this.#logger.info({ warning: kind }, 'the cause of a warning ended')
  }
}
