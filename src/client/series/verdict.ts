import { toHex } from '../../base/bytes.js'
import { EtalonError } from '../../base/errors.js'
import type { CryptoSuite } from '../../crypto/index.js'
import { type InstrumentRecord, statusAt } from '../../domain/pki/key-status.js'
import { operatorsBetween } from '../../domain/pki/legal-life.js'
import { type CryptographicVerdict, checkRecord } from '../../domain/pki/signed-record.js'
import { formatObis, parseObis } from '../../formats/frozen/obis.js'
import { isProblem } from '../../formats/frozen/problem.js'
import type { Height, TimeMs } from '../../types/index.js'
import type { LightClient } from '../light-client.js'
import { type BillVerdict, compareBill, parseBilled } from './bill.js'
import { type Counters, judgeCounters, type SeriesSegment } from './counters.js'
import { energiesOf, recordsUsed, registersOf, type SeriesEnergy } from './energy.js'
import { parseSeries, SERIES_TIME_MS_MAX } from './file.js'
import { HOUR_MS, makesIncomplete, makesInvalid, type Period, type SeriesFinding } from './findings.js'
import { type ProvenChain, proveChain } from './proof.js'
import { type Counted, judgeShown, readShown, type SignatureCheck } from './records.js'

/** What to ask of a series. */
export interface SeriesOptions {
  /** The period of the bill, from `fromMs` until just before `toMs`. By default, that of the file. */
  readonly fromMs?: TimeMs | undefined
  readonly toMs?: TimeMs | undefined
  /** OBIS code of the billed register, such as `1-0:1.8.1` or `1.8.1`. By default the only one, or the total of imported energy. */
  readonly register?: string | undefined
  /** The amount on the bill, such as `30 kWh`. */
  readonly billed?: string | undefined
  /** Text of a further state file of the instrument. The newest one counts. */
  readonly proof?: string | undefined
  /** Checks the signatures in place of the suite, so that a web page can use WebCrypto and show its progress. */
  readonly checkSignatures?: (checks: readonly SignatureCheck[]) => Promise<readonly CryptographicVerdict[]>
}

/** The verdict on a series whose proofs hold. */
export interface SeriesVerdict extends Period {
  /** Every shown record has a good signature by a key that was entitled to make it. */
  readonly valid: boolean
  /** It is valid, and no record of the period is missing, hidden or contradicted. */
  readonly complete: boolean
  /** Id of the network whose genesis the proofs hold for. Anyone can found a network, so compare it with a trusted one. */
  readonly network: string
  readonly instrument: string
  readonly serial: string | null
  /** The closings that the series covers. Later ones may have added records. */
  readonly archive: {
    readonly organization: string
    readonly archive: number
    readonly openedMs: TimeMs
    readonly firstClosing: number
    readonly lastClosing: number
    /** Time of the last closing. */
    readonly closedMs: TimeMs
  }
  /** The part of the period between the exchanges of the instrument. The energy is that of this part. */
  readonly inPlace: { readonly fromMs: TimeMs; readonly toMs: TimeMs }
  /** Height at which the state of the instrument was read. */
  readonly knownAtHeight: Height
  /** Number of the records that the file shows. */
  readonly records: number
  readonly segments: readonly SeriesSegment[]
  readonly findings: readonly SeriesFinding[]
  /** The energy of the billed register. `null`: the series has no such register, or several that could be meant. */
  readonly energy: SeriesEnergy | null
  /** The energy of every register. */
  readonly registers: readonly Pick<SeriesEnergy, 'register' | 'kWh'>[]
  /** `null` without the option `billed`. */
  readonly bill: BillVerdict | null
}

/**
 * Verifies a series without a network: whether it is complete, and what energy its records add up to. It does not prove
 * that the meter measured correctly, and does not exclude one consistent forgery by a holder of its key.
 * @throws EtalonError `proof/not-a-proof`, `proof/not-proven`, `proof/other-network`, `proof/too-large`, `release/newer`,
 * `verify/bad-option`
 * @example
 * const { complete, energy, bill } = await readSeries(light, nativeSuite, text, { billed: '30 kWh' })
 */
