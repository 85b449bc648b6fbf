import type { Height } from '../../protocol/types/index.ts'
import { isBusy } from '../transport/busy-retry.ts'
import { gather } from '../transport/gather.ts'
import type { Question, Requests } from '../transport/requests.ts'
import { isAnswer, isCurrent, isResult, type Reply, saysSame, type Trust } from './agreement.ts'

/**
 * Maximum time that a query waits for its preferred replica, and then for the others to reach that one's height.
 * @bound ms. Beyond the limit: The others decide, and that replica is asked last for a minute.
 */
const PREFERRED_WAIT_MS_MAX = 2_000

export interface QueryRound {
  /** The addresses to ask, in order of preference. */
  readonly urls: readonly string[]
  readonly trust: Trust
  readonly least: Height
  readonly signal: AbortSignal
  /** Resolves when the client knows the current view, and with it f. */
  readonly viewKnown: Promise<void> | undefined
  ask(url: string, least: Height, question: Question): Promise<Reply>
  isEnough(replies: readonly Reply[]): boolean
}

/**
 * Asks several replicas at once, which takes one round trip if they agree. The result is as new as the preferred
 * replica's state, because a program expects to find there what it has just written: a replica that says something
 * else is asked again at that height. A fresh read has its certified height instead.
 */
export async function askAtOnce(requests: Requests, round: QueryRound): Promise<readonly Reply[]> {
  const { urls, trust, least, viewKnown, ask } = round
  const lead = trust === 'fresh' || urls.length === 1 ? undefined : urls[0]
  const { promise: preferred, resolve: setPreferred } = Promise.withResolvers<Reply | undefined>()
  if (lead === undefined) setPreferred(undefined)
  const giveUp = (): void => {
    if (lead !== undefined) requests.avoid(lead)
    setPreferred(undefined)
  }
  const cancel = requests.clock.after(PREFERRED_WAIT_MS_MAX, giveUp)
  void preferred.then(cancel)

  const askLevel = async (url: string, signal: AbortSignal): Promise<Reply> => {
    const reply = await ask(url, least, { signal })
    if (url === lead) setPreferred(reply)
    const first = await preferred
    if (first === undefined || !isResult(first) || !isCurrent(first) || !isCurrent(reply)) return reply
    const mayLag = isResult(reply) ? reply.height < first.height : least < first.height
    if (!mayLag || saysSame(reply, first, trust)) return reply
    const timeoutMs = Math.min(PREFERRED_WAIT_MS_MAX, requests.timeoutMs)
    const again = await ask(url, first.height, { signal, timeoutMs })
    if (isResult(again) || isAnswer(again) || isBusy(again.error) || signal.aborted) return again
    // Nobody reaches a height that the preferred replica has made up, and that must not veto the others.
    requests.avoid(first.url)
    return reply
  }
  // `gather` takes a rejection for silence, but the caller must learn that its signer has failed.
  const thrown: unknown[] = []
  const replies = await gather(
    urls,
    async (url, signal) => {
      try {
        const reply = await askLevel(url, signal)
        await viewKnown
        return reply
      } catch (error) {
        thrown.push(error)
        if (url === lead) setPreferred(undefined)
        throw error
      }
    },
    round.isEnough,
    requests.clock,
    round.signal,
  )
  if (thrown.length > 0 && !round.isEnough(replies)) throw thrown[0]
  return replies
}
