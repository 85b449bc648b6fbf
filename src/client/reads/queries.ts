import { EtalonError } from '../../base/errors.ts'
import { allowingStale } from '../../protocol/codec/stale-header.ts'
import type { Height } from '../../protocol/types/index.ts'
import { queryWith } from '../transport/ask.ts'
import {
  causesNote,
  type FailedAttempt,
  lackedToken,
  lackedTokenNote,
  plausiblyLong,
  staleAttempt,
} from '../transport/attempts.ts'
import { type Question, type Requests, readJson } from '../transport/requests.ts'
import {
  type Agreement,
  type AgreementRule,
  earlyAgreement,
  isAnswer,
  isCurrent,
  isResult,
  lateAgreement,
  needsNoWitness,
  type Reply,
  type Trust,
} from './agreement.ts'
import { askAtOnce } from './query-round.ts'
import { behindError, type ReadTerms } from './reads.ts'
import { atLeast, unproven } from './state-answer.ts'

/** A query result that f + 1 replicas agree on, so at least one correct replica returned it. */
export interface ConfirmedQuery<Value = unknown> {
  readonly value: Value
  /** The result reflects the state at this height or later. */
  readonly height: Height
  /** URLs of the replicas that returned it. */
  readonly urls: readonly string[]
}

/** A query result, and whether f + 1 voters gave it. */
export interface QueryOutcome extends ConfirmedQuery {
  readonly isConfirmed: boolean
}

export interface QueryCall {
  readonly contract: string
  readonly query: string
  readonly args: unknown
}

interface Entry {
  readonly key: string
  readonly value: unknown
}

/** A request whose answer has no proof. */
interface UnprovenRead {
  readonly trust: Trust
  readonly init: RequestInit
  pathAt(least: Height): string
  valueIn(document: Readonly<Record<string, unknown>>): unknown
  /** Decides anew whether a replica's failure counts as a refusal. */
  judge?(attempt: FailedAttempt): FailedAttempt
}

/** A round that ended without agreement. */
interface Undecided {
  readonly replies: readonly Reply[]
  readonly attempts: readonly FailedAttempt[]
  readonly mayPass: boolean
}

/** How long a usual query relies on the last check for a newer view, in ms. Replicas may lag by more than that. */
const VIEW_VALID_MS = 1_000
/**
 * Number of earlier rounds whose results still count. While the state changes, two replicas often pass the same height
 * at different moments.
 */
const ROUNDS_KEPT = 3

/** Reads whose answers have no proof, so that they rest on the replicas' agreement. */
export class Queries {
  readonly #requests: Requests
  readonly #onUnconfirmed: ((warning: EtalonError) => void) | undefined
  #viewCheck: { readonly done: Promise<void>; readonly atMs: number } | undefined

  constructor(requests: Requests, onUnconfirmed?: (warning: EtalonError) => void) {
    this.#requests = requests
    this.#onUnconfirmed = onUnconfirmed
  }

  /** @throws EtalonError `client/no-quorum`, `read/behind`, or the refusal that the replicas agree on */
  query({ contract, query, args }: QueryCall, trust: Trust, terms: ReadTerms): Promise<QueryOutcome> {
    const pathAt = (least: Height): string => this.#path(`/v1/query/${contract}/${query}?minHeight=${least}`, terms)
    return this.read({ trust, init: queryWith(args), pathAt, valueIn: ({ value }) => value }, terms)
  }

  /** Returns a page of the state. @throws EtalonError like `query` */
  async entries(prefix: string, after: string | undefined, trust: Trust, terms: ReadTerms): Promise<readonly Entry[]> {
    const page = new URLSearchParams({ prefix, ...(after === undefined ? {} : { after }) })
    const pathAt = (least: Height): string => this.#path(`/v1/entries?${page}&minHeight=${least}`, terms)
    const valueIn: UnprovenRead['valueIn'] = ({ entries }) =>
      (entries as readonly Entry[]).map(({ key, value }) => ({ key: `${key}`, value }))
    return (await this.read({ trust, init: {}, pathAt, valueIn }, terms)).value as readonly Entry[]
  }

