import type { Logger } from '../ports.js'

/** The parts of a gateway that can fail for a while. */
export const PARTS = ['network', 'folder', 'mqtt'] as const
export type Part = (typeof PARTS)[number]

/** What does not work at the moment. Logs when a part fails and when it recovers, but not each attempt between. */
export class Trouble {
  readonly problems = new Map<Part, string>()
  readonly #logger: Logger

  constructor(logger: Logger) {
    this.#logger = logger
  }

  report(part: Part, error: unknown): void {
    const { code, message = String(error) } = error as NodeJS.ErrnoException
    const problem = code === undefined || message.includes(code) ? message : `${code}: ${message}`
    if (!this.problems.has(part)) this.#logger.warn({ part, problem }, 'a part failed, and is tried again')
    this.problems.set(part, problem)
  }

  clear(part: Part): void {
    if (this.problems.delete(part)) this.#logger.info({ part }, 'a part recovered')
  }
}
