import { toHex } from '../../../base/bytes.ts'
import type { CryptoSuite } from '../../../base/crypto/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { LightClient } from '../../../client/light-client.ts'
import { type FirmwareChange, firmwareChanges } from '../../../metrology/formats/firmware.ts'
import { type CryptographicVerdict, checkRecord } from '../../../metrology/rules/pki/signed-record.ts'
import type { Height, TimeMs } from '../../../protocol/types/index.ts'
import { type ApprovalNotice, approvalNotice } from '../../records/index.ts'
import { type BillVerdict, compareBill, parseBilled } from './bill.ts'
import { billedEnergy } from './billed-register.ts'
import {
  concernsSession,
  hiddenFindings,
  legalStatusFindings,
  partyFindings,
  periodInPlace,
  rangeFindings,
  spanOf,
} from './circumstances.ts'
import { judgeCounters, type SeriesSegment } from './counters.ts'
import { recordsUsed, registersOf, type SeriesEnergy } from './energy.ts'
import { parseSeries, SERIES_TIME_MS_MAX } from './file.ts'
import { isUndecided, makesIncomplete, makesInvalid, type Period, type SeriesFinding } from './findings.ts'
import { proveChain } from './proof.ts'
import { judgeShown, readShown, type SignatureCheck } from './records.ts'
import type { BillLine } from './sources.ts'

/** Options for verifying a series. */
export interface SeriesOptions extends BillLine {
  /** The billing period, from `fromMs` (inclusive) to `toMs` (exclusive). Defaults to the file's period. */
  readonly fromMs?: TimeMs | undefined
  readonly toMs?: TimeMs | undefined
  /** The amount on the bill, such as `30 kWh`. */
  readonly billed?: string | undefined
  /** Returns the meter's UTC offset at a given instant, in ms. Used for records whose time zone is not signed. */
  readonly offsetAt?: ((timeMs: TimeMs) => number) | undefined
  /** Contents of an additional state file for the instrument. The newer state is used. */
  readonly proof?: string | undefined
  /** Replaces the crypto suite's signature checks, so that a web page can use WebCrypto and show progress. */
  readonly checkSignatures?: (checks: readonly SignatureCheck[]) => Promise<readonly CryptographicVerdict[]>
}

/** The verdict on a series whose proofs are valid. */
export interface SeriesVerdict extends Period, ApprovalNotice {
  /**
   * Whether every disclosed record has a good signature from a key that was entitled to make it. It is also false if
   * the finding `proof-too-old` leaves that open.
   */
  readonly valid: boolean
  /** Whether the series is valid, and no record in the period or session is missing, hidden or contradicted. */
  readonly complete: boolean
  /** Whether the verdict covers one session rather than the whole period. */
  readonly ofSession: boolean
  /**
   * Id of the network that the proofs were verified against. Anyone can create a network, so compare it with an id you
   * trust.
   */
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
  /** The part of the period in which the instrument was installed. The energy covers only this part. */
  readonly inPlace: { readonly fromMs: TimeMs; readonly toMs: TimeMs }
  /** The instrument that replaced this one at the end of `inPlace`. */
  readonly successor: string | null
  /** Height at which the instrument's state was read. */
  readonly knownAtHeight: Height
  /** Number of records that the file discloses. */
  readonly records: number
  readonly segments: readonly SeriesSegment[]
  readonly findings: readonly SeriesFinding[]
  /** Changes of the signed firmware version between the disclosed records, oldest first. They affect no verdict. */
  readonly firmwareChanges: readonly FirmwareChange[]
  /** The billed register's energy. `null` if the series has no such register, or if several could be meant. */
  readonly energy: SeriesEnergy | null
  /** The energy of every register. */
  readonly registers: readonly Pick<SeriesEnergy, 'register' | 'kWh'>[]
  /** `null` unless the `billed` option was given. */
  readonly bill: BillVerdict | null
}

/**
 * Verifies a series offline, and reports whether it is complete and how much energy its records add up to. This does
 * not prove that the meter measured correctly. Nor can it detect records forged with the meter's key, unless they
 * conflict with other records in the archive.
 * @throws EtalonError `proof/not-a-proof`, `proof/not-proven`, `proof/other-network`, `proof/too-large`,
 * `release/newer`, `verify/bad-option`
 * @example
 * const { complete, energy, bill } = await readSeries(light, nobleSuite, text, { billed: '30 kWh' })
 */
export async function readSeries(
  light: LightClient,
  suite: CryptoSuite,
  text: string,
  options: SeriesOptions = {},
): Promise<SeriesVerdict> {
  const billed = options.billed === undefined ? undefined : parseBilled(options.billed)
  const { session, offsetAt } = options
  checkSession(session)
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
  const { counted, findings: ofRecords } = judgeShown(chain, read, verdicts, { toMs: file.toMs, offsetAt })

  const { keys, last, firstClosing } = chain
  const { inPlace, exchanges } = periodInPlace(keys, asked)
  const counters = judgeCounters(counted, inPlace)
  const registers = registersOf(counters.streams, { ...options, asked, inPlace, scope: 'series' })
  const used = recordsUsed(counters.streams, registers)
  const span = session === undefined ? inPlace : spanOf(registers)
  // A record signed during a broken seal or a suspension already has the finding `not-entitled`, so do not report the
  // same problem twice.
  const life = ofRecords.some(({ code }) => code === 'not-entitled')
    ? []
    : legalStatusFindings(keys, counted, used, span)
  const before = [
    ...ofRecords,
    ...counters.findings,
    ...hiddenFindings(chain, session === undefined ? counters : undefined, used),
    ...rangeFindings(chain, counted, inPlace),
    ...exchanges,
    ...life,
    ...partyFindings([keys.instrument, keys.serial ?? keys.instrument], counters.streams, registers, options.serial),
  ].filter((it) => session === undefined || concernsSession(it))
  const { energies, energy, findings } = billedEnergy(registers, before, options, billed)
  const exchange = keys.history.find(({ event, sinceMs }) => event === 'exchanged' && sinceMs === inPlace.toMs)
  const byTime = counters.streams.flat().sort((a, b) => a.timeMs - b.timeMs)
  const { organization, archive, openedMs, closing: lastClosing, timeMs: closedMs } = last
  return {
    valid: !findings.some(makesInvalid) && !isUndecided(findings),
    complete: !findings.some(makesIncomplete),
    ofSession: session !== undefined,
    network: toHex(light.networkId),
    instrument: file.instrument,
    serial: keys.serial,
    ...approvalNotice(keys),
    ...asked,
    archive: { organization, archive, openedMs, firstClosing, lastClosing, closedMs },
    inPlace,
    successor: exchange?.successor ?? null,
    knownAtHeight: chain.height,
    records: chain.shown.length,
    segments: counters.segments,
    findings,
    firmwareChanges: firmwareChanges(byTime).map(([{ timeMs, uncertaintyMs }, change]) => ({
      ...change,
      timeMs: uncertaintyMs === undefined ? timeMs : null,
    })),
    energy,
    registers: energies.map(({ register, kWh }) => ({ register, kWh })),
    bill: billed === undefined ? null : compareBill(billed, [energy], session !== undefined || exchanges.length === 0),
  }
}

/** @throws EtalonError `verify/bad-option` */
export function checkSession(session: BillLine['session']): void {
  const times = typeof session === 'object' ? [session?.fromMs, session?.toMs] : [session]
  if (session === undefined || session === true || times.every(Number.isInteger)) return
  throw new EtalonError(
    'verify/bad-option',
    'the option session must be true, a time or a period, in whole milliseconds',
  )
}
