import { X509Certificate } from 'node:crypto'
import { EtalonError } from '../../base/errors.ts'
import { fileText } from '../../base/file-text.ts'
import { errorMessage } from '../../base/thrown.ts'
import { type Chain, chainFlawOf, findChains, isUnverifiable, missingSupportIn, type Purpose } from './chain.ts'
import { bundledCertificates } from './cms.ts'
import type { Profile } from './profile.ts'
import type { TrustFinding, TrustReport } from './report.ts'
import { isSignerRevoked, revocationOf } from './revocation.ts'
import { parseRevocationList, type RevocationList } from './revocation-list.ts'
import { profileOf } from './x509.ts'

export { oneLine } from './profile.ts'

/** Decides whether the signer of a certificate is trusted, from trust anchors and revocation lists (RFC 5280). */

export interface TrustStore {
  readonly anchors: readonly X509Certificate[]
  readonly revocationLists: readonly RevocationList[]
}

/** When a signature was made, as far as known. */
export interface SigningTime {
  /** The signing time stated by the signer. Anyone who has the key can state any time. */
  readonly claimedMs: number | undefined
  /**
   * A time at which the signature is known to have existed, such as now, the time at which the network registered the
   * file, or the time at which a time stamp was renewed.
   */
  readonly provenMs: number
  /** Only for a time stamp: the time that it states, plus its accuracy. */
  readonly stampedMs?: number
}

const PEM = /-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \1-----/g

/** Returns the DER content of each PEM block that has one of the labels, or the whole file if it is already DER. */
function documentsOf(file: Uint8Array, ...labels: readonly string[]): readonly Buffer[] {
  if (file[0] === 0x30) return [Buffer.from(file)]
  return [...fileText(file).matchAll(PEM)]
    .filter(([, name = '']) => labels.includes(name))
    .map(([, , body = '']) => Buffer.from(body, 'base64'))
}

/**
 * Reads trust anchors or other certificates from a file in PEM or DER, which may also be a .p7c bundle.
 * @throws EtalonError `dcc/bad-trust-file`
 */
export function readCertificates(path: string, file: Uint8Array): readonly X509Certificate[] {
  try {
    const found = documentsOf(file, 'CERTIFICATE', 'PKCS7', 'CMS').flatMap(
      (der) => bundledCertificates(der) ?? new X509Certificate(der),
    )
    if (found.length > 0) return found
  } catch {
    // The file is damaged, and is rejected below.
  }
  throw new EtalonError('dcc/bad-trust-file', `${path} contains no X.509 certificate`)
}

/** Reads certificate revocation lists, PEM or DER. @throws EtalonError `dcc/bad-trust-file` */
export function readRevocationLists(path: string, file: Uint8Array): readonly RevocationList[] {
  let cause = ''
  try {
    const found = documentsOf(file, 'X509 CRL', 'CRL').map((der) => parseRevocationList(der))
    if (found.length > 0) return found
  } catch (error) {
    cause = ` that can be read: ${errorMessage(error)}`
  }
  throw new EtalonError('dcc/bad-trust-file', `${path} contains no certificate revocation list${cause}`)
}

/** The bytes of a file, and its name in messages. */
export interface NamedBytes {
  readonly name: string
  readonly bytes: Uint8Array
}

/**
 * Reads trust anchors and revocation lists. Returns `undefined` if both arguments are `undefined`.
 * @throws EtalonError `dcc/bad-trust-file`
 */
export function trustStoreOf(
  anchors: readonly NamedBytes[] | undefined,
  lists: readonly NamedBytes[] | undefined,
): TrustStore | undefined {
  if (anchors === undefined && lists === undefined) return undefined
  return {
    anchors: (anchors ?? []).flatMap(({ name, bytes }) => readCertificates(name, bytes)),
    revocationLists: (lists ?? []).flatMap(({ name, bytes }) => readRevocationLists(name, bytes)),
  }
}

/**
 * Judges the chains from the signer to an anchor, and reports the best one. If any chain shows that the signer itself
 * is revoked, that chain is reported instead. The result is `unsupported` if a signature that this Node cannot verify
 * could decide it.
 */
export function judgeTrust(
  signer: X509Certificate,
  others: readonly X509Certificate[],
  { anchors, revocationLists }: TrustStore,
  { claimedMs, provenMs, stampedMs }: SigningTime,
  purpose: Purpose = 'documents',
): TrustFinding {
  const atMs = Math.min(claimedMs ?? provenMs, provenMs)
  const at = new Date(atMs).toISOString()
  const withoutChain = (why: string): TrustReport => {
    return { state: 'not-trusted', why, at, revocation: 'not-checked', revocationWhy: 'there is no chain to check' }
  }
  const unsupported = (why: string): TrustFinding => {
    return { state: 'unsupported', why, at, revocation: 'not-checked', revocationWhy: why }
  }
  const profile = profileOf(signer)
  if (profile === undefined) return withoutChain('the certificate of the signer is damaged')
  const times = { atMs: provenMs, nowMs: Math.max(Date.now(), provenMs), stampedMs }
  const judge = (chain: Chain): TrustFinding => {
    const anchor = chain.at(-1)?.name ?? ''
    const { state: revocation, why: revocationWhy } = revocationOf(chain, revocationLists, times)
    const flaw = chainFlawOf(chain, atMs, purpose) ?? (revocation === 'revoked' ? REVOKED : undefined)
    const missing = missingSupportIn(chain)
    if (flaw === undefined && missing !== undefined) return unsupported(missing)
    const state = flaw === undefined ? 'trusted' : 'not-trusted'
    return { state, why: flaw ?? `the chain leads to ${anchor}`, anchor, at, revocation, revocationWhy }
  }
  const { chains, limit } = findChains(profile, others, anchors)
  // Another chain can avoid a revoked CA, but it cannot undo the revocation of the signer.
  const revoking = chains.filter((chain) => isSignerRevoked(chain, revocationLists.map(presumed), times))
  const revoked = revoking.find((chain) => missingSupportIn(chain) === undefined)
  if (revoked !== undefined) return judge(revoked)
  const [best] = chains.map(judge).sort((a, b) => rankOf(a) - rankOf(b))
  const [doubt] = revoking.flatMap((chain) => missingSupportIn(chain) ?? [])
  if (best?.state === 'trusted' && doubt !== undefined) return unsupported(doubt)
  const within = limit === undefined ? '' : ` within the limit of ${limit}`
  return best ?? withoutChain(`no chain leads to a trust anchor${within}`)
}

/** Returns the list as if a signature that this Node cannot verify were valid. */
const presumed = (list: RevocationList): RevocationList => ({
  ...list,
  isSignedBy: (issuer: Profile) => isUnverifiable(list, issuer) || list.isSignedBy(issuer),
})

const REVOKED = 'a certificate of the chain is revoked'

/** Ranks a result, where lower is better. Among untrusted chains, a revoked one is the most informative. */
function rankOf({ state, revocation }: TrustFinding): number {
  if (state === 'trusted') return revocation === 'not-revoked' ? 0 : 1
  if (state === 'unsupported') return 2
  return revocation === 'revoked' ? 3 : 4
}
