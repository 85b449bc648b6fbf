import { toBase64, toHex } from '../../base/bytes.ts'
import { EtalonError } from '../../base/errors.ts'
import {
  decodeQueryAnswers,
  QUERY_WINDOW_MS_MAX,
  QUERY_WINDOWS_AWAITED,
  type QueryAnswer,
} from '../../protocol/codec/query-answers.ts'
import type { WaitOptions } from '../calls/call-options.ts'
import { type Abandonment, cancellable, cancelled } from '../calls/time-limit.ts'
import type { ClientSigner } from '../keys.ts'
import type { ClientParts } from '../parts.ts'
import { unproven } from '../reads/state-answer.ts'
import { backoffMs, waitToRetry } from '../transport/busy-retry.ts'
import { LINGER_MS } from '../transport/gather.ts'
import { type Question, readJson } from '../transport/requests.ts'
import { type ReplyKeys, replyKeys } from './decrypt-reply.ts'
import { type Failures, mayPass, mayReplyLater, withFailures } from './replica-failures.ts'

/** The window of the second round, in ms. Each later one is four times as long. */
const FIRST_WINDOW_MS = 20
/** How long the first round waits for further voters once f + 1 have responded, in ms. Each round adds as much. */
const STRAGGLER_MS = 1_000

export interface LogQuery {
  readonly log: string
  readonly bytes: Uint8Array
  readonly signer: ClientSigner
}

/** One request, which goes to all addresses. */
interface Round {
  readonly number: number
  readonly windowMs: number
  readonly keys: ReplyKeys
  readonly path: string
  readonly question: Question
  /** The number of addresses that have not responded. */
  open: number
  /** The number of voters that have answered. */
  answered: number
  /** The number of replicas that may answer if they are asked again. */
  busy: number
}

/**
 * Returns the answer that the services of f + 1 voters give.
 * @throws EtalonError `client/no-quorum`, `client/cancelled`, `reply/query-failed`, `reply/unusable`, or the refusal
 * that f + 1 replicas agree on
 */
export async function queryLog(parts: ClientParts, query: LogQuery, options: WaitOptions): Promise<Uint8Array> {
  const read = new ServiceRead(parts, query)
  const { clock, timeoutMs } = parts.requests
  const endMs = clock.monotonicMs() + (options.timeoutMs ?? timeoutMs)
  const abandoned = (why: Abandonment): EtalonError =>
    why.isTimeout ? read.noAgreement(`, and ${why.text}`) : cancelled('query', why)
  const { kind, bytes } = await cancellable(options, (signal) => read.agreed(endMs, signal), abandoned)
  if (kind === 'bytes') return bytes
  if (kind === 'failed') throw new EtalonError('reply/query-failed', `the services of ${query.log} failed to answer`)
  throw new EtalonError('reply/unusable', `the services of ${query.log} gave an answer that is not bytes, or too large`)
}

/**
 * One read of a service. A correct voter answers only from a state that is at least as new as the read. Any answer of
 * f + 1 voters is therefore linearizable, whichever blocks and rounds it came from.
 */
class ServiceRead {
  readonly #parts: ClientParts
  readonly #query: LogQuery
  /** The voters that have given each answer. */
  readonly #tally = new Map<string, { readonly answer: QueryAnswer; readonly urls: Set<string> }>()
  readonly #failures: Failures = new Map()
  readonly #observers = new Set<string>()
  readonly #open = new Set<AbortController>()
  #rounds = 0
  #isOver = false
  /** Called whenever a request has ended. */
  #onChange = (): unknown => undefined

  constructor(parts: ClientParts, query: LogQuery) {
    this.#parts = parts
    this.#query = query
  }

