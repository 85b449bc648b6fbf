import { generateKeyPairSync, type KeyPairKeyObjectResult, type X509Certificate } from 'node:crypto'
import {
  bits,
  type CertificatePlan,
  certificate,
  der,
  flag,
  integer,
  type ListPlan,
  type Party,
  point,
  revocationList,
  sequence,
} from './x509.ts'

/** Generates valid chains with their revocation lists, which a case then changes. All keys are made for one run. */

export const DAY_MS = 86_400_000
/** Time at which the chains are judged. */
export const AT_MS = Date.UTC(2026, 5, 1)

export const BASIC = '2.5.29.19!'
export const USAGE = '2.5.29.15!'
export const POINTS = '2.5.29.31'
export const NUMBER = '2.5.29.20'
export const SCOPE = '2.5.29.28!'
/** Numbers of lists do not fit into a float. */
export const FIRST_NUMBER = 2n ** 100n

export const ecKeys = (namedCurve = 'P-256'): KeyPairKeyObjectResult => generateKeyPairSync('ec', { namedCurve })
const KEYS = [ecKeys(), ecKeys(), generateKeyPairSync('ed25519'), ecKeys(), ecKeys('brainpoolP256r1'), ecKeys()]

export const caWith = (pathLength: number): Buffer => sequence(flag(), integer(pathLength))

export interface Plan {
  /** The signer comes first and the anchor last. */
  readonly chain: CertificatePlan[]
  readonly signer: CertificatePlan
  readonly anchor: CertificatePlan
  /** Any certificate below the anchor, with its issuer and the issuer's list. */
  readonly subject: CertificatePlan
  readonly issuer: CertificatePlan
  readonly list: ListPlan
  /** Any certificate between the signer and the anchor. */
  readonly ca: CertificatePlan
  /** One list for each certificate below the anchor. */
  readonly lists: ListPlan[]
  /** Further certificates with their issuers. They come first in the signature. */
  readonly extra: [CertificatePlan, Party][]
}

/** @param below returns a seeded random integer from 0 to below its argument */
export function planChain(below: (bound: number) => number): Plan {
  const pick = <T>(...items: T[]): T => items[below(items.length)] as T
  const [length, firstKey] = [3 + below(3), below(KEYS.length)]
  const chain = Array.from(
    { length },
    (_, at): CertificatePlan => ({
      name: at === 0 ? 'Signer' : `CA ${at}`,
      keys: KEYS[(firstKey + at) % KEYS.length] as KeyPairKeyObjectResult,
      serial: 1 + at + 8 * below(2 ** 20),
      hash: pick('sha256', 'sha384'),
      fromMs: AT_MS - (100 + below(100)) * DAY_MS,
      toMs: AT_MS + (100 + below(100)) * DAY_MS,
      extensions: {
        [BASIC]: at === 0 ? pick(undefined, sequence()) : pick(sequence(flag()), caWith(at - 1), caWith(at)),
        [USAGE]: at === 0 ? pick(undefined, bits([0]), bits([1]), bits([0, 2])) : pick(undefined, bits([5, 6])),
        [POINTS]: sequence(sequence(point(`${at}.crl`))),
        '1.2.3.9': pick(undefined, der(5)),
      },
    }),
  )
  const lists = chain.slice(1).map(
    (issuer, at): ListPlan => ({
      issuer,
      hash: 'sha256',
      issuedMs: AT_MS - (5 + below(5)) * DAY_MS,
      dueMs: AT_MS + (1 + below(5)) * DAY_MS,
      entries: pick([], [{ serial: 8 + 8 * below(2 ** 20), atMs: AT_MS - 20 * DAY_MS, extensions: {} }]),
      extensions: { [NUMBER]: integer(FIRST_NUMBER), [SCOPE]: pick(undefined, sequence(point(`${at}.crl`))) },
    }),
  )
  const at = below(length - 1)
  const of = (index: number): CertificatePlan => chain.at(index) as CertificatePlan
  const roles = { signer: of(0), anchor: of(-1), subject: of(at), issuer: of(at + 1), ca: of(1 + below(length - 2)) }
  return { chain, ...roles, list: lists[at] as ListPlan, lists, extra: [] }
}

export interface Files {
  readonly signer: X509Certificate
  readonly others: readonly X509Certificate[]
  readonly anchor: X509Certificate
  /** PEM. */
  readonly lists: string
}

export function filesOf({ chain, lists, extra }: Plan): Files {
  const all = chain.map((plan, at) => certificate(plan, chain[at + 1] ?? plan))
  return {
    signer: all[0] as X509Certificate,
    others: [...extra.map(([plan, issuer]) => certificate(plan, issuer)), ...all.slice(1, -1)],
    anchor: all.at(-1) as X509Certificate,
    lists: lists.map(revocationList).join(''),
  }
}
