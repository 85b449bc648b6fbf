import type { Digest } from '../../protocol/types/index.js'
import type { VerifiedReceipt } from '../calls/verified-receipt.js'
import type { CoreClient } from '../client.js'
import { unproven } from './state-answer.js'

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
 * Iterates over the events of a chain, newest first, each with its proven receipt.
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
): AsyncGenerator<ChainedEvent> {
  const end = from ?? (await endOfChain(client, chain))
  let { counter, last } = end
  while (last !== null) {
    const event = chainedEvent(chain, await client.receipt(last), counter)
    if (event === undefined) throw unproven(`transaction ${last} is not event ${counter} of ${chain.key}`)
    yield event
    last = event.previous
    counter -= 1
  }
  if (counter !== 0) throw unproven(`the chain ${chain.key} ends before its first event`)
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
