import type { EcdsaCurve } from '../../../../base/crypto/curve-names.ts'
import { type EcdsaScheme, looseSignature, signatureFromDer } from '../../../../base/crypto/ecdsa.ts'
import type { RsaScheme } from '../../../../base/crypto/rsa.ts'
import { isAccumulating, type Obis } from '../obis.ts'
import type { Problem } from '../problem.ts'
import type { Reading } from '../reading.ts'

/** A parser for one format of signed meter records. Each format has its own file in this folder. */
export interface MeterFormat {
  /** A quick check of whether a text looks like this format. */
  readonly recognises: (text: string) => boolean
  /** Reads a record. Never throws. */
  readonly read: (text: string) => MeterRecord | Problem
}

/** The formats in this folder, named as on the command line. */
export type MeterFormatName = 'ocmf' | 'alfen' | 'pcdf' | 'sml' | 'mennekes' | 'signed-meter-value'

/** A signature with the exact bytes that it covers. */
export interface Seal {
  readonly bytes: Uint8Array
  /** The signature bytes, or `undefined` if they cannot be decoded. */
  readonly signature: Uint8Array | undefined
  /** The signature scheme, where `undefined` means Ed25519. */
  readonly scheme: EcdsaScheme | RsaScheme | undefined
}

/** An instrument's independent counters. OCMF has one for transactions and one for other records. */
export type CounterStream = 'record' | 'ocmf-T' | 'ocmf-F'

export interface MeterRecord {
  /** All of the record's signatures. Formats that sign the start and end separately have two, and both must be good. */
  readonly seals: readonly Seal[]
  /** Why no signature can be checked. Absent if `seals` contains one. */
  readonly unchecked?: string | undefined
  /** The public key embedded in the record, in a format that `parsePublicKey` reads. Anyone could have put it there. */
  readonly publicKey: string | undefined
  readonly stream: CounterStream
  readonly counter: number | undefined
  /** Counter of the first reading, if each reading has its own. `counter` is the last reading's. */
  readonly firstCounter?: number
  /** Whether the counter counts transactions. If so, a record holds a whole transaction or its progress so far. */
  readonly countsTransactions?: boolean
  /** Serial numbers in the record, or `undefined` if the format has none. */
  readonly serials: readonly string[] | undefined
  readonly readings: readonly Reading[]
  /** Parts of the record that could not be interpreted, each as a sentence without a full stop. */
  readonly notes: readonly string[]
  /** Whether the format's major version is known. */
  readonly isVersionKnown: boolean
  /**
   * False if the signature was accepted in another encoding than the one that the format requires. It is true for a
   * signature in no known encoding, which fails verification instead.
   */
  readonly isStrict: boolean
}

/**
 * Maximum length of a signed record. It equals the maximum length of `signedMeterData` in OCPP 2.1.
 * @limit characters. Beyond the limit: `runtime/invalid-arguments`
 */
export const RECORD_LENGTH_MAX = 32_768

/** Default values for the fields that are the same in most formats. */
export const PLAIN_RECORD = { stream: 'record', notes: [], isVersionKnown: true, isStrict: true } as const

/**
 * Detects the actual encoding of a signature that should be DER. Some instruments write r || s, or integers with
 * missing or extra leading zeros. A signature in no known form is treated as DER, and will be reported as malformed.
 */
export function derSeal(
  { curve, hash }: Pick<EcdsaScheme, 'curve' | 'hash'>,
  signature: Uint8Array,
): { readonly scheme: EcdsaScheme; readonly signature: Uint8Array; readonly isDer: boolean } {
  const loose = signatureFromDer(curve, signature) === undefined ? looseSignature(curve, signature) : undefined
  if (loose === undefined) return { scheme: { curve, hash, encoding: 'der' }, signature, isDer: true }
  return { scheme: { curve, hash, encoding: 'compact' }, signature: loose, isDer: false }
}

/** Builds a seal for an r || s signature that uses SHA-256. */
export function compactSeal(curve: EcdsaCurve, bytes: Uint8Array, signature: Uint8Array): Seal {
  return { bytes, signature, scheme: { curve, hash: 'sha256', encoding: 'compact' } }
}

/**
 * Returns whether a register only counts up. In the OBIS code of their signed energy registers, some meters use D = 17
 * instead of 8.
 */
export const countsUp = (obis: Obis): boolean => isAccumulating(obis.d === 17 ? { ...obis, d: 8 } : obis)
