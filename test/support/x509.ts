import { constants, createHash, type KeyPairKeyObjectResult, sign, X509Certificate } from 'node:crypto'

/** Writes certificates and revocation lists in DER, also faulty ones. It shares no code with the reader. */

export function der(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts)
  const size = unsigned(body.length)
  return Buffer.concat([Buffer.of(tag, ...(body.length < 0x80 ? [body.length] : [0x80 + size.length, ...size])), body])
}

function unsigned(value: number | bigint): Buffer {
  const hex = value.toString(16)
  return Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, 'hex')
}

export const sequence = (...parts: readonly Uint8Array[]): Buffer => der(0x30, ...parts)

export function integer(value: number | bigint): Buffer {
  const bytes = unsigned(value)
  return der(2, (bytes[0] ?? 0) < 0x80 ? bytes : Buffer.of(0, ...bytes))
}

export function oid(text: string): Buffer {
  const [first = 0, second = 0, ...rest] = text.split('.').map(Number)
  const digits = (n: number, more: number): number[] => [...(n < 0x80 ? [] : digits(n >> 7, 0x80)), (n & 0x7f) | more]
  return der(6, Buffer.from([first * 40 + second, ...rest].flatMap((n) => digits(n, 0))))
}

/** A bit string in which the bits with these numbers, 0 to 8, are set. */
export function bits(set: readonly number[], tag = 3): Buffer {
  const last = Math.max(...set)
  const value = set.reduce((sum, at) => sum | (0x8000 >> at), 0)
  return der(tag, Buffer.of(7 - (last % 8), value >> 8, ...(last < 8 ? [] : [value & 0xff])))
}

const digitsOf = (ms: number): string => new Date(ms).toISOString().replace(/[-:T]|\.\d+/g, '')
const time = (ms: number): Buffer => der(0x17, Buffer.from(digitsOf(ms).slice(2)))
export const generalizedTime = (ms: number): Buffer => der(0x18, Buffer.from(digitsOf(ms)))
export const flag = (tag = 1): Buffer => der(tag, Buffer.of(0xff))
export const name = (text: string): Buffer => sequence(der(0x31, sequence(oid('2.5.4.3'), der(12, Buffer.from(text)))))
export const point = (file: string): Buffer => der(0xa0, der(0xa0, der(0x86, Buffer.from(`http://ca.example/${file}`))))

/** Values by object identifier. A trailing `!` marks a critical extension. */
export type Extensions = Record<string, Buffer | undefined>

function extensions(all: Extensions): Buffer[] {
  const items = Object.entries(all).flatMap(([id, value]) =>
    value === undefined ? [] : sequence(oid(id.replace('!', '')), ...(id.endsWith('!') ? [flag()] : []), der(4, value)),
  )
  return items.length === 0 ? [] : [sequence(...items)]
}

export type Hash = 'md5' | 'sha1' | 'sha256' | 'sha384' | 'pss-sha1' | 'pss-sha256'

function algorithmOf({ publicKey }: KeyPairKeyObjectResult, hash: Hash): Buffer {
  if (publicKey.asymmetricKeyType === 'ed25519') return sequence(oid('1.3.101.112'))
  if (publicKey.asymmetricKeyType === 'ec') {
    return sequence(oid(`1.2.840.10045.4.${{ sha1: '1', sha256: '3.2', sha384: '3.3' }[hash as string]}`))
  }
  const rsa = (n: number): Buffer => oid(`1.2.840.113549.1.1.${n}`)
  if (hash === 'pss-sha1') return sequence(rsa(10), sequence())
  if (hash !== 'pss-sha256') return sequence(rsa({ md5: 4, sha1: 5, sha256: 11, sha384: 12 }[hash]), der(5))
  const sha256 = sequence(oid('2.16.840.1.101.3.4.2.1'), der(5))
  return sequence(rsa(10), sequence(der(0xa0, sha256), der(0xa1, sequence(rsa(8), sha256))))
}

function signed(body: Buffer, keys: KeyPairKeyObjectResult, hash: Hash): Buffer {
  const padding = hash.startsWith('pss') ? { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: 20 } : {}
  const digest = keys.publicKey.asymmetricKeyType === 'ed25519' ? null : hash.replace('pss-', '')
  const signature = sign(digest, body, { key: keys.privateKey, ...padding })
  return sequence(body, algorithmOf(keys, hash), der(3, Buffer.of(0), signature))
}

export interface Party {
  name: string
  keys: KeyPairKeyObjectResult
}

export interface CertificatePlan extends Party {
  serial: number
  hash: Hash
  fromMs: number
  toMs: number
  extensions: Extensions
}

const exported = new WeakMap<KeyPairKeyObjectResult, Buffer>()

/** Remembers its results, because an export is slow. */
function publicKeyOf({ keys }: Party): Buffer {
  const key = exported.get(keys) ?? keys.publicKey.export({ type: 'spki', format: 'der' })
  exported.set(keys, key)
  return key
}

const keyIdOf = (party: Party): Buffer => createHash('sha1').update(publicKeyOf(party)).digest()
const authorityOf = (issuer: Party): Extensions => ({ '2.5.29.35': sequence(der(0x80, keyIdOf(issuer))) })

export function certificate(plan: CertificatePlan, issuer: Party): X509Certificate {
  const body = sequence(
    der(0xa0, integer(2)),
    integer(plan.serial),
    algorithmOf(issuer.keys, plan.hash),
    name(issuer.name),
    sequence(time(plan.fromMs), time(plan.toMs)),
    name(plan.name),
    publicKeyOf(plan),
    der(0xa3, ...extensions({ '2.5.29.14': der(4, keyIdOf(plan)), ...authorityOf(issuer), ...plan.extensions })),
  )
  return new X509Certificate(signed(body, issuer.keys, plan.hash))
}

export interface ListPlan {
  issuer: Party
  hash: Hash
  issuedMs: number
  dueMs: number | undefined
  entries: { serial: number; atMs: number; extensions: Extensions }[]
  extensions: Extensions
}

/** Returns a revocation list in PEM. */
export function revocationList({ issuer, hash, issuedMs, dueMs, entries, extensions: own }: ListPlan): string {
  const revoked = entries.map((it) => sequence(integer(it.serial), time(it.atMs), ...extensions(it.extensions)))
  const body = sequence(
    integer(1),
    algorithmOf(issuer.keys, hash),
    name(issuer.name),
    time(issuedMs),
    ...(dueMs === undefined ? [] : [time(dueMs)]),
    ...(revoked.length === 0 ? [] : [sequence(...revoked)]),
    der(0xa0, ...extensions({ ...authorityOf(issuer), ...own })),
  )
  const lines =
    signed(body, issuer.keys, hash)
      .toString('base64')
      .match(/.{1,64}/g) ?? []
  return `-----BEGIN X509 CRL-----\n${lines.join('\n')}\n-----END X509 CRL-----\n`
}
