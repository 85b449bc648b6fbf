import type { Digest } from '../protocol/types/index.js'
import type { EtalonClient } from './client.js'
import { unproven } from './state-answer.js'
import type { VerifiedReceipt } from './verified-receipt.js'

/**
 * Events that form a chain. Each event has the next number and names the transaction of the previous event, and a state
 * key holds the number and transaction of the last one. A reader that follows the chain backwards from that key, with
 * proofs, notices any omitted or inserted event.
 */
export interface EventChain {
  /** `<contract>/<key>` of the state entry with the end of the chain: `{ counter, last }`. */
  readonly key: string
  /** Returns the position of an event in this chain, or `undefined` for other events. */
  place(name: string, data: Readonly<Record<string, unknown>>): EventPlace | undefined
}

/** Position of an event in its chain. */
export interface EventPlace {
  /** From 1. */
  readonly counter: number
  /** Transaction of the previous event; `null` for the first one. */
  readonly previous: Digest | null
}

/** An event of a chain with its proven receipt. */
export interface ChainedEvent extends EventPlace {
  readonly name: string
  readonly data: Readonly<Record<string, unknown>>
  readonly receipt: VerifiedReceipt
}

/** End of a chain: number and transaction of the last event. */
export interface ChainEnd {
  readonly counter: number
  readonly last: Digest | null
}

/**
 * Reads the end of a chain with its proof. The counter is 0 if there is no event yet.
 * @throws EtalonError as `client.state`
 * @example
 * const { counter } = await endOfChain(client, measuringLog('brake-tester-3'))
 */
export async function endOfChain(client: EtalonClient, { key }: EventChain): Promise<ChainEnd> {
  return readChainEnd((await client.state(key)).value)
}

export function readChainEnd(value: unknown): ChainEnd {
  if (value === undefined) return { counter: 0, last: null }
  const { counter, last } = value as ChainEnd
  return { counter, last }
}

/**
 * Iterates over the events of a chain, newest first, each with its proven receipt.
 * @throws EtalonError `client/unproven` if a receipt is not the expected event; and as `client.receipt`
 * @param from end of the chain at which to start; the current one by default
 * @example
 * for await (const { name, data } of eventsOfChain(client, measuringLog('brake-tester-3'))) console.log(name, data)
 */
export async function* eventsOfChain(
  client: EtalonClient,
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
 * Returns the event of a receipt that has the given position in a chain.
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
