import { usualRegisters } from '../../../client/series/bill.js'
import { type Counted, judgeCounters, type Stream } from '../../../client/series/counters.js'
import { energiesOf, registersOf, type SeriesEnergy } from '../../../client/series/energy.js'
import { SERIES_TIME_MS_MAX } from '../../../client/series/file.js'
import { SERIES_FINDINGS, type SeriesFinding } from '../../../client/series/findings.js'
import type { Problem } from '../../../metrology/formats/frozen/problem.js'
import type { RecordFormat, SignedRecord } from '../../../metrology/rules/pki/signed-record.js'

/** The energy in the records of one meter that a file has, by the rules of a series. */

export interface GoodRecord {
  readonly format: string
  readonly signed: SignedRecord
  readonly session?: string | undefined
}

const ALWAYS = { fromMs: 0, toMs: SERIES_TIME_MS_MAX }

/**
 * Returns the energy of each register that a bill may mean, or why there is none.
 * @param isOneSession takes the records as one charging session, also if counters are missing between them or if the
 * format does not sign which one is its begin
 */
export function billableEnergies(
  records: readonly GoodRecord[],
  isOneSession: boolean,
): readonly SeriesEnergy[] | Problem {
  const { streams, findings: all } = judgeCounters(countedOf(records), ALWAYS)
  // A file is about its own transactions. Only a signed counter shows that one between them is missing.
  const isCounted = records.every(({ signed }) => signed.counter !== undefined)
  const isMeant = ({ code }: SeriesFinding): boolean =>
    !code.endsWith('-unproven') && (isCounted || code !== 'counter-gap')
  const findings = all.filter(isMeant)
  const energies = isOneSession
    ? ofSession(streams, findings)
    : energiesOf(registersOf(streams, { asked: ALWAYS, inPlace: ALWAYS, isFile: true }), findings).filter(
        isOfTransactions,
      )
  const meant = usualRegisters(energies)
  const decided = meant.filter(({ steps }) => steps.length > 0)
  if (decided.length > 0) return decided
  if (energies.length > 0 && meant.length === 0) return { problem: 'No register is the total of imported energy.' }
  const cause = meant.find(isOfTransactions)?.undecided
  return { problem: cause ? SERIES_FINDINGS[cause] : 'The records have no transaction with its begin and its end.' }
}

const isOfTransactions = ({ basis }: SeriesEnergy): boolean => basis === 'transactions'

function ofSession(streams: readonly Stream[], findings: readonly SeriesFinding[]): readonly SeriesEnergy[] {
  const joined = streams.map((stream) =>
    stream.map((it, counter) => ({ ...it, counter, signed: { ...it.signed, firstCounter: counter } })),
  )
  const times = joined.flat().flatMap(({ signed }) => signed.readings.flatMap(({ timeMs }) => timeMs ?? []))
  const [fromMs = 0, ...later] = times.sort((a, b) => a - b)
  return energiesOf(
    registersOf(joined, { asked: ALWAYS, inPlace: { fromMs, toMs: later.at(-1) ?? fromMs }, isFile: true }),
    findings.filter(({ code }) => code === 'counter-conflict'),
  )
}

function countedOf(records: readonly GoodRecord[]): readonly Counted[] {
  return records
    .toSorted((a, b) => (a.signed.timeMs ?? 0) - (b.signed.timeMs ?? 0))
    .map(({ format, signed, session }, index) => ({
      // Only the readings count here, so the text of the record is not needed.
      ...{ key: 1, timeMs: signed.timeMs ?? 0, closedMs: 0, record: { format: format as RecordFormat, message: '' } },
      // Records without a counter do not follow each other.
      counter: signed.counter ?? 2 * index,
      signed,
      session,
    }))
}