  /** Asks for old state only if it can be of use. A stale replica may confirm the answer of a current one. */
  #path(path: string, { rejectStale }: ReadTerms): string {
    return rejectStale && this.#requests.urls.length === 1 ? path : allowingStale(path)
  }

  /** Returns the answer that enough replicas agree on. @throws EtalonError like `query` */
  async read(read: UnprovenRead, terms: ReadTerms): Promise<QueryOutcome> {
    const rounds: (readonly Reply[])[] = []
    const round = await this.#requests.whileBusy(async () => {
      const outcome = await this.#round(read, terms, rounds.flat())
      if ('value' in outcome) return outcome
      rounds.unshift(outcome.replies.filter(isResult))
      rounds.splice(ROUNDS_KEPT)
      return outcome
    }, terms)
    if ('attempts' in round) throw this.#failure(round, this.#rule(read, terms))
    // One replica's refusal counts as confirmed only while f is 0, and the view may not have been checked for it.
    if (!isResult(round.value[0]) && this.#requests.witnesses === 1) await this.#requests.views.refresh()
    return this.#accept(round.value, this.#rule(read, terms))
  }

  #rule({ trust }: UnprovenRead, { rejectStale }: ReadTerms): AgreementRule {
    const { urls, witnesses, token } = this.#requests
    const believed = trust === 'first' ? urls : trust === 'usual' ? (token?.urls ?? []) : []
    return { trust, urls, believed, witnesses, rejectStale }
  }

  async #round(
    read: UnprovenRead,
    terms: ReadTerms,
    earlier: readonly Reply[],
  ): Promise<{ readonly value: Agreement } | Undecided> {
    const requests = this.#requests
    const { least, signal } = terms
    const urls = await requests.ordered()
    const rule = (): AgreementRule => ({ ...this.#rule(read, terms), urls })
    let replies: readonly Reply[] = []
    const agreement = (more: readonly Reply[] = []): Agreement | undefined =>
      earlyAgreement([...replies, ...more, ...earlier], rule())

    // A believed replica makes the others unnecessary. One that has just failed is asked together with them.
    for (const url of new Set([...urls, ...rule().believed])) {
      if (!rule().believed.includes(url) || (requests.isAvoided(url) && urls.includes(url))) continue
      if (agreement() === undefined) replies = [...replies, await this.#ask(read, url, least, { signal })]
    }
    const askAll = async (asked: readonly string[], sizing: Question = {}): Promise<void> => {
      if (asked.length === 0 || agreement() !== undefined) return
      replies = replies.filter(({ url }) => !asked.includes(url))
      const more = await askAtOnce(requests, {
        ...{ urls: asked, trust: read.trust, least, signal, viewKnown: this.#checkView(read.trust) },
        ask: (url, height, question) => this.#ask(read, url, height, { ...question, ...sizing }),
        isEnough: (some) => agreement(some) !== undefined || this.#needsNoMore([...replies, ...some], rule()),
      })
      replies = [...replies, ...more]
    }
    await askAll(urls.filter((url) => !replies.some((reply) => reply.url === url)))
    const long = plausiblyLong(replies.flatMap((reply) => (isResult(reply) ? [] : reply)))
    if (long.length > replies.filter(isResult).length) await askAll(long, { mayBeLong: true })

    const agreed = agreement() ?? lateAgreement(replies, rule())
    const attempts = replies.flatMap((reply) => failureOf(reply, terms) ?? [])
    if (agreed === undefined) return { replies, attempts, mayPass: mayAgreeLater(replies, rule()) }
    requests.prefer(
      (agreed.find(({ url }) => !requests.isAvoided(url)) ?? agreed[0]).url,
      attempts.filter(({ elsewhere }) => elsewhere),
    )
    return { value: agreed }
  }

  /** Returns whether a round can end without agreement, so that a silent replica does not delay what follows. */
  #needsNoMore(replies: readonly Reply[], rule: AgreementRule): boolean {
    // 2f + 1 answers include f + 1 correct ones, which differ only while the state is changing.
    if (!needsNoWitness(rule))
      return replies.filter((it) => isCurrent(it) && !it.observer).length >= 2 * rule.witnesses - 1
    const isAwaited = (url: string): boolean => !this.#requests.isAvoided(url) && !replies.some((it) => it.url === url)
    return replies.some(isCurrent) && !rule.urls.some(isAwaited)
  }

  /** Asks for newer views beside the query, because the answers are counted against the current one. */
  #checkView(trust: Trust): Promise<void> | undefined {
    const { clock, urls, views } = this.#requests
    // Reading the certified height has just done it.
    if (trust === 'fresh' || trust === 'first') return undefined
    if (trust === 'confirmed') return views.refresh()
    if (urls.length === 1 && this.#onUnconfirmed === undefined) return undefined
    const atMs = clock.monotonicMs()
    if (this.#viewCheck === undefined || atMs - this.#viewCheck.atMs >= VIEW_VALID_MS)
      this.#viewCheck = { done: views.refresh(), atMs }
    return this.#viewCheck.done
  }

  async #ask(read: UnprovenRead, url: string, least: Height, question: Question): Promise<Reply> {
    const answer = await this.#requests.askOne(url, read.pathAt(least), { ...read.init, ...question }, (text) => {
      const document = readJson(text)
      if (!Number.isSafeInteger(document.height)) throw unproven('the answer names no height')
      const height = document.height as Height
      return atLeast(least, { height, value: read.valueIn(document), observer: Boolean(document.observer) })
    })
    const reply = 'value' in answer ? { ...answer, ...answer.value, url } : (read.judge?.(answer) ?? answer)
    return read.trust === 'fresh' ? { ...reply, stale: undefined } : reply
  }

  /** Returns the result of an agreement, or throws its refusal. */
  #accept(agreement: Agreement, { trust, believed, witnesses }: AgreementRule): QueryOutcome {
    const [first] = agreement
    const urls = agreement.map(({ url }) => url)
    const isConfirmed = !believed.includes(first.url) && agreement.filter((it) => !it.observer).length >= witnesses
    this.#requests.reportStale(agreement)
    if (!isConfirmed && trust === 'usual' && !believed.includes(first.url))
      this.#onUnconfirmed?.(unconfirmed(agreement, witnesses))
    if (!isResult(first)) throw isConfirmed ? first.error : this.#requests.errorOf([first])
    const height = Math.min(...agreement.filter(isResult).map((it) => it.height))
    return { value: first.value, height, urls, isConfirmed }
  }

  #failure({ replies, attempts }: Undecided, rule: AgreementRule): EtalonError {
    const behind = replies.some(isCurrent) || !rule.rejectStale ? undefined : behindError(attempts)
    if (behind !== undefined) return behind
    const needsVoters = rule.trust === 'confirmed' || rule.trust === 'fresh'
    return needsVoters || replies.some(isAnswer) ? noAgreement(replies, rule) : this.#requests.errorOf(attempts)
  }
}

