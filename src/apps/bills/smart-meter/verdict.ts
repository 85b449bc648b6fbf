import { fromHex, utf8 } from '../../../base/bytes.js'
import type { CryptoSuite } from '../../../base/crypto/index.js'
import { EtalonError } from '../../../base/errors.js'
import { formatObis, parseObis } from '../../../metrology/formats/frozen/obis.js'
import { isProblem } from '../../../metrology/formats/frozen/problem.js'
import { type CryptographicVerdict, checkSignature } from '../../../metrology/rules/pki/signed-record.js'
import { keysNotInProof, type Undecided, unconfirmedKeys } from '../../common/undecided.js'
import type { GivenKeys } from '../../records/index.js'
import { withoutMatch } from '../reports/records-bill.js'
import { type BillVerdict, compareBill, parseBilled } from '../series/bill.js'
import { isExport, quantityOf } from '../series/billed-register.js'
import type { SeriesEnergy } from '../series/energy.js'
import { fitsName } from '../series/line.js'
import type { SeriesOptions } from '../series/verdict.js'
import { attestKeys, type KeyAttestation, type Proofs } from './attestation.js'
import { energyBetween, shown } from './energy.js'
import { type Column, readingsOf, type StatedReading } from './profile.js'

/** The verdict on an export from a German smart meter gateway. It covers only the readings in `checked`. */
export interface SmartMeterVerdict {
  /**
   * Whether at least one reading was checked, and all checked readings were signed by one key from outside the file:
   * a given key, or one that the proof shows to have been entitled. Several keys are accepted if all of them are given,
   * or if the proof attests all of them for the same instrument. A given key must then match one of them.
   */
  readonly valid: boolean
  /** Present if the signatures are good, but a key comes only from the file, or the proof contains none of the keys. */
  readonly undecided?: Undecided
  /** Why `valid` is false. */
  readonly problem:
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
  /** Number of the register's entries with a readable time, including those that were not checked. */
  readonly entries: number
  /** The readings that the verdict rests on. No other signature was checked. */
  readonly checked: readonly {
    readonly timeMs: number
    readonly kWh: string
    readonly signature: CryptographicVerdict
  }[]
  /**
   * The gateway's public key as a brainpoolP256r1 point in hexadecimal, or `null` if the file has a problem other than
   * `unconfirmed-key`. A `stated` key came from the file and proves nothing, a `given` key was supplied by the caller,
   * and an `attested` key is vouched for by the network.
   */
  readonly key: { readonly key: string; readonly source: 'stated' | 'given' | 'attested' } | null
  /** Further keys, if the gateway's key was renewed between the checked readings. */
  readonly laterKeys?: readonly string[]
  /** `null` unless a given proof contains the key. */
  readonly attestation: KeyAttestation | null
  /** `null` whenever `key` is. */
  readonly energy: SeriesEnergy | null
  /** `null` unless the `billed` option was given. */
  readonly bill: BillVerdict | null
}

type Question = Pick<SeriesOptions, 'billed' | 'serial' | 'register' | 'fromMs' | 'toMs'>

interface Trusted {
  readonly given?: GivenKeys | undefined
  readonly proofs?: Proofs | undefined
  readonly trustFileKey?: boolean | undefined
}

const SCHEME = { curve: 'brainpoolP256r1', hash: 'sha256', encoding: 'compact' } as const

/** @throws EtalonError `verify/bad-option`, and as `readingsOf` and `attestKeys` */
export function verifySmartMeter(
  suite: CryptoSuite,
  exports: readonly (readonly Column[])[],
  question: Question,
  trusted: Trusted,
): SmartMeterVerdict {
  const billed = question.billed === undefined ? undefined : parseBilled(question.billed)
  const { fromMs: earliestMs = 0, toMs: latestMs = Number.MAX_SAFE_INTEGER } = question
  if (!Number.isInteger(earliestMs) || !Number.isInteger(latestMs) || earliestMs >= latestMs)
    throw new EtalonError('verify/bad-option', 'the period must be in whole milliseconds, and end after it begins')
  const columns = exports.flat()
  const given = trusted.given?.on(SCHEME.curve)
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
  const keys = [...new Set(seals.flatMap((it) => it.key ?? []))]
  const [key, ...laterKeys] = keys
  const signed = seals.map((it) => ({ key: it.key, timeMs: it.reading.timeMs }))
  const attest = (some: typeof signed) =>
    trusted.proofs === undefined ? null : attestKeys(suite, trusted.proofs, some)
  const attestation = attest(signed)
  const others = keys.filter((own) => !given?.some((it) => it.curve === SCHEME.curve && it.key === own))
  // A single given key is the gateway's, so any other signer is wrong. A list may merely lack this gateway.
  const isKeyNamed = given?.length === 1
  const isOtherKey = given !== undefined && (isKeyNamed || attestation !== null) && others.length === keys.length
  const source = attestation !== null ? 'attested' : others.length === 0 ? 'given' : 'stated'
  const isUnconfirmed = source === 'stated' && trusted.trustFileKey !== true
  const problems = [
    ['no-reading', columns.length === 0],
    ['meter-unclear', meter === null],
    ['register-unclear', register === null],
    ['no-reading', used.length === 0],
    ['unsigned', seals.some(({ signature }) => signature === 'not-checked')],
    ['bad-signature', seals.some(({ signature }) => signature !== 'good')],
    ['several-keys', laterKeys.length > 0 && source === 'stated'],
    ['other-key', isOtherKey || (trusted.proofs !== undefined && attestation === null)],
    ['not-entitled', attestation?.entitled === false],
    ['unconfirmed-key', isUnconfirmed],
  ] as const
  const problem = problems.find(([, applies]) => applies)?.[0] ?? null
  const valid = problem === null
  const isRead = valid || problem === 'unconfirmed-key'
  const mayBeRenewed = problem === 'several-keys' && isUnconfirmed && !isKeyNamed && trusted.proofs === undefined
  // Such a proof may be another gateway's, or older than the key, so it does not show that the file is forged.
  const isProofUnrelated =
    trusted.proofs !== undefined &&
    (problem === 'other-key' || problem === 'several-keys') &&
    !(isKeyNamed && others.length > 0) &&
    keys.every((own) => attest(signed.filter((it) => it.key === own)) === null)
  const bill = billed === undefined ? null : compareBill(billed, [isRead ? energy : null])
  return {
    valid,
    ...((problem === 'unconfirmed-key' || mayBeRenewed) && { undecided: unconfirmedKeys('gateway', others) }),
    ...(isProofUnrelated && { undecided: keysNotInProof(keys) }),
    ...{ problem, meters, meter, registers, fromMs, toMs },
    entries: timesMs.length,
    checked: seals.map(({ reading, signature }) => ({ ...shown(reading), signature })),
    key: isRead && key !== undefined ? { key, source } : null,
    ...(isRead && laterKeys.length > 0 && { laterKeys }),
    attestation,
    energy: isRead ? energy : null,
    bill: valid || bill === null ? bill : withoutMatch(bill),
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
