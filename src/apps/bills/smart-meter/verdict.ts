import type { CryptoSuite } from '../../../base/crypto/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import { formatObis, parseObis } from '../../../metrology/formats/frozen/obis.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import type { CryptographicVerdict } from '../../../metrology/rules/pki/signed-record.ts'
import type { GivenKeys } from '../../records/index.ts'
import { keysNotInProof, UNCOVERED_READINGS, type Undecided, unconfirmedKeys } from '../../verdicts/index.ts'
import { withoutMatch } from '../reports/records-bill.ts'
import { type BillVerdict, compareBill, parseBilled } from '../series/bill.ts'
import { isExport, quantityOf } from '../series/billed-register.ts'
import type { SeriesEnergy } from '../series/energy.ts'
import { fitsName } from '../series/line.ts'
import type { SeriesOptions } from '../series/verdict.ts'
import { attestKeys, type KeyAttestation, type Proofs } from './attestation.ts'
import { energyBetween, shown } from './energy.ts'
import { type Column, readingsOf, type StatedReading } from './profile.ts'
import { checkingWith, checkSeal, SCHEME, type SealChecker, statedKeyOf } from './seals.ts'

/** A reading with the verdict on its signature. */
export interface CheckedReading {
  readonly timeMs: number
  readonly kWh: string
  readonly signature: CryptographicVerdict
}

/** The verdict on one register in an export from a German smart meter gateway, and on a bill for it. */
export interface SmartMeterVerdict {
  /**
   * Whether the register has readings with a good status, and all of them were signed by one key from outside the file:
   * a given key, or one that the proof shows to have been entitled. Several keys are accepted if all of them are given,
   * or if the proof attests all of them for the same instrument. A given key must then match one of them.
   */
  readonly valid: boolean
  /**
   * Present if the signatures are good, but a key comes only from the file, or the proof contains none of the keys, is
   * older than the readings, or shows a later revocation.
   */
  readonly undecided?: Undecided
  /** Why `valid` is false. `unfinished` never occurs in a final verdict. */
  readonly problem:
    | 'unfinished'
    | 'meter-unclear'
    | 'register-unclear'
    | 'no-reading'
    | 'unsigned'
    | 'bad-signature'
    | 'several-keys'
    | 'other-key'
    | 'not-entitled'
    | 'unconfirmed-key'
    | null
  /** The meters in the file, and the selected one. */
  readonly meters: readonly string[]
  readonly meter: string | null
  /** The energy registers of the selected meter. */
  readonly registers: readonly string[]
  /** The period. Defaults to the times of the register's first and last entries. */
  readonly fromMs: number | null
  readonly toMs: number | null
  /** Number of the register's entries with a readable time, including those that the gateway marks as invalid. */
  readonly entries: number
  /** The readings that `energy` and `bill` rest on. */
  readonly checked: readonly CheckedReading[]
  /** The register's readings with a good status. Not all are checked if those in `checked` already fail. */
  readonly signatures: {
    readonly total: number
    readonly checked: number
    /** How many of the checked ones lack a good signature. */
    readonly failed: number
    readonly firstFailed: CheckedReading | null
  }
  /**
   * The gateway's public key as a brainpoolP256r1 point in hexadecimal, or `null` if `checked` has a problem other than
   * `unconfirmed-key`. A `stated` key came from the file and proves nothing, a `given` key was supplied by the caller,
   * and an `attested` key is vouched for by the network.
   */
  readonly key: { readonly key: string; readonly source: 'stated' | 'given' | 'attested' } | null
  /** Further keys, if the gateway's key was renewed between the readings. */
  readonly laterKeys?: readonly string[]
  /** `null` unless a given proof contains the key. */
  readonly attestation: KeyAttestation | null
  /** `null` whenever `key` is. */
  readonly energy: SeriesEnergy | null
  /** `null` unless the `billed` option was given. It rests on `checked`, so it can match in a file that is not valid. */
  readonly bill: BillVerdict | null
}

type Question = Pick<SeriesOptions, 'billed' | 'serial' | 'register' | 'fromMs' | 'toMs'>

interface Trusted {
  readonly given?: GivenKeys | undefined
  readonly proofs?: Proofs | undefined
  readonly trustFileKey?: boolean | undefined
}

/**
 * Maximum number of different keys in one register of a smart meter gateway export.
 * @limit keys. Beyond the limit: The export is not valid.
 */
