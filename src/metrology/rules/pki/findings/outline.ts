import { type InstrumentFacts, ownFindings } from '../record-quality.ts'
import type { SignedRecord } from '../signed-record.ts'
import { byRegister, type CountedReading, countedIn } from './registers.ts'
import { goesBack, isClockSet, isLocal, type RecordTime, timeOf } from './times.ts'
import { beginFirst, endsEarlier, isBegin, isRegisterReplaced, leavesOpen, signedMs } from './transaction.ts'

type OwnFinding =
  keyof ReturnType<typeof ownFindings> | 'time-backwards' | 'clock-changed' | 'register-changed' | 'zone-not-signed'

/**
 * All that can be said about a record without the records before it, and what a comparison with those needs. It is
 * plain JSON, so a replica can compute it in a worker thread.
 */
export interface RecordOutline extends Pick<SignedRecord, 'counter'> {
  /** The findings that do not depend on other records, in no particular order. */
  readonly findings: readonly OwnFinding[]
  readonly firstCounter: number | undefined
  /** Present if the counter counts transactions rather than records: whether this record ends its transaction. */
  readonly endsCountedTransaction: boolean | undefined
  /** Whether a transaction is open after the record. Absent if the record neither begins nor ends one. */
  readonly leavesOpen: boolean | undefined
  /** Present if the record begins transactions: the signed times of the first and the last start. */
  readonly begins: { readonly firstMs: number | undefined; readonly lastMs: number | undefined } | undefined
  /** Whether the record ends a transaction whose start it lacks. */
  readonly endsEarlier: boolean
  readonly time: RecordTime | undefined
  /** The readings of each cumulative register. */
  readonly registers: readonly (readonly CountedReading[])[]
}

export function outlineOf(record: SignedRecord, instrument: InstrumentFacts): RecordOutline {
  const readings = beginFirst(record.readings)
  const lists = byRegister(readings)
  const applies: Readonly<Record<OwnFinding, boolean>> = Object.assign(ownFindings(record, instrument), {
    'time-backwards': goesBack(readings, lists),
    'clock-changed': isClockSet(lists),
    'register-changed': isRegisterReplaced(readings),
    'zone-not-signed': isLocal(readings),
  })
  const findings: OwnFinding[] = []
  for (const name in applies) if (applies[name as OwnFinding]) findings.push(name as OwnFinding)
  const [first, last] = [readings.find(isBegin), readings.findLast(isBegin)]
  return {
    findings,
    counter: record.counter,
    firstCounter: record.firstCounter,
    endsCountedTransaction: record.countsTransactions === true ? leavesOpen(record.readings) === false : undefined,
    leavesOpen: leavesOpen(readings),
    begins: first && last && { firstMs: signedMs(first), lastMs: signedMs(last) },
    endsEarlier: endsEarlier(readings),
    time: timeOf(record),
    registers: countedIn(lists),
  }
}
