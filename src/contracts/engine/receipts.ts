import type { Receipt, Transaction } from '../../protocol/types/index.ts'
import type { Call, Refusal } from './call.ts'
import type { RuntimeRefusal } from './callers.ts'
import type { TextSink } from './text.ts'

const EMPTY = new Uint8Array(0)
const NO_EVENTS: readonly never[] = []

export function refusedReceipt({ id }: Transaction, { code, detail }: RuntimeRefusal | Refusal): Receipt {
  return { transaction: id, status: 'refused', code, detail, result: EMPTY, events: NO_EVENTS }
}

export function doneReceipt({ id }: Transaction, result: string, { events }: Call, sink: TextSink): Receipt {
  return {
    transaction: id,
    status: 'done',
    code: '',
    detail: '',
    result: sink.bytes(result),
    events: events.length === 0 ? NO_EVENTS : events.map(({ name, data }) => ({ name, data: sink.bytes(data) })),
  }
}
