import { isProblem, type Problem } from '../../../metrology/formats/frozen/problem.ts'
import { sessionOf } from '../../../metrology/formats/user.ts'
import type { Checked } from '../../records/index.ts'
import { type Billed, type BillVerdict, compareBill, total } from '../series/bill.ts'
import { billedEnergy } from '../series/billed-register.ts'
import { partyFindings } from '../series/circumstances.ts'
import { type Counted, judgeCounters } from '../series/counters.ts'
import { registersOf, type SeriesCharge, type SeriesEnergy } from '../series/energy.ts'
import { SERIES_TIME_MS_MAX } from '../series/file.ts'
import { SERIES_FINDINGS, type SeriesFinding } from '../series/findings.ts'
import type { BillLine } from '../series/sources.ts'
import { exactText } from '../series/values.ts'
import { undecidedText } from './sentence.ts'
import { ENGLISH } from './wording.ts'

/** Compares a billed amount with the signed records in a file, using the same rules as for a series. */

/** The result of comparing a billed amount with the transactions in a file of signed records. */
export interface RecordsBill extends BillVerdict {
  /** The signed energy, or `null` if the records do not determine it. */
  readonly signedKWh: string | null
  /**
   * A sentence that explains why the records do not determine the energy, or what else is needed to decide the bill.
   */
  readonly problem: string | null
  /** OBIS codes of the compared registers. */
  readonly registers: readonly string[]
  readonly charges: readonly SeriesCharge[]
}

/** The energy that one key has signed for a line of a bill. */
export interface KeyEnergy {
  readonly key: string
  readonly energy: SeriesEnergy
  readonly findings: readonly SeriesFinding[]
}

const ALWAYS = { fromMs: 0, toMs: SERIES_TIME_MS_MAX }

/**
 * Returns the signed energy for each key that has charges matching the bill line. If there is no such key, it returns
 * the first key's result, whose findings explain the mismatch. It returns a `Problem` if the records cannot be used,
 * for example because a signature is bad.
 * @param scope `detail` if the records come from one charge detail record
 */
export function energiesIn(
  checked: readonly Checked[],
  line: BillLine,
  billed: Billed | undefined,
  scope: 'file' | 'detail' = 'file',
): readonly KeyEnergy[] | Problem {
  const byKey = countedByKey(checked, scope)
  if (isProblem(byKey)) return byKey
  const found: KeyEnergy[] = []
  for (const [key, counted] of byKey) {
    const { streams, findings: all } = judgeCounters(counted, ALWAYS)
    // Ignore the `-unproven` findings, because a file of records need not prove anything beyond its own charges. A gap
    // between charges counts only if the counters are signed.
    const isCounted = counted.every(({ signed }) => signed.counter !== undefined)
    const ofCounters = all.filter(({ code }) => !code.endsWith('-unproven') && (isCounted || code !== 'counter-gap'))
    const question = { ...line, asked: ALWAYS, inPlace: ALWAYS, scope }
    const registers = registersOf(streams, question).filter(({ basis }) => basis === 'transactions')
    if (registers.length === 0)
      return { problem: 'The records contain no transaction with both its start and its end.' }
    const before = [...(line.session === undefined ? ofCounters : ofCounters.filter(isConflict))]
    before.push(...partyFindings([], streams, registers, line.serial))
    const { energy, findings } = billedEnergy(registers, before, line, billed)
    if (energy === null) return { problem: 'No register is the billed one, or the total of imported energy.' }
    found.push({ key, energy, findings })
  }
  const fitting = found.filter(({ findings }) => !findings.some(excludesKey))
  if (line.session !== undefined && fitting.length > 1) return { problem: SERIES_FINDINGS['session-unclear'] }
  return fitting.length > 0 ? fitting : found.slice(0, 1)
}

const isConflict = ({ code }: SeriesFinding): boolean => code === 'counter-conflict'
const excludesKey = ({ code, count }: SeriesFinding): boolean =>
  code === 'other-meter' || code === 'other-charges' || (code === 'session-unclear' && count === 0)

function countedByKey(checked: readonly Checked[], scope: string): ReadonlyMap<string, readonly Counted[]> | Problem {
  const byKey = new Map<string, Counted[]>()
  const byTime = checked.toSorted((a, b) => (a.verdict.quality.timeMs ?? 0) - (b.verdict.quality.timeMs ?? 0))
  for (const [index, { record }] of byTime.entries()) {
    if (record?.signer === undefined) return { problem: 'A record has no good signature.' }
    const { bare, signed, signer } = record
    // A charge detail record claims that its signed records form one session. The empty session id stands for that
    // claim, which is weaker than a signed session id.
    const session = sessionOf(bare.format, signed) ?? (scope === 'detail' ? '' : undefined)
    // Records without a counter get non-consecutive numbers, so that they never count as adjacent.
    const counter = signed.counter ?? 2 * index
    const counted = byKey.get(signer) ?? []
    counted.push({ key: 1, timeMs: signed.timeMs ?? 0, closedMs: 0, record: bare, counter, signed, session })
    byKey.set(signer, counted)
  }
  return byKey.size > 0 ? byKey : { problem: 'It has no signed records.' }
}

/** A key from the file cannot confirm a bill. A difference stands, because the file then contradicts itself. */
export const withoutMatch = <Bill extends BillVerdict>(bill: Bill): Bill =>
  bill.verdict === 'matches' ? { ...bill, verdict: 'undecided', differenceKWh: null } : bill

export const withUnconfirmedKey = (bill: RecordsBill): RecordsBill =>
  bill.verdict === 'matches' ? { ...withoutMatch(bill), problem: 'The key comes only from the file.' } : bill

export function billOf(billed: Billed, found: readonly KeyEnergy[] | Problem): RecordsBill {
  if (isProblem(found)) return { ...compareBill(billed, [null]), signedKWh: null, ...found, registers: [], charges: [] }
  const energies = found.map(({ energy }) => energy)
  const bill = compareBill(billed, energies)
  const signed = total(energies, 'kWh')
  const [cause] = energies.flatMap(({ undecided }) => undecided ?? [])
  const doubt = bill.verdict === 'undecided' ? undecidedText(bill, energies, ENGLISH) : null
  return {
    ...bill,
    signedKWh: signed === undefined ? null : exactText(signed),
    problem: cause === undefined ? doubt : SERIES_FINDINGS[cause],
    registers: [...new Set(energies.map(({ register }) => register))],
    charges: energies.flatMap(({ charges }) => charges),
  }
}
