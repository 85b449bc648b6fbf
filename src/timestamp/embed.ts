import { X509Certificate } from 'node:crypto'
import { AsnConvert } from '@peculiar/asn1-schema'
import * as asn from '@peculiar/asn1-x509'
import { trustOf } from '../verify/age/record-age.js'
import { openToken, readToken } from '../verify/age/token.js'
import { CHAIN_MAX, isSignedBy } from '../verify/x509/chain.js'
import { isWellFormed, parse } from '../verify/x509/der.js'
import { revocationOf } from '../verify/x509/revocation.js'
import type { RevocationList } from '../verify/x509/revocation-list.js'
import { readRevocationLists, type TrustStore } from '../verify/x509/trust.js'
import { extensionOf, type Profile, profileOf } from '../verify/x509/x509.js'
import { download } from './download.js'

/** Puts into a token what a validator needs after the authority has gone: its chain and the revocation lists. */

export interface Completed {
  readonly bytes: Buffer
  /** The first certificate of the chain expires then. */
  readonly expiresMs: number
  /** Why a validator would not trust the token now. */
  readonly distrust: string | undefined
  /** Whether a list is missing that a later download may bring. */
  readonly awaitsList: boolean
}

/** Addresses that are tried for the issuer of a certificate, and for its list. */
const ADDRESSES_MAX = 3

/** Serves one pass over the folder, in which each address is asked once. */
export class Embedder {
  /** Why the tokens so far do not show that their chains are not revoked. */
  readonly lacks = new Set<string>()
  readonly #given: TrustStore
  readonly #downloads = new Map<string, Promise<unknown>>()

  /** @param given without anchors, any chain is accepted */
  constructor(given: TrustStore) {
    this.#given = given
  }

  async complete(bytes: Buffer): Promise<Completed> {
    const token = readToken(bytes)
    const { anchors, revocationLists } = this.#given
    const failures: string[] = []
    const chain = await this.#chainOf(token.signer, [...anchors, ...token.certificates], failures)
    const lists: RevocationList[] = []
    for (const [i, issuer] of chain.slice(1).entries()) {
      const certificate = chain[i] as Profile
      const fetched = await this.#first(
        addressesOf(certificate).lists,
        (it) => readRevocationLists('the answer', it),
        failures,
      )
      lists.push(
        ...newest(
          [...token.lists, ...revocationLists, ...(fetched ?? [])].filter(
            (it) => it.issuer === certificate.issuer && it.isSignedBy(issuer) && isIntact(it),
          ),
        ),
      )
    }
    const certificates = [...token.certificates, ...chain.map(({ x509 }) => x509)]
    const top = chain.at(-1) as Profile
    const nowMs = Math.max(Date.now(), token.timeMs)
    const trust = trustOf(
      { ...token, certificates, lists },
      { anchors: anchors.length > 0 ? anchors : [top.x509], revocationLists: [] },
      nowMs,
    )
    const isWhole = top.subject === top.issuer || anchors.some(({ raw }) => raw.equals(top.x509.raw))
    const { state, why } = revocationOf(chain, lists, { atMs: nowMs, nowMs })
    const lack = !isWhole
      ? `the issuer of ${top.name} is not known (--tsa-trust)`
      : state === 'not-checked' && chain.length > 1
        ? why
        : undefined
    if (lack !== undefined) this.lacks.add([lack, ...failures].join('; '))
    return {
      bytes: openToken(bytes).embedding({
        certificates: certificates.map(({ raw }) => raw),
        lists: lists.map(({ der }) => Buffer.from(der)),
      }),
      expiresMs: Math.min(...chain.map(({ toMs }) => toMs)),
      distrust: state === 'revoked' ? why : trust.state === 'trusted' ? undefined : trust.why,
      awaitsList: lack !== undefined && failures.length > 0,
    }
  }

  async #chainOf(signer: Profile, known: readonly X509Certificate[], failures: string[]): Promise<readonly Profile[]> {
    const chain = [signer]
    for (let last = signer; last.subject !== last.issuer && chain.length < CHAIN_MAX; chain.push(last)) {
      const issuerIn = (all: readonly X509Certificate[] = []): Profile | undefined =>
        all.flatMap((it) => (last.x509.checkIssued(it) && profileOf(it)) || []).find((it) => isSignedBy(last, it))
      const issuer =
        issuerIn(known) ??
        issuerIn(await this.#first(addressesOf(last).issuers, (it) => [new X509Certificate(it)], failures))
      if (issuer === undefined) break
      last = issuer
    }
    return chain
  }

  /** Returns the first answer that can be read. */
  async #first<T>(urls: readonly string[], read: (answer: Buffer) => T, failures: string[]): Promise<T | undefined> {
    for (const url of urls) {
      if (!this.#downloads.has(url)) this.#downloads.set(url, download(url).then(read))
      try {
        return (await this.#downloads.get(url)) as T
      } catch (error) {
        failures.push(`${url}: ${(error as Error).message}`)
      }
    }
    return undefined
  }
}

/** A list that the verifier refuses would spoil the token. */
function isIntact({ der }: RevocationList): boolean {
  try {
    return isWellFormed(parse(der))
  } catch {
    return false
  }
}

/** Returns the newest complete list and the newest delta list of each scope. */
function newest(lists: readonly RevocationList[]): Iterable<RevocationList> {
  const ascending = lists.toSorted((a, b) => a.issuedMs - b.issuedMs)
  return new Map(ascending.map((it) => [`${it.baseNumber === undefined} ${it.scope.id}`, it])).values()
}

function addressesOf({ x509 }: Profile): { readonly issuers: readonly string[]; readonly lists: readonly string[] } {
  const all = [...(AsnConvert.parse(x509.raw, asn.Certificate).tbsCertificate.extensions ?? [])]
  const access = [...(extensionOf(all, asn.id_pe_authorityInfoAccess, asn.AuthorityInfoAccessSyntax) ?? [])]
  const points = [...(extensionOf(all, asn.id_ce_cRLDistributionPoints, asn.CRLDistributionPoints) ?? [])]
  const urlsOf = (names: readonly asn.GeneralName[]): string[] =>
    names
      .map((it) => it.uniformResourceIdentifier ?? '')
      .filter((it) => /^https?:\/\//i.test(it))
      .slice(0, ADDRESSES_MAX)
  return {
    issuers: urlsOf(access.filter((it) => it.accessMethod === asn.id_ad_caIssuers).map((it) => it.accessLocation)),
    lists: urlsOf(points.flatMap((it) => it.distributionPoint?.fullName ?? [])),
  }
}