  async agreed(endMs: number, signal: AbortSignal): Promise<QueryAnswer> {
    const abortAll = (): void => {
      for (const request of this.#open) request.abort()
    }
    signal.addEventListener('abort', abortAll)
    try {
      return await this.#decide(endMs, signal)
    } finally {
      this.#isOver = true
      // Aborting closes the connection, so a replica that is only a little slower gets time to respond.
      const cancel = this.#parts.requests.clock.after(LINGER_MS, abortAll)
      this.#onChange = () => this.#open.size === 0 && cancel()
      this.#onChange()
    }
  }

  noAgreement(more = ''): EtalonError {
    const { urls, witnesses } = this.#parts.requests
    const reason = `no ${witnesses} voters among ${urls.length} addresses gave the same answer${more}`
    const note = this.#observers.size > 0 ? '; observers do not count' : ''
    const remedy =
      "Pass the addresses of all voters, and see `etalon status`. The service's `query` must depend only on its state, the request and the caller."
    return new EtalonError('client/no-quorum', withFailures(reason + note, this.#failures), { remedy })
  }

  async #decide(endMs: number, signal: AbortSignal): Promise<QueryAnswer> {
    const { requests } = this.#parts
    const { clock } = requests
    const viewKnown = requests.views.refresh()
    for (let windowMs = 0, retries = 0; ;) {
      const round = await this.#start(windowMs, signal)
      await viewKnown
      await this.#await(round, signal)
      const agreed = this.#agreement()
      if (agreed !== undefined) return agreed
      if (round.answered >= requests.witnesses) {
        if (clock.monotonicMs() >= endMs) throw this.noAgreement()
        windowMs = Math.min(Math.max(FIRST_WINDOW_MS, 4 * windowMs), QUERY_WINDOW_MS_MAX)
      } else if (!mayPass(this.#failures)) throw this.#refusal() ?? this.noAgreement()
      else if (!(await waitToRetry(backoffMs(retries++), { clock, endMs, signal }))) throw this.noAgreement()
    }
  }

  /** Asks all addresses. Their answers count even if they arrive during a later round. */
  async #start(windowMs: number, signal: AbortSignal): Promise<Round> {
    const keys = replyKeys(this.#parts.suite)
    const request = await this.#request(keys, windowMs)
    const urls = await this.#parts.requests.ordered()
    signal.throwIfAborted()
    const round = { ...request, keys, windowMs, number: ++this.#rounds, open: urls.length, answered: 0, busy: 0 }
    for (const url of urls) void this.#ask(url, round)
    return round
  }

  async #ask(url: string, round: Round): Promise<void> {
    const request = new AbortController()
    this.#open.add(request)
    const question = { ...round.question, signal: request.signal }
    const result = await this.#parts.requests.askOne(url, round.path, question, (text) => {
      const document = readJson(text)
      if (document.observer) this.#observers.add(url)
      else if (!this.#isOver) {
        this.#count(url, round.keys.decrypt(document))
        round.answered += 1
      }
    })
    round.open -= 1
    if (round.number === this.#rounds) {
      if ('value' in result) this.#failures.delete(url)
      else this.#failures.set(url, result.error)
    }
    if ('error' in result && mayReplyLater(result.error)) round.busy += 1
    this.#open.delete(request)
    this.#onChange()
  }

  /** Waits until f + 1 voters agree, or the round is no longer worth waiting for. */
  async #await(round: Round, signal: AbortSignal): Promise<void> {
    const { clock, witnesses } = this.#parts.requests
    let isLate = false
    let cancel: (() => void) | undefined
    const giveUp = (): void => {
      isLate = true
      this.#onChange()
    }
    // 2f + 1 voters include f + 1 correct ones, which differ only while the state is changing.
    while (!isLate && round.open > 0 && round.answered < 2 * witnesses - 1 && this.#agreement() === undefined) {
      // A silent replica must not keep the others from being asked again.
      if (round.answered + round.busy >= witnesses)
        cancel ??= clock.after(round.number * STRAGGLER_MS + QUERY_WINDOWS_AWAITED * round.windowMs, giveUp)
      await new Promise<void>((resolve) => {
        this.#onChange = resolve
      })
    }
    cancel?.()
    signal.throwIfAborted()
  }

  async #request(keys: ReplyKeys, windowMs: number): Promise<Pick<Round, 'path' | 'question'>> {
    const { requests, suite } = this.#parts
    const { log, bytes, signer } = this.#query
    const parameters = `digest=${toHex(suite.sha256(bytes))}&recipient=${toHex(keys.publicKey)}&windowMs=${windowMs}`
    const path = `/v1/logs/${encodeURIComponent(log)}/query?${parameters}`
    const authorization = await requests.readSigner.header(signer, path, await requests.networkClock.nowMs())
    const headers = { authorization, 'content-type': 'application/octet-stream' }
    const timeoutMs = requests.timeoutMs + QUERY_WINDOWS_AWAITED * windowMs
    const body = bytes as Uint8Array<ArrayBuffer>
    return { path, question: { as: 'nobody', method: 'POST', headers, body, timeoutMs, mayBeLong: false } }
  }

  /** @throws if the plaintext is malformed */
  #count(url: string, plaintext: Uint8Array): void {
    const answers = decodeQueryAnswers(plaintext)
    if (answers === undefined) throw unproven('the response has no answers')
    for (const answer of answers) {
      const key = `${answer.kind} ${toBase64(this.#parts.suite.sha256(answer.bytes))}`
      const entry = this.#tally.get(key) ?? { answer, urls: new Set() }
      this.#tally.set(key, entry)
      entry.urls.add(url)
    }
  }

  #agreement(): QueryAnswer | undefined {
    return this.#tally.values().find(({ urls }) => urls.size >= this.#parts.requests.witnesses)?.answer
  }

  /** Returns the error that f + 1 addresses share. Voters need not run the service, so other refusals say more. */
  #refusal(): EtalonError | undefined {
    const byCode = Map.groupBy(this.#failures.values(), ({ code }) => code)
    const shared = [...byCode.values()].flatMap((errors) => errors[this.#parts.requests.witnesses - 1] ?? [])
    return shared.find(({ code }) => code !== 'reply/no-service') ?? shared[0]
  }
}
