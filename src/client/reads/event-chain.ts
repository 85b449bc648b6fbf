import { CHAIN_PAGE_RECEIPTS_MAX, type ChainLinks } from '../../protocol/codec/chain-page.ts'
import type { Digest } from '../../protocol/types/index.ts'
import type { VerifiedReceipt } from '../calls/verified-receipt.ts'
import { CoreClient } from '../client.ts'
import { fetchPage } from './chain-pages.ts'
import { unproven } from './state-answer.ts'

/**
 * A linked list of events. Each event has a sequence number and references the previous event's transaction, and a
 * state key holds the number and transaction of the latest event. Following the chain backwards from that key, with
 * proofs, reveals any omitted or inserted event.
 */
export interface EventChain {
  /** The state key (`<contract>/<key>`) that holds the end of the chain: `{ counter, last }`. */
  readonly key: string
  /** Returns the position of an event in this chain, or `undefined` for other events. */
  place(name: string, data: Readonly<Record<string, unknown>>): EventPlace | undefined
  /** Lets a replica follow the chain and send it in pages. Without it, each event takes a request. */
  readonly links?: ChainLinks
}

/** Selects events of a chain. */
export interface ChainFilter {
  /** A range of block times, inclusive at both ends. The replica skips the events after it. */
  readonly fromMs?: number
  readonly toMs?: number
  /** How many events the caller expects to take, which sizes the requests. It may take more. Defaults to 20. */
  readonly expected?: number
}

/** Position of an event in its chain. */
export interface EventPlace {
  /** Sequence number, starting at 1. */
  readonly counter: number
  /** Transaction of the previous event; `null` for the first one. */
  readonly previous: Digest | null
}

/** An event in a chain, with its proven receipt. */
export interface ChainedEvent extends EventPlace {
  readonly name: string
  readonly data: Readonly<Record<string, unknown>>
  readonly receipt: VerifiedReceipt
}

/** The end of a chain: the latest event's number and transaction. */
export interface ChainEnd {
  readonly counter: number
  readonly last: Digest | null
}

/**
 * Reads the end of a chain and verifies its proof. The counter is 0 if there are no events yet.
 * @throws EtalonError in the same cases as `client.state`
 * @example
 * const { counter } = await endOfChain(client, measuringLog('brake-tester-3'))
 */
export async function endOfChain(client: CoreClient, { key }: EventChain): Promise<ChainEnd> {
  return readChainEnd((await client.state(key)).value)
}

export function readChainEnd(value: unknown): ChainEnd {
  if (value === undefined) return { counter: 0, last: null }
  const { counter, last } = value as ChainEnd
  return { counter, last }
}

/**
 * Iterates over the events of a chain, newest first, each with its proven receipt. The links between them prove that
 * none is missing.
 * @throws EtalonError `client/unproven` if a receipt does not contain the expected event, and the errors of
 *   `client.receipt`
 * @param from the chain end to start from. Defaults to the current one.
 * @example
 * for await (const { name, data } of eventsOfChain(client, measuringLog('brake-tester-3'))) console.log(name, data)
 */
export async function* eventsOfChain(
  client: CoreClient,
  chain: EventChain,
  from?: ChainEnd,
  filter: ChainFilter = {},
): AsyncGenerator<ChainedEvent> {
  const { fromMs = 0, toMs = Infinity } = filter
  for await (const event of borderedEvents(client, chain, from ?? (await endOfChain(client, chain)), filter)) {
    if (event.receipt.timeMs >= fromMs && event.receipt.timeMs <= toMs) yield event
  }
}

/**
 * Like `eventsOfChain`, but includes the events that prove the period complete: the one before it, and at least the
 * oldest one after it.
 */
