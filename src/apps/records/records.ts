import type { CoreClient } from '../../client/client.ts'
import { type ChainedEvent, type ChainFilter, type EventChain, eventsOfChain } from '../../client/reads/event-chain.ts'

const EVENTS = ['pki/anchored', 'pki/batch-anchored']

/**
 * Returns the chain of an instrument's individually anchored records and its batches. Fleet batches are not part of it.
 */
export function recordChain(instrument: string): EventChain {
  return {
    key: `pki/records/${instrument}`,
    links: { event: 'pki/', field: 'instrument', value: instrument, place: 'inInstrument' },
    place(event, data) {
      if (!EVENTS.includes(event) || data.instrument !== instrument) return undefined
      const { counter, previous } = (data.inInstrument ?? {}) as Readonly<Record<string, unknown>>
      if (typeof counter !== 'number' || (previous !== null && typeof previous !== 'string')) return undefined
      return { counter, previous }
    },
  }
}

/** Selects anchored records. */
export interface RecordFilter extends ChainFilter {
  /** A full OBIS code. Batches are never filtered out, because the network does not know their readings. */
  readonly register?: string
}

/**
 * Iterates over an instrument's individually anchored records and its batches, newest first, each with its proven
 * receipt. The chain proves that none is missing. Fleet batches are not included.
 * @throws EtalonError in the same cases as `eventsOfChain`
 * @example
 * for await (const { receipt } of anchoredRecords(client, 'meter-1')) console.log(receipt.timeMs, receipt.result)
 */
export async function* anchoredRecords(
  client: CoreClient,
  instrument: string,
  { register, ...filter }: RecordFilter = {},
): AsyncGenerator<ChainedEvent> {
  for await (const record of eventsOfChain(client, recordChain(instrument), undefined, filter)) {
    if (register === undefined || isOfRegister(record, register)) yield record
  }
}

interface Stated {
  readonly obis?: string
}

function isOfRegister({ data, receipt }: ChainedEvent, register: string): boolean {
  if (data.count !== undefined) return true
  const { quantity, readings } = (receipt.result ?? {}) as {
    readonly quantity?: Stated | null
    readonly readings?: { readonly first: Stated | null; readonly last: Stated | null }
  }
  return [quantity, readings?.first, readings?.last].some((stated) => stated?.obis === register)
}
