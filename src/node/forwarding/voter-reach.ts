import { MIB } from '../../base/units.ts'
import type { FailedAttempt } from '../../client/transport/attempts.ts'
import { dialError } from '../../client/transport/dial-errors.ts'
import { fetchText } from '../../client/transport/environment.ts'
import { readJson } from '../../client/transport/requests.ts'
import type { Clock, Logger } from '../../protocol/ports.ts'
import type { ForwardingTarget } from '../../replica/index.ts'
import { fetchFromVoter } from './voter-fetch.ts'

/**
 * Interval at which an observer checks that it can reach the voters in `observer.forwardTo`. An idle observer may take
 * about this long to notice that a voter is unreachable.
 * @limit ms. Beyond the limit: It checks again.
 */
export const VOTER_CHECK_MS = 10_000
/** The check interval while a voter is unreachable, in ms. */
const RECHECK_MS = 2_000
const CHECK_TIMEOUT_MS = 5_000
/**
 * Maximum size of a voter's response to an observer's periodic check.
 * @bound bytes. Beyond the limit: The voter counts as unreachable.
 */
const CHECK_BYTES_MAX = MIB

/** Checks that a URL leads to a voter that accepts submissions, without submitting a transaction. Never rejects. */
export async function checkVoter(url: string, network: string, signal?: AbortSignal): Promise<ForwardingTarget> {
  const ask = async (path: string, method: string): Promise<Record<string, unknown>> => {
    const { status, text } = await fetchText(
      { fetch: (target, init) => fetchFromVoter(target, init, CHECK_BYTES_MAX) },
      `${url.replace(/\/+$/, '')}${path}`,
      { method, signal: signal ?? null },
      CHECK_TIMEOUT_MS,
    )
    try {
      return { ...readJson(text), status }
    } catch {
      return { status }
    }
  }
  try {
    // Send an empty submission as a test. A replica rejects it with a known error code, which a read-only proxy would
    // not return.
    const [own, posted] = await Promise.all([ask('/v1/status', 'GET'), ask('/v1/transactions', 'POST')])
    if (own.observer !== undefined) return { url, problem: `${url} is an observer, not a voter` }
    if (own.network !== undefined && own.network !== network) return { url, problem: `${url} runs another network` }
    const isReplica = posted.code === 'api/invalid-request' || posted.code === 'api/too-many-requests'
    return isReplica ? { url } : { url, problem: `${url} answers submissions with HTTP status ${posted.status}` }
  } catch (error) {
    return { url, problem: dialError(url, error).message }
  }
}

/** Returns why no transaction can be forwarded, if every target has a problem. */
export const forwardingProblem = (targets: readonly ForwardingTarget[]): string | undefined =>
  targets.length > 0 && targets.every(({ problem }) => problem !== undefined)
    ? targets.map(({ problem }) => problem).join('; ')
    : undefined

/** The errors of an address that does not lead to a voter. */
const NO_VOTER: readonly string[] = ['client/unreachable', 'client/unexpected-answer', 'replica/following']

/** Tracks which voters an observer can reach, based on periodic checks and on the transactions that it forwards. */
export class VoterReach {
  readonly #logger: Logger
  #targets: readonly ForwardingTarget[] = []

  constructor(logger: Logger) {
    this.#logger = logger
  }

  get targets(): readonly ForwardingTarget[] {
    return this.#targets
  }

  /** Replaces the addresses. A new one counts as reachable until it fails. */
  use(urls: readonly string[]): void {
    this.#update(urls.map((url) => this.#targets.find((known) => known.url === url) ?? { url }))
  }

  /**
   * Updates a voter's reachability from its response to a transaction. A refusal also shows that it is reachable,
   * unless it comes from a replica that is not voting.
   */
  noteAttempt(url: string, attempt: FailedAttempt | undefined): void {
    const hasFailed = attempt !== undefined && NO_VOTER.includes(attempt.error.code)
    this.#note(hasFailed ? { url, problem: attempt.error.message } : { url })
  }

  /** Checks all voters periodically, so that an idle observer notices an outage before its clients do. */
  watch(network: string, clock: Clock, isNeeded: () => boolean, signal: AbortSignal): void {
    let cancel = (): void => undefined
    const check = async (): Promise<void> => {
      const urls = isNeeded() ? this.#targets.map(({ url }) => url) : []
      const checked = await Promise.all(urls.map((url) => checkVoter(url, network, signal)))
      if (signal.aborted) return
      for (const target of checked) this.#note(target)
      const isFailing = checked.some(({ problem }) => problem !== undefined)
      cancel = clock.after(isFailing ? RECHECK_MS : VOTER_CHECK_MS, () => void check())
    }
    signal.addEventListener('abort', () => cancel())
    void check()
  }

  #note(target: ForwardingTarget): void {
    const known = this.#targets.find(({ url }) => url === target.url)
    if (known === undefined || known.problem === target.problem) return
    if (known.problem === undefined) this.#logger.warn({ ...target }, 'cannot reach a voter in observer.forwardTo')
    if (target.problem === undefined) this.#logger.info({ ...target }, 'reached a voter in observer.forwardTo again')
    this.#update(this.#targets.map((other) => (other === known ? target : other)))
  }

  #update(targets: readonly ForwardingTarget[]): void {
    const problem = forwardingProblem(targets)
    if (problem !== undefined && forwardingProblem(this.#targets) === undefined)
      this.#logger.warn({ problem }, 'cannot forward transactions: no voter in observer.forwardTo can be reached')
    this.#targets = targets
  }
}
