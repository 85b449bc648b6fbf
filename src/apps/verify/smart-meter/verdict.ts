import { fromHex, utf8 } from '../../../base/bytes.js'
import type { CryptoSuite } from '../../../base/crypto/index.js'
import { EtalonError } from '../../../base/errors.js'
import { type BillVerdict, compareBill, parseBilled } from '../../../client/series/bill.js'
import { isExport, quantityOf } from '../../../client/series/billed-register.js'
import type { SeriesEnergy } from '../../../client/series/energy.js'
import { fitsName } from '../../../client/series/line.js'
import type { SeriesOptions } from '../../../client/series/verdict.js'
import { formatObis, parseObis } from '../../../metrology/formats/frozen/obis.js'
import { isProblem } from '../../../metrology/formats/frozen/problem.js'
import { type CryptographicVerdict, checkSignature } from '../../../metrology/rules/pki/signed-record.js'
import type { GivenKey } from '../signatures.js'
import { attestKeys, type KeyAttestation, type Proofs } from './attestation.js'
import { energyBetween, shown } from './energy.js'
import { type Column, readingsOf, type StatedReading } from './profile.js'

/** The verdict on an export from a German smart meter gateway. It covers only the readings in `checked`. */
export interface SmartMeterVerdict {
  /**
   * Whether at least one reading was checked, and all checked readings were signed by one key. If a key or a proof is
   * given, the signing key must match it, and the proof must show that the key was entitled. How much a valid verdict
   * proves depends on where the key came from (see `key`). Several keys are accepted only if the proof attests all of
   * them for the same instrument, and a given key must then match one of them.
   */
  readonly valid: boolean
  /** Why the file is not valid. */
  readonly problem:
    | 'meter-unclear'
    | 'register-unclear'
    | 'no-reading'
    | 'unsigned'
    | 'bad-signature'
    | 'several-keys'
    | 'other-key'
    | 'not-entitled'
    | null
  /** The meters in the file, and the selected one. */
  readonly meters: readonly string[]
  readonly meter: string | null
  /** The energy registers of the selected meter. */
  readonly registers: readonly string[]
  /** The period. Defaults to the times of the register's first and last entries. */
  readonly fromMs: number | null
  readonly toMs: number | null
  /** Number of the register's entries with a readable time, including those that were not checked. */
  readonly entries: number
  /** The readings that the verdict rests on. No other signature was checked. */
  readonly checked: readonly {
    readonly timeMs: number
    readonly kWh: string
    readonly signature: CryptographicVerdict
  }[]
  /**
   * The gateway's public key as a brainpoolP256r1 point in hexadecimal, or `null` unless the file is valid. A `stated`
   * key came from the file and proves nothing, a `given` key was supplied by the caller, and an `attested` key is
   * vouched for by the network.
   */
  readonly key: { readonly key: string; readonly source: 'stated' | 'given' | 'attested' } | null
  /** Further attested keys, if the gateway's key was renewed between the checked readings. */
  readonly laterKeys?: readonly string[]
  /** `null` unless a given proof contains the key. */
  readonly attestation: KeyAttestation | null
  /** `null` unless the file is valid. */
  readonly energy: SeriesEnergy | null
  /** `null` unless the `billed` option was given. */
  readonly bill: BillVerdict | null
}

type Question = Pick<SeriesOptions, 'billed' | 'serial' | 'register' | 'fromMs' | 'toMs'>

const SCHEME = { curve: 'brainpoolP256r1', hash: 'sha256', encoding: 'compact' } as const

/** @throws EtalonError `verify/bad-option`, and as `readingsOf` and `attestKeys` */
export function verifySmartMeter(
  suite: CryptoSuite,
  exports: readonly (readonly Column[])[],
  question: Question,
  trusted: { readonly given?: GivenKey | undefined; readonly proofs?: Proofs | undefined },
): SmartMeterVerdict {
  const billed = question.billed === undefined ? undefined : parseBilled(question.billed)
  const { fromMs: earliestMs = 0, toMs: latestMs = Number.MAX_SAFE_INTEGER } = question
  if (!Number.isInteger(earliestMs) || !Number.isInteger(latestMs) || earliestMs >= latestMs)
    throw new EtalonError('verify/bad-option', 'the period must be in whole milliseconds, and end after it begins')
  const columns = exports.flat()
  const given = trusted.given?.(SCHEME.curve)
  const { meters, meter, registers, register } = select(columns, question)
  const { readings, timesMs } = readingsOf(columns.filter((it) => it.meter === meter && it.register === register))
  const { fromMs = timesMs[0] ?? null, toMs = timesMs.at(-1) ?? null } = question
  const { energy, used } = energyBetween(
    register ?? '',
    readings,
    { fromMs: fromMs ?? 0, toMs: toMs ?? 0 },
    exports.length > 1,
  )
  const seals = used.map((it) => checkSeal(suite, it))
  const [key, ...laterKeys] = new Set(seals.flatMap((it) => it.key ?? []))
  const signed = seals.map((it) => ({ key: it.key, timeMs: it.reading.timeMs }))
  const attestation = trusted.proofs === undefined ? null : attestKeys(suite, trusted.proofs, signed)
  const isOtherKey = given !== undefined && (given.curve !== SCHEME.curve || ![key, ...laterKeys].includes(given.key))
  const problems = [
    ['no-reading', columns.length === 0],
    ['meter-unclear', meter === null],
    ['register-unclear', register === null],
    ['no-reading', used.length === 0],
    ['unsigned', seals.some(({ signature }) => signature === 'not-checked')],
    ['bad-signature', seals.some(({ signature }) => signature !== 'good')],
    ['several-keys', laterKeys.length > 0 && attestation === null],
    ['other-key', isOtherKey || (trusted.proofs !== undefined && attestation === null)],
    ['not-entitled', attestation?.entitled === false],
  ] as const
  const problem = problems.find(([, applies]) => applies)?.[0] ?? null
  const valid = problem === null
  const source = attestation !== null ? 'attested' : given !== undefined ? 'given' : 'stated'
  return {
    ...{ valid, problem, meters, meter, registers, fromMs, toMs },
    entries: timesMs.length,
    checked: seals.map(({ reading, signature }) => ({ ...shown(reading), signature })),
    key: valid && key !== undefined ? { key, source } : null,
    ...(valid && laterKeys.length > 0 && { laterKeys }),
    attestation,
    energy: valid ? energy : null,
    bill: billed === undefined ? null : compareBill(billed, [valid ? energy : null]),
  }
}

function checkSeal(
  suite: CryptoSuite,
  reading: StatedReading,
): { readonly reading: StatedReading; readonly signature: CryptographicVerdict; readonly key?: string } {
  const seal = reading.seal.replaceAll(/\s/g, '').toLowerCase()
  if (seal === '') return { reading, signature: 'not-checked' }
  const bytes = fromHex(seal, 128)
  if (bytes === undefined) return { reading, signature: 'malformed' }
  const key = `04${seal.slice(128)}`
  const signed = utf8(reading.signedText)
  return { reading, key, signature: checkSignature(suite, { ...SCHEME, key }, SCHEME, signed, bytes.subarray(0, 64)) }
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