export async function readSeries(
  light: LightClient,
  suite: CryptoSuite,
  text: string,
  options: SeriesOptions = {},
): Promise<SeriesVerdict> {
  const billed = options.billed === undefined ? undefined : parseBilled(options.billed)
  const file = parseSeries(text)
  const asked = { fromMs: options.fromMs ?? file.fromMs, toMs: options.toMs ?? file.toMs }
  if (!Object.values(asked).every((it) => Number.isInteger(it) && it >= 0 && it <= SERIES_TIME_MS_MAX)) {
    throw new EtalonError('verify/bad-option', 'the period must be in whole milliseconds, from 1970 to the year 9999')
  }
  if (asked.fromMs >= asked.toMs) throw new EtalonError('verify/bad-option', 'the period ends before it begins')
  const chain = proveChain(light, suite, file, options.proof)
  const read = readShown(chain)
  const checks = read.filter((it) => it !== undefined)
  const verdicts =
    (await options.checkSignatures?.(checks)) ?? checks.map((it) => checkRecord(suite, it.key, it.signed))
  const { counted, findings: ofRecords } = judgeShown(chain, read, verdicts)

  const { keys, last, firstClosing } = chain
  const { inPlace, seams } = placeOf(keys, asked)
  const counters = judgeCounters(counted, inPlace)
  const registers = registersOf(counters.streams, { asked, inPlace })
  const used = recordsUsed(counters.streams, registers)
  const hidden = hiddenFindings(chain, counters, used)
  // A record that was signed in such a time has made the series invalid already.
  const life = ofRecords.some(({ code }) => code === 'not-entitled') ? [] : lifeFindings(keys, counted, used, inPlace)
  const ofRange = rangeFindings(chain, counted, inPlace)
  const before = [...ofRecords, ...counters.findings, ...hidden, ...ofRange, ...seams, ...life]
  const energies = energiesOf(registers, before)
  const findings = [...before, ...registers.flatMap((it) => it.findings)]
  const energy = billedRegister(energies, options.register) ?? null
  const { organization, archive, openedMs, closing: lastClosing, timeMs: closedMs } = last
  return {
    valid: !findings.some(makesInvalid),
    complete: !findings.some(makesIncomplete),
    network: toHex(light.networkId),
    instrument: file.instrument,
    serial: keys.serial,
    ...asked,
    archive: { organization, archive, openedMs, firstClosing, lastClosing, closedMs },
    inPlace,
    knownAtHeight: chain.height,
    records: chain.shown.length,
    segments: counters.segments,
    findings,
    energy,
    registers: energies.map(({ register, kWh }) => ({ register, kWh })),
    bill: billed === undefined ? null : compareBill(billed, [energy], seams.length === 0),
  }
}

/** Returns the part of a period that lies between the exchanges of an instrument, and a finding for each. */
function placeOf(
  { history }: InstrumentRecord,
  asked: Period,
): { readonly inPlace: Period; readonly seams: readonly SeriesFinding[] } {
  let { fromMs, toMs } = asked
  const seams: SeriesFinding[] = []
  for (const { event, sinceMs, predecessor, successor } of history) {
    if ((event !== 'installed' && event !== 'exchanged') || sinceMs <= fromMs || sinceMs >= toMs) continue
    if (event === 'installed') fromMs = sinceMs
    else toMs = sinceMs
    seams.push({ code: event, timeMs: sinceMs, instrument: predecessor ?? successor ?? '' })
  }
  return { inPlace: { fromMs, toMs }, seams }
}

/** Finds a broken seal or a suspension between the readings. No record need have been signed in that time. */
function lifeFindings(
  keys: InstrumentRecord,
  counted: readonly Counted[],
  used: readonly Counted[],
  { fromMs, toMs }: Period,
): readonly SeriesFinding[] {
  const firstMs = used.reduce((it, { timeMs }) => Math.min(it, timeMs), fromMs)
  const changes = keys.history.map(({ sinceMs }) => sinceMs).filter((timeMs) => timeMs > firstMs && timeMs < toMs)
  const times = [firstMs, ...changes.sort((a, b) => a - b)]
  const numbers = [...new Set(counted.map(({ key }) => key))]
  return (['seal-broken', 'suspended'] as const).flatMap((code) => {
    const timeMs = times.find((it) => numbers.some((number) => statusAt(keys, number, it) === code))
    return timeMs === undefined ? [] : [{ code, timeMs }]
  })
}

/** Checks that no hidden entry can be a record of the period, or another version of one on which an energy rests. */
function hiddenFindings(
  { hidden }: ProvenChain,
  counters: Counters,
  used: readonly Counted[],
): readonly SeriesFinding[] {
  const firstMs = used.reduce((it, { timeMs }) => Math.min(it, timeMs), counters.firstMs)
  const lastMs = used.reduce((it, { timeMs }) => Math.max(it, timeMs), counters.lastMs)
  const within = hidden.filter((timeMs) => timeMs === null || (timeMs >= firstMs && timeMs <= lastMs))
  return within.length === 0 ? [] : [{ code: 'record-hidden', timeMs: within[0] ?? null, count: within.length }]
}

/** Checks that the series begins early enough, in the only books that count for the period. */
function rangeFindings(
  { keys, height, last, startMs }: ProvenChain,
  counted: readonly Counted[],
  { fromMs, toMs }: Period,
): readonly SeriesFinding[] {
  const findings: SeriesFinding[] = []
  const earliestMs = counted.reduce((it, { timeMs }) => Math.min(it, timeMs), fromMs)
  // A closing may have records up to an hour ahead of its own time.
  if (startMs !== undefined && startMs + HOUR_MS >= earliestMs)
    findings.push({ code: 'closings-missing', timeMs: startMs })
  // The first archive of an organization has no rival for the time before it.
  const isLater = last.archive > 1 && last.openedMs > fromMs
  if (isLater || operatorsBetween(keys, fromMs, toMs).some((it) => it !== last.organization)) {
    findings.push({ code: 'other-archive', timeMs: null })
  }
  if (height < last.height) findings.push({ code: 'proof-too-old', timeMs: null })
  return findings
}

const IMPORTED_TOTAL = /^1-\w+:1\.8\.[0e]\*255$/

function billedRegister(energies: readonly SeriesEnergy[], wanted: string | undefined): SeriesEnergy | undefined {
  const code = parseObis(wanted ?? '')
  const fitting = energies.filter(({ register }) => {
    if (wanted === undefined) return energies.length === 1 || IMPORTED_TOTAL.test(register)
    return isProblem(code) ? register.endsWith(`:${wanted}*255`) : register === formatObis(code)
  })
  return fitting.length === 1 ? fitting[0] : undefined
}