/** Returns a reply as a failed attempt, or `undefined` if it is a usable result. */
function failureOf(reply: Reply, { rejectStale }: ReadTerms): FailedAttempt | undefined {
  const { url, stale, staleCode } = reply
  if (stale !== undefined && rejectStale && isAnswer(reply)) return staleAttempt(url, stale, staleCode)
  return isResult(reply) ? undefined : reply
}

/** Returns whether enough replicas have run the query, and may differ only because the state is changing. */
function mayAgreeLater(replies: readonly Reply[], rule: AgreementRule): boolean {
  const answers = replies.filter((it) => isCurrent(it) && (rule.trust === 'usual' || !it.observer))
  const overtaken = replies.filter((it) => !isResult(it) && it.error.code === 'read/overtaken')
  if (answers.length + overtaken.length < (needsNoWitness(rule) ? 1 : rule.witnesses)) return false
  const heights = new Set(answers.map((it) => (isResult(it) ? it.height : undefined)))
  return rule.trust === 'fresh' || overtaken.length > 0 || heights.size > 1 || heights.has(undefined)
}

function unconfirmed(agreement: Agreement, witnesses: number): EtalonError {
  const who = agreement.length === 1 ? 'one replica' : `${agreement.length} replicas`
  const needed = witnesses === 1 ? "a voter's address" : `the addresses of ${witnesses} voters`
  const message = `as reported by ${who}, without proof; confirming it takes ${needed}`
  return new EtalonError('client/no-quorum', message)
}

function noAgreement(replies: readonly Reply[], rule: AgreementRule): EtalonError {
  const { trust, urls, witnesses } = rule
  const attempts = replies.flatMap((reply) => (isResult(reply) ? [] : reply))
  const note = replies.some(({ observer }) => observer) ? '; observers do not count' : ''
  const text = needsNoWitness(rule)
    ? `${urls.filter((url) => replies.some((it) => it.url === url && isAnswer(it))).join(' and ')} contradict each other`
    : `fewer than ${witnesses} of ${urls.length} addresses gave the same answer${note}`
  const closed = attempts.find(({ error }) => error.code === 'api/unauthorized')
  if (closed !== undefined) {
    const why = attempts.some(lackedToken) ? lackedTokenNote(attempts) : `; only members may read at ${closed.url}`
    const remedy = "Sign with a member's key (--key), which every replica accepts."
    return new EtalonError('client/no-quorum', text + why, { cause: closed.error, remedy })
  }
  const remedy =
    'Pass the addresses of all voters, and see `etalon status`. To trust one replica, give only its address.'
  const message = text + causesNote(attempts) + outageNote(attempts, rule)
  return new EtalonError('client/no-quorum', message, {
    cause: attempts[0]?.error,
    ...(trust === 'usual' && { remedy }),
  })
}

/** Explains why one outage stops a client with exactly f + 1 addresses, although a client with fewer goes on. */
function outageNote(attempts: readonly FailedAttempt[], rule: AgreementRule): string {
  const { trust, urls, witnesses } = rule
  const down = attempts.filter(({ elsewhere }) => elsewhere).map(({ url }) => url)
  if (trust !== 'usual' || needsNoWitness(rule) || urls.length !== witnesses || down.length === 0) return ''
  return `; with exactly f + 1 = ${witnesses} addresses, all must answer, and ${down.join(' and ')} did not`
}
