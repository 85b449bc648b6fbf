import { assert } from '../../base/assert.ts'
import type { Moment } from '../engine/contract.ts'
import { table } from '../engine/table.ts'

/** The contract's state, and the limits that clients check before they call. */

/**
 * Maximum length of an entry's payload.
 * @limit characters. Beyond the limit: `runtime/invalid-arguments`
 */
export const PAYLOAD_LENGTH_MAX = 4096
/**
 * Maximum number of calibrated items per certificate.
 * @limit items. Beyond the limit: `runtime/invalid-arguments`
 */
export const DCC_ITEMS_MAX = 1_000

/**
 * The tail of a subject's or category's chain of entries. The entries themselves are in receipts and use no state. Each
 * one names the previous entry's transaction, so a chain can be read backwards without gaps.
 */
export type ChainRecord = Moment & { readonly counter: number; readonly last: string }

/** A calibrated item with its identifications. */
export type DccItem = {
  readonly name: string
  /** Values that identify the item, such as the manufacturer's serial number. */
  readonly identifications: readonly { readonly issuer: string; readonly value: string }[]
}

/** The possible results of the registering organization's XML signature check. The contract never sees the file. */
export const DCC_SIGNATURE_STATES = ['valid', 'none', 'not-checked', 'invalid'] as const
/** Status of the XML signature, as checked by the registering organization. */
export type DccSignatureState = (typeof DCC_SIGNATURE_STATES)[number]

/** A digital calibration certificate. Its identifier is unique within the organization that registered it. */
export type DccRecord = {
  readonly identifier: string
  /** SHA-256 of the file. */
  readonly hash: string
  /** Version of the DCC schema, such as 3.3.0. */
  readonly schemaVersion: string
  /** The organization that registered the certificate. */
  readonly organization: string
  /** The calibration laboratory named in the certificate. */
  readonly laboratory: string
  readonly items: readonly DccItem[]
  /** Dates of the calibration, `YYYY-MM-DD`. */
  readonly performed: { readonly begin: string; readonly end: string }
  readonly signature: DccSignatureState
  readonly supersedes: string | null
  readonly registered: Moment
  /** Earlier files with this identifier, and when they were revoked. */
  readonly replaced: readonly (Moment & { readonly hash: string })[]
  readonly supersededBy: (Moment & { readonly identifier: string }) | null
  readonly revoked: (Moment & { readonly organization: string; readonly reason: string }) | null
}

/**
 * A certificate's status. It is `altered` if the given file matches none of the files registered under its identifier.
 */
export type DccStatus = 'valid' | 'superseded' | 'revoked' | 'altered' | 'unknown'

/**
 * Returns the status of a certificate.
 * @param hash SHA-256 of the file to check. If `undefined`, the file is not compared.
 * @example
 * const { value } = await client.state(logbookKeys.dcc('nmi', 'DCC-2026-17'))
 * const status = dccStatus(value as DccRecord | undefined, hash)
 */
export function dccStatus(record: DccRecord | undefined, hash: string | undefined): DccStatus {
  if (record === undefined) return 'unknown'
  if (record.replaced.some((earlier) => earlier.hash === hash)) return 'revoked'
  if (hash !== undefined && hash !== record.hash) return 'altered'
  if (record.revoked !== null) return 'revoked'
  return record.supersededBy === null ? 'valid' : 'superseded'
}

export const subjects = table<ChainRecord>('subjects')
export const categories = table<ChainRecord>('categories')
export const certificates = table<DccRecord, [organization: string, identifier: string]>('dcc')
/** Certificate identifiers, indexed by file hash. */
export const certificateHashes = table<string, [hash: string, organization: string]>('dcc-hashes')
/** The organizations that registered a certificate, indexed by the SHA-256 of its identifier. */
export const certificateIssuers = table<string, [identifierHash: string, organization: string]>('dcc-issuers')

/** Full state keys, for proven reads by clients. */
export const logbookKeys = {
  /** Returns the state key of a certificate. */
  dcc(organization: string, identifier: string): string {
    // JavaScript callers may pass only the identifier. The resulting key would yield a valid but misleading proof that
    // the certificate is absent.
    assert(identifier !== undefined, `expected an organization and an identifier, got only ${organization}`)
    return `logbook/${certificates.key([organization, identifier])}`
  },
}
