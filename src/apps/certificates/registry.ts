import type { CoreClient } from '../../client/index.ts'
import { DCC_ITEMS_MAX, type DccRecord, type DccStatus, dccStatus, logbookKeys } from '../../contracts/index.ts'
import type { Say } from '../reporting/index.ts'
import type { SignatureReport } from '../x509/report.ts'
import type { Certificate } from './dcc/certificate.ts'

/**
 * Maximum total length of the certificate items in one transaction, in characters of JSON. This leaves room for the
 * other arguments.
 */
const ITEMS_LENGTH_MAX = 40_000

/**
 * Returns the first items of a certificate, as many as fit in a transaction. The certificate's hash still covers all
 * items.
 */
export function fitting(items: Certificate['items'], say: Say): Certificate['items'] {
  let length = 0
  const kept = items.slice(0, DCC_ITEMS_MAX).filter((item) => {
    length += JSON.stringify(item).length
    return length <= ITEMS_LENGTH_MAX
  })
  if (kept.length < items.length) say(`the record names ${kept.length} of ${items.length} items; the hash covers all`)
  return kept
}

export const LISTS_FALL_SHORT = 'NOT DECIDED, because the revocation lists do not cover its signer'

/**
 * Returns the reason why a certificate is not valid, or `undefined` if it is.
 * @param needsTrust whether a trusted signature is required, which is the case if trust anchors were given
 */
export function flawOf(status: DccStatus, signature: SignatureReport, needsTrust: boolean): string | undefined {
  if (status !== 'valid') return status
  if (signature.state === 'invalid') return 'NOT VALID, because its signature does not match'
  if (signature.state === 'valid') {
    if (signature.trust.listsFallShort) return LISTS_FALL_SHORT
    return signature.trust.state === 'not-trusted' ? 'NOT VALID, because its signer is not trusted' : undefined
  }
  if (!needsTrust) return undefined
  return signature.state === 'unsupported'
    ? 'NOT CHECKED, because its signature is unsupported'
    : 'NOT VALID, because no trusted signature was found'
}

interface Found {
  readonly status: DccStatus
  readonly record: DccRecord | undefined
  readonly height: number
}

/**
 * Finds the ledger record of a certificate file. Several organizations may have registered its identifier. One replica
 * lists them, but each record is verified by a proof, so a lying replica can only hide a record.
 */
export async function findRecord(
  client: CoreClient,
  { identifier, hash, laboratory }: Certificate,
  issuer: string | undefined,
): Promise<Found> {
  const issuers =
    issuer === undefined ? (await client.query('logbook', 'dcc', { identifier, hash })).registeredBy : undefined
  const organizations = issuers?.map(({ organization }) => organization) ?? [issuer ?? '']
  let other: Found | undefined
  for (const organization of organizations) {
    const { value, height } = await client.state(logbookKeys.dcc(organization, identifier))
    const record = value as DccRecord | undefined
    const found = { status: dccStatus(record, hash), record, height }
    if (found.status !== 'altered') return found
    // Different laboratories may use the same identifier. A hash mismatch therefore counts as an alteration only if the
    // record is from the same laboratory, or if the issuer was specified.
    if (record?.laboratory === laboratory || issuer !== undefined) other ??= found
  }
  if (other !== undefined) return other
  const { height } = await client.state(logbookKeys.dcc('nobody', identifier))
  return { status: 'unknown', record: undefined, height }
}
