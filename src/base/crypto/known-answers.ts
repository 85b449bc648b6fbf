import { concatBytes, fromBase64, fromHex, toHex, utf8 } from '../bytes.ts'
import { ECDSA_CURVES, type EcdsaCurve } from './curve-names.ts'
import { CURVES } from './curves.ts'
import type { EcdsaScheme } from './ecdsa.ts'
import { MerkleTree } from './merkle.ts'
import type { CryptoSuite } from './suite.ts'

/** Known-answer tests, which a replica uses to check its machine's cryptography. */

const MESSAGE = utf8('etalon known answer')
const OTHER_MESSAGE = utf8('etalon known answer.')

/** A compressed key and its signature of the message, r || s with low S, in base64. */
const ECDSA: Readonly<Record<EcdsaCurve, { hash: EcdsaScheme['hash']; key: string; signature: string }>> = {
  p256: {
    hash: 'sha256',
    key: 'AvzMXq3SWAAHMdX2xzOSlwAbp3pzWV6trpY6GvchkhRF',
    signature: 'gsHuQ32sEAHbze0d6p6BGKkLJroZi5W+k2auxmlHvAhv28FJ/D3EQmwoaN2k4USkdb/kbx13yyxuilW69SaDug==',
  },
  p384: {
    hash: 'sha384',
    key: 'A12pWen+VefJLHrtB32JvWW3BcNe1cMejLaLf/6LJIS4PAosadgLYnvwO30Q2ezb7g==',
    signature:
      'Q6n15FG5SBfV/5uhejezW0f4xYF9MkdhPFLWbXkmbX2/Zj6QqF9r+MTe5L3xQ8qQYI/xLdZIvrOIdITOfVlN2+F+BlNGz8knfc9qFgQgdS3lp8xsgx/VvGAzmXAIHzaJ',
  },
  p521: {
    hash: 'sha512',
    key: 'AwBE1t/tLmX8GIB/bQpbDxKvyhF5ET46UP3xmQ11n33EhHv4uzts7rmr+lqXWByZ1DMjQ82pT6IpUUz2M/sCm5q4sQ==',
    signature:
      'AUDWrvwfJZvON21un6g6KniIm40iRAw+JcyAa1/ARzebl7IWcWtOdvHT8F1uU9sVzwv9sFvRTDI/yfyPARU43XgeAK+dwFEd8rYYV6FuYFAk/zQ47mIEaywBjDJMCmpm/NbT0A27s+ERpb2U5FRmkqjg6yw1+vYLkp5C4R9hWgTPOj3P',
  },
  secp256k1: {
    hash: 'sha256',
    key: 'AjSEeDsTt36KyA/JkNOVdAvGAstMyO1ehFjgXXkVdRKR',
    signature: 'pcwoxrLxjnvoHZD74LH0Kn1rf+Z2/f2/vWMFKfFZBdpzsN4QlkHVmQUnw68QwhUkPPbxxFQcFcifXn0xPRt2lQ==',
  },
  brainpoolP256r1: {
    hash: 'sha256',
    key: 'AyleBLTA2smjJr25aSQjSw/LULJWN/RJuH3n2njI768e',
    signature: 'VXxzgg7AAThxIW8JR75CtOByzaFIJSOUAvHIDJ6PoSFBlyF6mKDd2hJ8+Jt0GOpWjY0bgdvDfJKLeB3PtA3UNg==',
  },
  brainpoolP384r1: {
    hash: 'sha384',
    key: 'AkdklgIvKIrHrIQAO+GSxKHHgsuy3p/Zyb/KqK7KStMOOD3xx5xZOfatERkUMPyj1Q==',
    signature:
      'f32J1aSWqBIKMmDGd8hLzWRDq+AMSVnii2u9xWrrWMeAVkpNphFaYAYwqu0v/bRTJ/GRqwWrv/wSS36jIn25epFxNvVJo0Sx2YWjOB8ls3+dHiVOEEyDvF+Hsix15xeS',
  },
  brainpoolP512r1: {
    hash: 'sha512',
    key: 'A6AYmylB5MNvkQK1dsIZmRVJfYcd03MEYc+/I7/4IgUzzJeCbtD2jPPmw4VCjpIVruwEteJWr5YG6v/Hsy+A9Go=',
    signature:
      'gHLI4mzfYB3jgHBH79WMyEhwD1aEdMY/OcqHBcS0jRH/INElDYcWAKSIXQO7aJiE4+hG+d1cuTmVhbXvp86O9EnsDCroUBM4RKBNxzykrD3n2anJGgk7nd3E28FUZXGmsAZ+HLCJdEEqctMAjg+SFgioYB/DWuE4TEgqJG5ayDY=',
  },
  secp192r1: {
    hash: 'sha256',
    key: 'A0LuM3CvVnK/5xOq7MkMwjDBy7yV/J40xQ==',
    signature: '7BCOR1scAbu4BY4AbRzy+YgULYKkGRZ0IhmlPErx2wqPMUawtHZX5LhnVuNwKAyh',
  },
  secp192k1: {
    hash: 'sha256',
    key: 'AjNhTJpUjK2w3sH312lL0HzwkfilF21EYw==',
    signature: '7mevf+CTmD/YNM5s6lewpZT4uQQUXXHhODrnzqc034NM4ghzrcilUAXDvvzUz63K',
  },
}