const EXPORT_KEYS_MAX = 16

/** A check of an export, which has judged the bill, but not yet the other readings. */
interface SmartMeterCheck {
  /** The verdict by the readings that the bill rests on. Its `bill` is final. It is valid only if there are no others. */
  readonly first: SmartMeterVerdict
  /** Checks all readings of the register, unless the file is already known to be of no use. */
  readonly finish: (
    onProgress: (done: number, all: number) => void,
    checkSeals?: SealChecker,
  ) => Promise<SmartMeterVerdict>
}

/** @throws EtalonError `verify/bad-option`, and as `readingsOf` and `attestKeys` */
export function beginSmartMeter(
  suite: CryptoSuite,
  exports: readonly (readonly Column[])[],
  question: Question,
  trusted: Trusted,
): SmartMeterCheck {
  const billed = question.billed === undefined ? undefined : parseBilled(question.billed)
  const { fromMs: earliestMs = 0, toMs: latestMs = Number.MAX_SAFE_INTEGER } = question
  if (!Number.isInteger(earliestMs) || !Number.isInteger(latestMs) || earliestMs >= latestMs)
    throw new EtalonError('verify/bad-option', 'the period must be in whole milliseconds, and end after it begins')
  const columns = exports.flat()
  const { meters, meter, registers, register } = select(columns, question)
  const { readings, timesMs } = readingsOf(columns.filter((it) => it.meter === meter && it.register === register))
  const { fromMs = timesMs[0] ?? null, toMs = timesMs.at(-1) ?? null } = question
  const period = { fromMs: fromMs ?? 0, toMs: toMs ?? 0 }
  const { energy, used } = energyBetween(register ?? '', readings, period, exports.length > 1)
  const seals = used.map((reading) => ({ reading, signature: checkSeal(suite, reading) }))
  const { keys, source, attestation, ...ofSeals } = judgeSeals(suite, seals, trusted)
  const unclear = columns.length === 0 ? 'no-reading' : meter === null ? 'meter-unclear' : undefined
  const problem = unclear ?? (register === null ? 'register-unclear' : ofSeals.problem)
  const isRead = problem === null || problem === 'unconfirmed-key'
  const bill = billed === undefined ? null : compareBill(billed, [isRead ? energy : null])
  const [key] = keys
  const ofBill = {
    ...{ meters, meter, registers, fromMs, toMs },
    entries: timesMs.length,
    checked: seals.map(shownSeal),
    key: isRead && key !== undefined ? { key, source } : null,
    energy: isRead ? energy : null,
    bill: problem === null || bill === null ? bill : withoutMatch(bill),
  }
  const verdictOf = (judged: Omit<SealsVerdict, 'source'>, done: readonly Seal[]): SmartMeterVerdict => {
    const own = judged.problem ?? (done.length < readings.length ? 'unfinished' : null)
    const failed = done.filter(({ signature }) => signature !== 'good')
    const hasKeys = isRead && (judged.problem === null || judged.problem === 'unconfirmed-key')
    const laterKeys = hasKeys ? judged.keys.filter((it) => it !== key) : []
    return {
      valid: own === null,
      ...(judged.undecided && { undecided: judged.undecided }),
      problem: own,
      ...ofBill,
      signatures: {
        total: readings.length,
        checked: done.length,
        failed: failed.length,
        firstFailed: failed[0] === undefined ? null : shownSeal(failed[0]),
      },
      ...(laterKeys.length > 0 && { laterKeys }),
      attestation: judged.attestation ?? attestation,
    }
  }
  const first = verdictOf({ ...ofSeals, keys, attestation, problem }, seals)
  return {
    first,
    async finish(onProgress, checkSeals = checkingWith(suite)) {
      if (seals.length === readings.length || (problem !== null && first.undecided === undefined)) return first
      onProgress(0, readings.length)
      const verdicts = await checkSeals(readings, (done) => onProgress(done, readings.length))
      const all = readings.map((reading, index) => ({ reading, signature: verdicts[index] ?? 'not-checked' }))
      return verdictOf(judgeSeals(suite, all, trusted), all)
    },
  }
}

interface Seal {
  readonly reading: StatedReading
  readonly signature: CryptographicVerdict
}

const shownSeal = ({ reading, signature }: Seal): CheckedReading => ({ ...shown(reading), signature })

