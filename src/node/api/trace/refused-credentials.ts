import type { Logger } from '../../../protocol/ports.ts'
import { type Client, SummaryLog } from './summary-log.ts'

/** Counts refused credentials by their error code, and logs a summary for each client. */
export class RefusedCredentials {
  /** Every code starts at 0, because Prometheus cannot see the increase that creates a series. */
  readonly #counts: Map<string, number>
  #missing = 0
  readonly #sentLog: SummaryLog
  readonly #missingLog: SummaryLog

  /** @param codes the error codes that refuse a credential */
  constructor(codes: readonly string[], logger: Logger) {
    this.#counts = new Map(codes.map((code) => [code, 0]))
    this.#sentLog = new SummaryLog(({ kinds, ...fields }, isTotal) =>
      logger.warn(
        { ...fields, codes: kinds },
        isTotal ? 'refused credentials in the last minute' : 'refused a credential',
      ),
    )
    // These are routine, because the SDK signs a read only after a replica has refused it without a signature.
    this.#missingLog = new SummaryLog(({ address, count }, isTotal) =>
      logger.info(
        { address, count },
        isTotal ? 'refused requests without a credential in the last minute' : 'refused a request without a credential',
      ),
    )
  }

  get byCode(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#counts)
  }

  /** How many of the refused requests had no credential. */
  get missing(): number {
    return this.#missing
  }

  covers(code: string): boolean {
    return this.#counts.has(code)
  }

  /** Records a refusal whose code this object `covers`. */
  add(code: string, client: Client, isMissing: boolean): void {
    this.#counts.set(code, (this.#counts.get(code) ?? 0) + 1)
    if (isMissing) this.#missing += 1
    const log = isMissing ? this.#missingLog : this.#sentLog
    log.add(client, code)
  }

  flush(): void {
    this.#sentLog.flush()
    this.#missingLog.flush()
  }
}
