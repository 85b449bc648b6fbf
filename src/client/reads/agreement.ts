import { isSameJson } from '../../protocol/codec/same-json.ts'
import type { Height } from '../../protocol/types/index.ts'
import type { FailedAttempt } from '../transport/attempts.ts'
import type { StaleMark } from '../transport/stale.ts'

/** Decides which of the replicas' responses to a query is accepted. docs/explanation/reads.md states the rule. */

/** One replica's result of a query. It has no proof. */
export interface QueryResponse extends StaleMark {
  readonly url: string
  readonly height: Height
  readonly value: unknown
  readonly observer: boolean
}

export type Reply = QueryResponse | FailedAttempt

/** Replies that say the same: equal results, or equal refusals. */
export type Agreement = readonly [Reply, ...Reply[]]

/**
 * Whom a query trusts. `usual` takes what the client's addresses allow, and `first` takes one replica's word.
 * `confirmed` and `fresh` require f + 1 voters.
 */
export type Trust = 'first' | 'usual' | 'confirmed' | 'fresh'

export interface AgreementRule {
  readonly trust: Trust
  /** All addresses, in order of preference. */
  readonly urls: readonly string[]
  /** The addresses whose word is enough, such as those of the token's replica. */
  readonly believed: readonly string[]
  /** f + 1. */
  readonly witnesses: number
  readonly rejectStale: boolean
}

export const isResult = (reply: Reply): reply is QueryResponse => 'value' in reply

/** Returns whether a reply is a result or a refusal, and not a failure that another replica might not share. */
export const isAnswer = (reply: Reply): boolean => isResult(reply) || !reply.elsewhere

export const isCurrent = (reply: Reply): boolean => isAnswer(reply) && reply.stale === undefined

/**
 * Returns whether one answer is accepted unless another contradicts it. That holds with fewer than f + 1 addresses, and
 * in a network that tolerates no liar.
 */
export const needsNoWitness = ({ trust, urls, witnesses }: AgreementRule): boolean =>
  trust === 'usual' && (urls.length < witnesses || witnesses === 1)

export function saysSame(one: Reply, other: Reply, trust: Trust): boolean {
  if (isResult(one) || isResult(other)) return isResult(one) && isResult(other) && isSameJson(one.value, other.value)
  const [a, b] = [one.error, other.error]
  // The text of a refusal says as much about the state as a result does, so a fresh read compares it too.
  return a.code === b.code && (trust !== 'fresh' || (a.message === b.message && a.remedy === b.remedy))
}

/**
 * Returns an agreement that no further reply can overturn.
 * @param replies may include results of earlier rounds
 */
export function earlyAgreement(replies: readonly Reply[], rule: AgreementRule): Agreement | undefined {
  const current = replies.filter(isCurrent)
  const believed = current.find(({ url }) => rule.believed.includes(url))
  if (believed !== undefined) return [believed]
  return needsNoWitness(rule) ? undefined : witnessed(current, replies, rule)
}

/** Returns the agreement of a round that has ended without an early one. */
export function lateAgreement(replies: readonly Reply[], rule: AgreementRule): Agreement | undefined {
  const current = replies.filter(isCurrent)
  if (current.length === 0 && rule.rejectStale) return undefined
  const answers = replies.filter(isAnswer)
  const believed = current.length === 0 ? answers.find(({ url }) => rule.believed.includes(url)) : undefined
  if (believed !== undefined) return [believed]
  if (needsNoWitness(rule)) return uncontradicted(current.length > 0 ? current : answers, rule)
  // A stale replica may confirm what the current ones say. It must not outvote one, or a liar could revive an old state.
  const compatible = answers.filter((answer) => current.every((other) => saysSame(answer, other, rule.trust)))
  return witnessed(compatible, replies, rule)
}

/** Returns the answers that f + 1 addresses share. */
function witnessed(answers: readonly Reply[], all: readonly Reply[], rule: AgreementRule): Agreement | undefined {
  const { trust, urls, witnesses } = rule
  // Observers count only if too few voters remain. It still takes f + 1, so a liar gains nothing by posing as one.
  const observers = new Set(all.filter(({ observer }) => observer).map(({ url }) => url))
  const countsObservers = trust === 'usual' && urls.length - observers.size < witnesses
  const counted = answers.filter(({ observer }) => countsObservers || !observer)
  for (const answer of counted) {
    const others = counted.filter((other) => other.url !== answer.url && saysSame(answer, other, trust))
    const distinct = new Map(others.map((other) => [other.url, other]))
    if (distinct.size + 1 >= witnesses) return [answer, ...[...distinct.values()].slice(0, witnesses - 1)]
  }
  return undefined
}

/** Returns the preferred address's answer and those like it, unless two answers cannot both be true. */
function uncontradicted(answers: readonly Reply[], { trust, urls }: AgreementRule): Agreement | undefined {
  const [first, ...rest] = answers.toSorted((a, b) => urls.indexOf(a.url) - urls.indexOf(b.url))
  if (first === undefined) return undefined
  const contradicts = (one: Reply, other: Reply): boolean => {
    if (!isResult(one)) return false
    // A contract's refusal names no height, so it may be from the same one.
    if (!isResult(other)) return !/^(api|client)\//.test(other.error.code)
    return one.height === other.height && !saysSame(one, other, trust)
  }
  if (answers.some((one) => answers.some((other) => contradicts(one, other)))) return undefined
  return [first, ...rest.filter((other) => saysSame(first, other, trust))]
}