interface SealsVerdict extends Pick<SmartMeterVerdict, 'problem' | 'attestation'> {
  readonly undecided: Undecided | undefined
  /** The keys that the readings state, in the order of their first use. */
  readonly keys: readonly string[]
  readonly source: 'stated' | 'given' | 'attested'
}

/** Judges readings, which are sorted by time, by their signatures and by what is known about their keys. */
function judgeSeals(suite: CryptoSuite, seals: readonly Seal[], trusted: Trusted): SealsVerdict {
  const given = trusted.given?.on(SCHEME.curve)
  const signed = seals.map(({ reading }) => ({ key: statedKeyOf(reading), timeMs: reading.timeMs }))
  const keys = [...new Set(signed.flatMap((it) => it.key ?? []))]
  const hasTooManyKeys = keys.length > EXPORT_KEYS_MAX
  const attest = (some: typeof signed) =>
    trusted.proofs === undefined || hasTooManyKeys ? null : attestKeys(suite, trusted.proofs, some)
  const attestation = attest(signed)
  const others = keys.filter((own) => !given?.some((it) => it.curve === SCHEME.curve && it.key === own))
  // A single given key is the gateway's, so any other signer is wrong. A list may merely lack this gateway.
  const isKeyNamed = given?.length === 1
  const isOtherKey = given !== undefined && (isKeyNamed || attestation !== null) && others.length === keys.length
  const source = attestation !== null ? 'attested' : others.length === 0 ? 'given' : 'stated'
  const isUnconfirmed = source === 'stated' && trusted.trustFileKey !== true
  const problems = [
    ['no-reading', seals.length === 0],
    ['bad-signature', seals.some(({ signature }) => signature === 'bad' || signature === 'malformed')],
    ['unsigned', seals.some(({ signature }) => signature !== 'good')],
    ['several-keys', hasTooManyKeys || (keys.length > 1 && source === 'stated')],
    ['other-key', isOtherKey || (trusted.proofs !== undefined && attestation === null)],
    ['not-entitled', attestation?.entitled === false],
    ['unconfirmed-key', isUnconfirmed],
  ] as const
  const problem = problems.find(([, applies]) => applies)?.[0] ?? null
  const undecidedOf = (): Undecided | undefined => {
    if (problem === 'unconfirmed-key') return unconfirmedKeys('gateway', others)
    if (problem === 'not-entitled') return attestation?.undecided && UNCOVERED_READINGS[attestation.undecided]
    if ((problem !== 'other-key' && problem !== 'several-keys') || hasTooManyKeys) return undefined
    if (trusted.proofs === undefined) {
      const mayBeRenewed = problem === 'several-keys' && isUnconfirmed && !isKeyNamed
      return mayBeRenewed ? unconfirmedKeys('gateway', others) : undefined
    }
    if (isKeyNamed && others.length > 0) return undefined
    // Such a proof may be another gateway's, or older than the key, so it does not show that the file is forged.
    const isUnrelated = keys.every((own) => attest(signed.filter((it) => it.key === own)) === null)
    return isUnrelated ? keysNotInProof(keys) : undefined
  }
  return { problem, undecided: undecidedOf(), keys, source, attestation }
}

const onlyOf = (names: readonly string[]): string | null => (names.length === 1 ? (names[0] ?? null) : null)

/** Selects the meter and the register that a bill refers to. Each is `null` unless exactly one matches. */
function select(
  columns: readonly Column[],
  { serial, register: wanted, billed }: Question,
): Pick<SmartMeterVerdict, 'meters' | 'meter' | 'registers'> & { readonly register: string | null } {
  const meters = [...new Set(columns.map((it) => it.meter))]
  const meter = onlyOf(meters.filter((it) => serial === undefined || fitsName(it, serial)))
  const registers = [...new Set(columns.filter((it) => it.meter === meter).map((it) => it.register))]
  const only = (fits: (register: string) => boolean): string | null => onlyOf(registers.filter(fits))
  if (wanted !== undefined) {
    const code = parseObis(wanted)
    const register = only((it) => (isProblem(code) ? it.endsWith(`:${wanted}*255`) : it === formatObis(code)))
    return { meters, meter, registers, register }
  }
  // Never default to a feed-in register when checking a bill, even if it is the only one, because anyone could have
  // removed the consumption column.
  const lone = only((register) => billed === undefined || !isExport({ register }))
  return { meters, meter, registers, register: only((it) => quantityOf(it) === 'import') ?? lone }
}
