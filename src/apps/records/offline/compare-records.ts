import { toHex } from '../../../base/bytes.ts'
import {
  assess,
  findingsIn,
  type RecordFinding,
  type SeriesState,
} from '../../../metrology/rules/pki/findings/findings.ts'
import { endsEarlier, isBegin } from '../../../metrology/rules/pki/findings/transaction.ts'
import type { SignedRecord } from '../../../metrology/rules/pki/signed-record.ts'

/** Compares the records of one file with each other. */

export interface CheckedRecord {
  readonly signed: SignedRecord
  readonly curve: string
  /** The key that signed the record, if the signature is good. Otherwise `undefined`. */
  readonly signer: string | undefined
}

export interface Quality {
  readonly findings: readonly RecordFinding[]
  readonly notes: readonly string[]
}

/** Findings that report a record missing from the file. */
const ABSENCES: readonly RecordFinding[] = ['counter-gap', 'begin-missing', 'end-missing']

/**
 * Returns the quality findings for each record. Records are ordered by their signed counters, because their order in
 * the file is not signed.
 *
 * A record is compared only with records that have a good signature from the same key. A record without a good
 * signature is never used as evidence against other records, but it still counts as present, so it causes no finding
 * about a missing record.
 * @param latestMs the latest time that a record can plausibly have
 */
export function qualitiesOf(records: readonly CheckedRecord[], latestMs: number): ReadonlyMap<CheckedRecord, Quality> {
  const seriesOf = ({ signed }: CheckedRecord): unknown => [signed.stream, signed.serials]
  const good = records.filter(({ signer }) => signer !== undefined)
  const amongGood = judgeGroups(good, (it) => [seriesOf(it), it.signer], latestMs)
  const amongAll = judgeGroups(records, seriesOf, latestMs)
  return new Map(
    records.map((record) => {
      const own = amongGood.get(record) ?? judgeSeries([record], latestMs).get(record) ?? NOTHING
      const isAbsent = (it: RecordFinding): boolean => amongAll.get(record)?.findings.includes(it) === true
      return [record, { ...own, findings: own.findings.filter((it) => !ABSENCES.includes(it) || isAbsent(it)) }]
    }),
  )
}

const NOTHING: Quality = { findings: [], notes: [] }

function groupsOf(
  records: readonly CheckedRecord[],
  keyOf: (record: CheckedRecord) => unknown,
): readonly (readonly [CheckedRecord, ...CheckedRecord[]])[] {
  const groups = new Map<string, [CheckedRecord, ...CheckedRecord[]]>()
  for (const record of records) {
    const key = JSON.stringify(keyOf(record))
    const group = groups.get(key)
    if (group === undefined) groups.set(key, [record])
    else group.push(record)
  }
  return [...groups.values()]
}

const judgeGroups = (
  records: readonly CheckedRecord[],
  keyOf: (record: CheckedRecord) => unknown,
  latestMs: number,
): ReadonlyMap<CheckedRecord, Quality> =>
  new Map(groupsOf(records, keyOf).flatMap((series) => [...judgeSeries(series, latestMs)]))

/** Judges the records of one series. Logs may repeat a record, and all copies get the same findings. */
function judgeSeries(series: readonly CheckedRecord[], latestMs: number): ReadonlyMap<CheckedRecord, Quality> {
  const copies = groupsOf(series, ({ signed }) => signed.seals.map(({ bytes }) => toHex(bytes)))
  const ordered = copies.toSorted(([a], [b]) => byCounter(a.signed, b.signed))
  const judged: { readonly findings: Set<RecordFinding>; readonly notes: readonly string[] }[] = []
  let last: SeriesState | undefined
  for (const [{ signed, curve }] of ordered) {
    const { findings, gap, interrupts, state } = assess(signed, { curve, serial: null, last, latestMs })
    // Attach the finding to the previous record, which is the last one of the transaction that has no end.
    if (interrupts) judged.at(-1)?.findings.add('end-missing')
    // A driver has only their own transactions from a station, so a gap between two transactions is normal.
    const isBetween = gap > 0 && signed.readings.some(isBegin) && !endsEarlier(signed.readings)
    const kept = findings.filter((it) => it !== 'end-missing' && !(it === 'counter-gap' && isBetween))
    const notes = isBetween ? [`the file lacks ${gap === 1 ? 'the record' : `the ${gap} records`} before this one`] : []
    judged.push({ findings: new Set(kept), notes })
    last = state
  }
  if (last?.isOpen === true) judged.at(-1)?.findings.add('end-missing')
  return new Map(
    judged.flatMap(({ findings, notes }, index) =>
      (ordered[index] ?? []).map(
        (record) => [record, { findings: findingsIn((it) => findings.has(it)), notes }] as const,
      ),
    ),
  )
}

/** Sorts by counter. Records without a counter, or with the same one, are sorted by time. */
const byCounter = (a: SignedRecord, b: SignedRecord): number =>
  (a.counter ?? -1) - (b.counter ?? -1) || (a.timeMs ?? 0) - (b.timeMs ?? 0)
