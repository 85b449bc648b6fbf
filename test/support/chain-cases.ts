import { generateKeyPairSync } from 'node:crypto'
import {
  AT_MS,
  BASIC,
  caWith,
  DAY_MS,
  ecKeys,
  FIRST_NUMBER,
  NUMBER,
  type Plan,
  POINTS,
  SCOPE,
  USAGE,
} from './chains.ts'
import {
  bits,
  type CertificatePlan,
  der,
  type Extensions,
  flag,
  generalizedTime,
  type Hash,
  integer,
  type ListPlan,
  name,
  oid,
  point,
  sequence,
} from './x509.ts'

/** Changes to a valid chain and its lists, with the verdict that each one must get. */

/** `unknown`: the signer is trusted, but the lists do not show whether the chain is revoked. */
export type Verdict = 'good' | 'not-trusted' | 'revoked' | 'unknown'

export type Case = readonly [
  title: string,
  verdict: Verdict,
  /** Part of the reason in the report. */
  why: string,
  change: (plan: Plan) => unknown,
  /** A deliberate difference from `openssl verify`. */
  difference?: { readonly openssl: Verdict; readonly because: string },
]

const RSA = generateKeyPairSync('rsa', { modulusLength: 2048 })
const SHORT_RSA = generateKeyPairSync('rsa', { modulusLength: 1024 })
const OTHER_KEYS = ecKeys()
const [KEY_COMPROMISE, HOLD, REMOVE] = [1, 6, 8]
const UNKNOWN: Extensions = { '1.2.3.4!': der(5) }
const FINE = 'no certificate of the chain is revoked'

const days = (count: number): number => AT_MS + count * DAY_MS
const set = <T extends object>(target: T, values: Partial<T>): T => Object.assign(target, values)
const extend = (target: { extensions: Extensions }, more: Extensions): unknown => set(target.extensions, more)
const scope = (list: ListPlan, ...fields: Buffer[]): unknown => extend(list, { [SCOPE]: sequence(...fields) })
const reason = (code: number): Extensions => ({ '2.5.29.21': der(10, Buffer.of(code)) })
const purpose = (id: string): Extensions => ({ '2.5.29.37': sequence(oid(id)) })
const issuedBy = (issuer: string): Extensions => ({ '2.5.29.29!': sequence(der(0xa4, name(issuer))) })
const drop = (plan: Plan): unknown => plan.lists.splice(plan.lists.indexOf(plan.list), 1)
const signWith = (hash: Hash) => (p: Plan) => [set(p.issuer, { keys: RSA }), set(p.subject, { hash })]

function enter(list: ListPlan, { serial }: { serial: number }, extensions: Extensions = {}, atMs = days(-20)): void {
  list.entries.push({ serial, atMs, extensions })
}

/** Adds a newer list of the same issuer and scope. */
function addList({ list, lists }: Plan, more: Extensions = {}): ListPlan {
  const extensions = { ...list.extensions, [NUMBER]: integer(FIRST_NUMBER + 2n), ...more }
  const added = { ...list, issuedMs: days(-1), dueMs: days(1), entries: [], extensions }
  lists.push(added)
  return added
}

function addDelta(plan: Plan, baseNumber = FIRST_NUMBER): ListPlan {
  const delta = addList(plan, { '2.5.29.27!': integer(baseNumber) })
  extend(plan.list, { '2.5.29.46': sequence(sequence(point('delta.crl'))) })
  return delta
}

/** Gives the signer's CA a second key, which its first key certifies. That CA allows no further CAs. */
function changeKey({ chain, lists }: Plan): void {
  const old = chain[1] as CertificatePlan
  extend(old, { [BASIC]: caWith(0) })
  const renewed = { ...old, keys: OTHER_KEYS, serial: 7, extensions: { ...old.extensions, [POINTS]: undefined } }
  chain.splice(1, 0, renewed)
  const [first] = lists as [ListPlan]
  lists.push({ ...first, extensions: {} })
  first.issuer = renewed
}

