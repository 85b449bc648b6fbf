import { EtalonError } from '../../base/errors.js'
import { isSameJson } from '../../protocol/codec/same-json.js'
import type { Height } from '../../protocol/types/index.js'
import {
  confirmedRefusal,
  type FailedAttempt,
  lackedToken,
  lackedTokenNote,
  type Round,
} from '../transport/attempts.js'
import { gather } from '../transport/gather.js'
import { type Answer, type Question, type Requests, readJson } from '../transport/requests.js'
import { atLeast, unproven } from './state-answer.js'

/** A query result that f + 1 replicas agree on, so at least one correct replica returned it. */
export interface ConfirmedQuery<Value = unknown> {
  readonly value: Value
  /** The result reflects the state at this height or later. */
  readonly height: Height
  /** URLs of the replicas that returned it. */
  readonly urls: readonly string[]
}

export interface QueryAnswer {
  readonly height: Height
  readonly value: unknown
}

type Word = Answer<QueryAnswer> & { readonly url: string }

/** Parses the answer to POST /v1/query. It has no proof. */
export function readQueryAnswer(text: string): QueryAnswer {
  const { height, value, observer } = readJson(text)
  if (observer) throw new EtalonError('client/no-quorum', 'observers do not count')
  if (!Number.isSafeInteger(height)) throw unproven('the answer names no height')
  return { height: height as Height, value }
}

/**
 * Returns a result that f + 1 replicas agree on. Retries while too many replicas are busy.
 * @throws EtalonError `client/no-quorum`, or the refusal that f + 1 replicas gave
 */
export async function confirmQuery(
  requests: Requests,
  path: string,
  question: Question,
  minHeight: Height,
): Promise<ConfirmedQuery> {
  await requests.views.refresh()
  const round = await requests.whileBusy(() => confirmOnce(requests, path, question, minHeight))
  if ('value' in round) return round.value
  throw confirmedRefusal(round.attempts, requests.witnesses) ?? noAgreement(requests, round.attempts)
}

/**
 * Like `confirmQuery`, but at a height that a quorum has certified. It asks all replicas in parallel, and never raises
 * the height on one replica's claim. Refusals must match exactly, because they say as much about the state as results
 * do. The view needs no refresh here, because reading the certified height has just done that.
 */
export async function confirmFresh(
  requests: Requests,
  path: string,
  question: Question,
  least: Height,
): Promise<ConfirmedQuery> {
  const read = (text: string): QueryAnswer => atLeast(least, readQueryAnswer(text))
  const ask = async (url: string, signal: AbortSignal): Promise<Word> => {
    const answer = await requests.askOne(url, `${path}?minHeight=${least}`, { ...question, signal }, read)
    return { url, ...answer }
  }
  const once = async (): Promise<Round<ConfirmedQuery>> => {
    const { urls, witnesses } = requests
    // 2f + 1 responses include f + 1 correct ones, which only differ while the state is changing. Stop waiting at that
    // point, so that a silent replica cannot delay the retry.
    const enough = 2 * witnesses - 1
    const isDecided = (words: readonly Word[]) => agreement(words, witnesses) ?? equalRefusal(words, witnesses)
    const suffice = (words: readonly Word[]) =>
      isDecided(words) !== undefined || words.filter(isOfState).length >= enough
    const words = await gather(urls, ask, suffice, requests.clock, question.signal)
    const decision = isDecided(words)
    if (decision instanceof EtalonError) throw decision
    if (decision !== undefined) return { value: decision }
    const attempts = words.flatMap((word) => ('value' in word ? [] : word))
    const overtaken = attempts.filter(({ error }) => error.code === 'read/overtaken')
    return { attempts, mayPass: words.filter(isOfState).length + overtaken.length >= witnesses }
  }
  const round = await requests.whileBusy(once)
  if ('value' in round) return round.value
  throw noAgreement(requests, round.attempts)
}

/** Returns whether a response is a voter's result or refusal from actually running the query. */
const isOfState = (word: Word): boolean => 'value' in word || !(word.elsewhere || word.observer)

function equalRefusal(words: readonly Word[], needed: number): EtalonError | undefined {
  const errors = words.filter(isOfState).flatMap((word) => ('value' in word ? [] : word.error))
  const textOf = ({ code, message, remedy }: EtalonError): string => JSON.stringify([code, message, remedy])
  return errors.find((error) => errors.filter((other) => textOf(other) === textOf(error)).length >= needed)
}

function noAgreement({ witnesses, urls }: Requests, attempts: readonly FailedAttempt[]): EtalonError {
  const hasObserver = attempts.some(({ error, observer }) => observer || error.code === 'client/no-quorum')
  const text = `fewer than ${witnesses} of ${urls.length} addresses gave the same answer${hasObserver ? '; observers do not count' : ''}`
  const closed = attempts.find(lackedToken)?.error
  if (closed === undefined) return new EtalonError('client/no-quorum', text, { cause: attempts[0]?.error })
  const remedy = "Sign with a member's key (--key), which every replica accepts."
  return new EtalonError('client/no-quorum', text + lackedTokenNote(attempts), { cause: closed, remedy })
}

/**
 * Asks the preferred replica first. Then asks all others to answer at that replica's height or above, so that the
 * result is as fresh as that of a plain query. If fewer than f + 1 agree, for example because the first replica lied or
 * the state has changed, it starts over with the next replica.
 */
async function confirmOnce(
  requests: Requests,
  path: string,
  question: Question,
  minHeight: Height,
): Promise<Round<ConfirmedQuery>> {
  const { witnesses } = requests
  const urls = await requests.ordered()
  const ask = async (url: string, least: Height, signal: AbortSignal | null): Promise<Word> => ({
    url,
    ...(await requests.askOne(url, `${path}?minHeight=${least}`, { ...question, signal }, readQueryAnswer)),
  })
  const failed: FailedAttempt[] = []
  for (const lead of urls.length < witnesses ? [] : urls) {
    const first = await ask(lead, minHeight, question.signal ?? null)
    if (!('value' in first)) {
      failed.push(first)
      if (confirmedRefusal(failed, witnesses) !== undefined) break
      continue
    }
    const least = Math.max(minHeight, first.value.height)
    const others = await gather(
      urls.filter((url) => url !== lead),
      (url, signal) => ask(url, least, signal),
      (words) => agreement([first, ...words], witnesses) !== undefined,
      undefined,
      question.signal,
    )
    const agreed = agreement([first, ...others], witnesses)
    if (agreed === undefined) continue
    requests.prefer(lead, failed)
    requests.reportStale([first, ...others].filter(({ url }) => agreed.urls.includes(url)))
    return { value: agreed }
  }
  return { attempts: failed }
}

function agreement(words: readonly Word[], needed: number): ConfirmedQuery | undefined {
  const answers = words.flatMap((word) => ('value' in word ? { url: word.url, ...word.value } : []))
  for (const { value } of answers) {
    const same = answers.filter((other) => isSameJson(value, other.value))
    if (same.length >= needed)
      return { value, height: Math.min(...same.map(({ height }) => height)), urls: same.map(({ url }) => url) }
  }
  return undefined
}