export async function* borderedEvents(
  client: CoreClient,
  chain: EventChain,
  end: ChainEnd,
  { fromMs = 0, toMs = Infinity, expected = 20 }: ChainFilter,
): AsyncGenerator<ChainedEvent> {
  let { links } = chain
  let next = end
  let wanted = Math.ceil(expected)
  while (next.last !== null) {
    const limit = wanted > 0 && wanted < CHAIN_PAGE_RECEIPTS_MAX ? wanted : CHAIN_PAGE_RECEIPTS_MAX
    const follow = (receipts: readonly VerifiedReceipt[]): Page =>
      followed(chain, next, receipts, { fromMs, toMs, expected: limit })
    const query = new URLSearchParams({ ...links, limit: `${limit}` })
    if (fromMs > 0) query.set('fromMs', timeParameter(Math.ceil(fromMs)))
    if (toMs < Infinity) query.set('toMs', timeParameter(Math.floor(toMs)))
    let page = links && (await fetchPage(CoreClient.partsOf(client), `/v1/chains/${next.last}?${query}`, follow))
    if (page === undefined) links = undefined
    page ??= follow([await client.receipt(next.last)])
    for (const event of page.events) {
      yield event
      // Block times never decrease, so all remaining events are before the period too.
      if (event.receipt.timeMs < fromMs) return
      if (event.receipt.timeMs <= toMs) wanted -= 1
    }
    next = page.next
  }
  if (next.counter !== 0) throw unproven(`the chain ${chain.key} ends before its first event`)
}

const timeParameter = (timeMs: number): string => `${Math.min(Math.max(timeMs, 0), 1e15 - 1)}`

/** A search that ends after fewer events than this counts as cut off. */
const SKIPPED_MIN = 1_000

interface Page {
  readonly events: readonly ChainedEvent[]
  /** Where the chain continues. */
  readonly next: ChainEnd
  /** Whether it has all that was asked for. */
  readonly isWhole: boolean
}

/** Checks that proven receipts continue a chain from `start`, without a gap in the period. */
function followed(
  chain: EventChain,
  start: ChainEnd,
  receipts: readonly VerifiedReceipt[],
  { fromMs, toMs, expected }: Required<ChainFilter>,
): Page {
  let { counter, last } = start
  const [first] = receipts
  if (first === undefined) throw unproven(`the page of ${chain.key} is empty`)
  // An older event of this chain that is itself after the period proves that the events in between are too.
  if (first.transaction !== last && first.timeMs > toMs) {
    const border = first.events
      .map(({ name, data }) => chain.place(name, data as ChainedEvent['data']))
      .findLast(Boolean)
    if (border !== undefined && border.counter < counter) [counter, last] = [border.counter, first.transaction]
  }
  const events: ChainedEvent[] = []
  for (const receipt of receipts) {
    // A transaction can have several events of one chain.
    do {
      const event = receipt.transaction === last ? chainedEvent(chain, receipt, counter) : undefined
      if (event === undefined)
        throw unproven(`transaction ${receipt.transaction} is not event ${counter} of ${chain.key}`)
      events.push(event)
      last = event.previous
      counter -= 1
    } while (last === receipt.transaction)
  }
  const within = receipts.filter(({ timeMs }) => timeMs <= toMs).length
  const isEnd = last === null || receipts.some(({ timeMs }) => timeMs < fromMs)
  const isWhole = isEnd || (within > 0 ? within >= expected : start.counter - counter >= SKIPPED_MIN)
  return { events, next: { counter, last }, isWhole }
}

/**
 * Returns the event in a receipt that has the given position in a chain.
 * @example
 * const event = chainedEvent(measuringLog('brake-tester-3'), receipt, 12)
 */
export function chainedEvent(chain: EventChain, receipt: VerifiedReceipt, counter: number): ChainedEvent | undefined {
  for (const { name, data } of receipt.events) {
    const fields = data as Readonly<Record<string, unknown>>
    const place = chain.place(name, fields)
    if (place !== undefined && place.counter === counter) return { ...place, name, data: fields, receipt }
  }
  return undefined
}