/** Puts another certificate for the name and key of a CA in front of the good one. */
function addTwin({ chain, ca, extra }: Plan, values: Partial<CertificatePlan>): void {
  extra.push([{ ...ca, serial: 7, ...values }, chain[chain.indexOf(ca) + 1] as CertificatePlan])
}

const FIRST_ONLY = { openssl: 'not-trusted', because: 'it tries no other chain after a fault' } as const

// biome-ignore format: one case per line
export const CHAIN_CASES: readonly Case[] = [
  ['no change', 'good', FINE, () => undefined],
  ['an exceeded path length', 'not-trusted', 'allows a path length of', (p) => extend(p.anchor, { [BASIC]: caWith(p.chain.length - 3) })],
  ['a self-issued CA, which does not count for the path length', 'good', FINE, changeKey],
  ['an issuer that is no CA', 'not-trusted', 'not a CA certificate', (p) => extend(p.ca, { [BASIC]: sequence() })],
  ['an issuer without basic constraints', 'not-trusted', 'not a CA certificate', (p) => extend(p.ca, { [BASIC]: undefined })],
  ['an issuer without keyCertSign', 'not-trusted', 'signing certificates', (p) => extend(p.issuer, { [USAGE]: bits([0, 6]) })],
  ['a signer that may only encrypt', 'not-trusted', 'does not allow signatures', (p) => extend(p.signer, { [USAGE]: bits([2, 4, 8]) })],
  ['a signer for TLS servers', 'not-trusted', 'extended key usage', (p) => extend(p.signer, purpose('1.3.6.1.5.5.7.3.1'))],
  ['a signer for e-mail', 'good', FINE, (p) => extend(p.signer, purpose('1.3.6.1.5.5.7.3.4'))],
  ['a signer for documents', 'good', FINE, (p) => extend(p.signer, purpose('1.3.6.1.5.5.7.3.36')), { openssl: 'not-trusted', because: 'it has no purpose for documents' }],
  ['an unknown critical extension of the signer', 'not-trusted', 'critical extension 1.2.3.4', (p) => extend(p.signer, UNKNOWN)],
  ['an unknown critical extension of a CA', 'not-trusted', 'critical extension 1.2.3.4', (p) => extend(p.ca, UNKNOWN)],
  ['an unknown critical extension of the anchor', 'not-trusted', 'critical extension 1.2.3.4', (p) => extend(p.anchor, UNKNOWN)],
  ['a repeated extension', 'not-trusted', 'duplicate extension', (p) => extend(p.signer, { [USAGE]: bits([0]), '2.5.29.15': bits([2]) })],
  ['a damaged extension', 'not-trusted', 'damaged', (p) => extend(p.signer, { [USAGE]: der(5) })],
  ['a critical policy', 'good', FINE, (p) => extend(p.subject, { '2.5.29.32!': sequence(sequence(oid('1.2.3.5'))) })],
  ['a required policy', 'not-trusted', 'requires a policy', (p) => extend(p.ca, { '2.5.29.36!': sequence(der(0x80, Buffer.of(0))) }), { openssl: 'good', because: 'it ignores policies by default' }],
  ['name constraints', 'not-trusted', 'name constraints', (p) => extend(p.ca, { '2.5.29.30!': sequence(der(0xa1, sequence(der(0x82, Buffer.from('x.example'))))) }), { openssl: 'good', because: 'it evaluates them' }],
  ['RSA', 'good', FINE, signWith('sha256')],
  ['RSA-PSS', 'good', FINE, signWith('pss-sha256')],
  ['MD5', 'not-trusted', 'weak hash MD5', signWith('md5')],
  ['SHA-1 with RSA', 'not-trusted', 'weak hash SHA-1', signWith('sha1')],
  ['SHA-1 with RSA-PSS', 'not-trusted', 'weak hash SHA-1', signWith('pss-sha1')],
  ['SHA-1 with ECDSA', 'not-trusted', 'weak hash SHA-1', (p) => [set(p.issuer, { keys: OTHER_KEYS }), set(p.subject, { hash: 'sha1' })]],
  ['SHA-1 on the anchor itself', 'good', FINE, (p) => set(p.anchor, { keys: RSA, hash: 'sha1' })],
  ['a short RSA key', 'not-trusted', 'weak key of 1024 bits', (p) => set(p.subject, { keys: SHORT_RSA })],
  ['a short RSA key of the anchor', 'not-trusted', 'weak key of 1024 bits', (p) => set(p.anchor, { keys: SHORT_RSA })],
  ['a small curve', 'not-trusted', 'weak key of 192 bits', (p) => set(p.subject, { keys: ecKeys('prime192v1') })],
  ['an expired certificate', 'not-trusted', 'was valid from', (p) => set(p.subject, { toMs: days(-1) })],
  ['a future certificate', 'not-trusted', 'was valid from', (p) => set(p.issuer, { fromMs: days(1) })],
  ['an expired twin of a CA', 'good', FINE, (p) => addTwin(p, { toMs: days(-1) })],
  ['a twin of a CA with an unknown critical extension', 'good', FINE, (p) => addTwin(p, { extensions: { ...p.ca.extensions, ...UNKNOWN } }), FIRST_ONLY],
  ['a revoked twin of a CA', 'good', FINE, (p) => [addTwin(p, {}), enter(p.lists[p.chain.indexOf(p.ca)] as ListPlan, { serial: 7 })], { ...FIRST_ONLY, openssl: 'revoked' }],
]