const ED25519_KEY = '6kpsY+KcUgq+9VB7Ey7F+ZVHdq6+vnuSQh7qaRRG0iw='
const ED25519_SIGNATURE = 'HXcnArS/aSdlAkRGZ6IJWLFfYRFQPKApxsD0wmnTYo8Zr7GrLS8AeLKk5ad/8lOU/ZG/bGWAjQHLpnpXJ3I9BA=='
/** The same signature with its scalar S replaced by S + L, where L is the group order. Only lax verifiers accept it. */
const ED25519_UNREDUCED = 'HXcnArS/aSdlAkRGZ6IJWLFfYRFQPKApxsD0wmnTYo8Gg6cISJIS0IhB3Upe7DKp/ZG/bGWAjQHLpnpXJ3I9FA=='

const bytes = (base64: string): Uint8Array => fromBase64(base64) as Uint8Array

/** A signature that a correct implementation accepts. */
export interface GoodSignature {
  readonly scheme: EcdsaScheme
  readonly key: Uint8Array
  readonly message: Uint8Array
  readonly signature: Uint8Array
}

export function goodSignature(curve: EcdsaCurve): GoodSignature {
  const { hash, key, signature } = ECDSA[curve]
  return {
    scheme: { curve, hash, encoding: 'compact' },
    key: bytes(key),
    message: MESSAGE,
    signature: bytes(signature),
  }
}

/** Returns the equally valid signature r || n - s. */
function withHighS({ scheme, signature }: GoodSignature): Uint8Array {
  const { order, bytes: length } = CURVES[scheme.curve]
  const s = BigInt(`0x${toHex(order)}`) - BigInt(`0x${toHex(signature.subarray(length))}`)
  return concatBytes(signature.subarray(0, length), fromHex(s.toString(16).padStart(2 * length, '0')) as Uint8Array)
}

/**
 * Returns one leaf of each length from 0 to 130 bytes, shuffled so that neighbours often need different numbers of
 * SHA-256 blocks.
 */
const mixedLeaves = (): Uint8Array[] =>
  Array.from({ length: 131 }, (_, leaf) => Uint8Array.from({ length: (leaf * 47) % 131 }, (_, i) => leaf + i))
const MIXED_ROOT = '185e0fac04fd044858492710b44526e3d869a180f61dcddc2a289ba7848b227c'

/** What is tested, and a function that returns whether the result is right. */
export type KnownAnswer = readonly [what: string, isRight: () => boolean]

export function cryptoAnswers(suite: CryptoSuite): readonly KnownAnswer[] {
  const ed25519 = (message: Uint8Array, signature: string): boolean =>
    suite.verifyEd25519(bytes(ED25519_KEY), message, bytes(signature))
  const neutral = Uint8Array.from({ length: 64 }, (_, i) => (i === 0 ? 1 : 0))
  const p256 = goodSignature('p256')
  return [
    [
      'SHA-256 of a short input',
      () => toHex(suite.sha256(MESSAGE)) === '390b8b8e1823e976f4db65f08bc5018f7ee81bd67f34f2dd269d6e8ea92d7c32',
    ],
    [
      'SHA-256 of a long input',
      () =>
        toHex(suite.sha256(new Uint8Array(2_000))) ===
        '2da42fb1d7bd8524e83d5a1e332bad697c8769ba430770a19bec630eb8ffcaa8',
    ],
    ['SHA-256 of many inputs at once', () => toHex(MerkleTree.ofData(suite.sha256, mixedLeaves()).root) === MIXED_ROOT],
    ['a good Ed25519 signature', () => ed25519(MESSAGE, ED25519_SIGNATURE)],
    ['a bad Ed25519 signature', () => !ed25519(OTHER_MESSAGE, ED25519_SIGNATURE)],
    ['an Ed25519 signature with unreduced S', () => !ed25519(MESSAGE, ED25519_UNREDUCED)],
    ['an Ed25519 key of small order', () => !suite.verifyEd25519(neutral.subarray(0, 32), MESSAGE, neutral)],
    ["a member's P-256 signature", () => suite.verifyP256(p256.key, MESSAGE, p256.signature)],
    ["a member's P-256 signature with high S", () => !suite.verifyP256(p256.key, MESSAGE, withHighS(p256))],
    ...ECDSA_CURVES.flatMap((curve): KnownAnswer[] => {
      const good = goodSignature(curve)
      const { scheme, key, signature } = good
      return [
        // Test with a high-S signature. Instruments produce them half the time, and a strict verifier would reject
        // them.
        [`a good signature on ${curve}`, () => suite.verifyEcdsa(scheme, key, MESSAGE, withHighS(good))],
        [`a bad signature on ${curve}`, () => !suite.verifyEcdsa(scheme, key, OTHER_MESSAGE, signature)],
      ]
    }),
  ]
}
