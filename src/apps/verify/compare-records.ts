import { toHex } from '../../base/bytes.js'
import {
  assess,
  findingsIn,
  type RecordFinding,
  type SeriesState,
} from '../../metrology/rules/pki/findings/findings.js'
import { endsEarlier, isBegin } from '../../metrology/rules/pki/findings/transaction.js'
import type { SignedRecord } from '../../metrology/rules/pki/signed-record.js'

/** Compares the records of one file with each other. */

export interface CheckedRecord {
  readonly signed: SignedRecord
  readonly curve: string
  /** The key whose signature on the record is good. Absent for all other records. */
  readonly signer: string | undefined
}

export interface Quality {
  readonly findings: readonly RecordFinding[]
  readonly notes: readonly string[]
}

/** Findings about a record that the file lacks. */
const ABSENCES: readonly RecordFinding[] = ['counter-gap', 'begin-missing', 'end-missing']

/**
 * Returns the quality of each record. The order of the file does not matter, because only the counters are signed. A
 * record is compared only with good records of the same key. One that is not good is never evidence against another, but
 * it is not missing either.
 * @param latestMs latest possible time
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

/** Logs repeat records. All copies of one have its quality. */
function judgeSeries(series: readonly CheckedRecord[], latestMs: number): ReadonlyMap<CheckedRecord, Quality> {
  const copies = groupsOf(series, ({ signed }) => signed.seals.map(({ bytes }) => toHex(bytes)))
  const ordered = copies.toSorted(([a], [b]) => byCounter(a.signed, b.signed))
  const judged: { readonly findings: Set<RecordFinding>; readonly notes: readonly string[] }[] = []
  let last: SeriesState | undefined
  for (const [{ signed, curve }] of ordered) {
    const { findings, gap, interrupts, state } = assess(signed, { curve, serial: null, last, latestMs })
    // The file shows which transaction lacks its end, so the finding goes to its last record.
    if (interrupts) judged.at(-1)?.findings.add('end-missing')
    // A driver holds only the own transactions of a station.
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

/** Records without a counter, or with the same one, are in the order of their times. */
const byCounter = (a: SignedRecord, b: SignedRecord): number =>
  (a.counter ?? -1) - (b.counter ?? -1) || (a.timeMs ?? 0) - (b.timeMs ?? 0)