// biome-ignore format: one case per line
export const LIST_CASES: readonly Case[] = [
  ['an entry', 'revoked', 'is revoked as of', (p) => enter(p.list, p.subject)],
  ['no list', 'unknown', 'was given (--crl)', drop],
  ['a list of another name', 'unknown', 'was given (--crl)', (p) => set(p.list, { issuer: { ...p.issuer, name: 'Other' } })],
  ['a list whose name differs in case and spaces', 'good', FINE, (p) => set(p.list, { issuer: { ...p.issuer, name: p.issuer.name.replace('CA', ' ca ') } })],
  ['a list of another key', 'unknown', 'not signed with the key', (p) => [enter(p.list, p.subject), set(p.list, { issuer: { ...p.issuer, keys: OTHER_KEYS } })]],
  ['an issuer without cRLSign', 'unknown', 'may not sign lists', (p) => extend(p.issuer, { [USAGE]: bits([5]) })],
  ['a list with SHA-1', 'unknown', 'weak hash SHA-1', (p) => [set(p.issuer, { keys: RSA }), set(p.list, { hash: 'sha1' })], { openssl: 'good', because: 'its security level does not apply to lists' }],
  ['an outdated list', 'unknown', 'says nothing about the time after', (p) => set(p.list, { dueMs: days(-1) })],
  ['a list without nextUpdate', 'unknown', 'says nothing about the time after', (p) => set(p.list, { dueMs: undefined }), { openssl: 'good', because: 'it takes such a list as current forever' }],
  ['an entry in a list without nextUpdate', 'revoked', 'is revoked as of', (p) => enter(set(p.list, { dueMs: undefined }), p.subject)],
  ['a future list', 'unknown', 'in the future', (p) => set(p.list, { issuedMs: days(1), dueMs: days(2) })],
  ['an entry in an outdated list', 'revoked', 'is revoked as of', (p) => enter(set(p.list, { dueMs: days(-1) }), p.subject), { openssl: 'unknown', because: 'it reads only current lists, although a revocation is final' }],
  ['another distribution point', 'unknown', 'another distribution point', (p) => scope(p.list, point('other.crl'))],
  ['a distribution point that the certificate lacks', 'unknown', 'another distribution point', (p) => [scope(p.list, point('other.crl')), extend(p.subject, { [POINTS]: undefined })]],
  ['an entry at another distribution point', 'revoked', 'is revoked as of', (p) => [scope(p.list, point('other.crl')), enter(p.list, p.subject)], { openssl: 'unknown', because: 'it reads only lists in scope, although a serial number is unique' }],
  ['a list for CAs only', 'unknown', 'covers only CAs', (p) => scope(p.lists[0] as ListPlan, flag(0x82))],
  ['a list for users only', 'unknown', 'covers no CAs', (p) => scope(p.lists[1] as ListPlan, flag(0x81))],
  ['lists for users and for CAs', 'good', FINE, (p) => p.lists.map((list, at) => scope(list, flag(at === 0 ? 0x81 : 0x82)))],
  ['a list for attribute certificates', 'unknown', 'attribute certificates', (p) => scope(p.list, flag(0x85))],
  ['a list for some reasons', 'unknown', 'only some reasons', (p) => scope(p.list, bits([1, 2], 0x83))],
  ['a point for some reasons', 'unknown', 'only some reasons', (p) => [scope(p.list, point('a.crl')), extend(p.subject, { [POINTS]: sequence(sequence(point('a.crl'), bits([1], 0x81))) })]],
  ['two lists for all reasons', 'good', FINE, (p) => [scope(p.list, bits([0, 1, 2], 0x83)), scope(addList(p), bits([3, 4, 5, 6, 7, 8], 0x83))]],
  ['an indirect list that names the issuer', 'revoked', 'is revoked as of', (p) => [scope(p.list, flag(0x84)), enter(p.list, { serial: 7 }, issuedBy('Other')), enter(p.list, p.subject, issuedBy(p.issuer.name))]],
  ['an indirect list with the serial number of another issuer', 'good', FINE, (p) => [scope(p.list, flag(0x84)), enter(p.list, { serial: 7 }, issuedBy('Other')), enter(p.list, p.subject)]],
  ['an unknown critical extension of a list', 'unknown', 'critical extension 1.2.3.4', (p) => extend(p.list, UNKNOWN)],
  ['an unknown critical extension of an entry', 'unknown', 'an entry that has the unknown', (p) => enter(p.list, { serial: 7 }, UNKNOWN)],
  ['a lone delta list', 'unknown', 'is a delta list', (p) => [addDelta(p), drop(p)]],
  ['an empty delta list', 'good', FINE, addDelta],
  ['an entry in a delta list', 'revoked', 'is revoked as of', (p) => enter(addDelta(p), p.subject)],
  ['a delta list for an outdated list', 'good', FINE, (p) => [addDelta(p), set(p.list, { dueMs: days(-2) })]],
  ['a delta list for a missing list', 'unknown', 'says nothing about the time after', (p) => [addDelta(p, FIRST_NUMBER + 1n), set(p.list, { dueMs: days(-2) })]],
  ['a hold', 'revoked', 'is on hold', (p) => enter(p.list, p.subject, reason(HOLD))],
  ['a hold and an empty delta list', 'revoked', 'is on hold', (p) => [enter(p.list, p.subject, reason(HOLD)), addDelta(p)]],
  ['a hold that a delta list removes', 'good', FINE, (p) => [enter(p.list, p.subject, reason(HOLD)), enter(addDelta(p), p.subject, reason(REMOVE))]],
  ['a hold that a newer list omits', 'good', FINE, (p) => [enter(p.list, p.subject, reason(HOLD)), addList(p)]],
  ['a compromise that a delta list removes', 'revoked', 'is revoked as of', (p) => [enter(p.list, p.subject, reason(KEY_COMPROMISE)), enter(addDelta(p), p.subject, reason(REMOVE))], { openssl: 'good', because: 'it lets removeFromCRL end any revocation, not only a hold' }],
  ['a later revocation', 'good', FINE, (p) => enter(p.list, p.subject, {}, days(1)), { openssl: 'revoked', because: 'it ignores the date of a revocation' }],
  ['a later revocation with an earlier invalidity date', 'revoked', 'as of 2026-05-29', (p) => enter(p.list, p.subject, { '2.5.29.24': generalizedTime(days(-3)) }, days(1))],
]
