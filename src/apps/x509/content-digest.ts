import { createHash } from 'node:crypto'
import type { AlgorithmIdentifier } from '@peculiar/asn1-x509'
import { DIGESTS } from './algorithms.ts'
import { der, TAG } from './der.ts'
import type { ParameterSet } from './post-quantum.ts'

/** The digests with which a CMS signature may cover its content. */

const NIST = '2.16.840.1.101.3.4.2'

/**
 * In CMS, SHAKE has a fixed output length (RFC 8702), which is twice Node's default. Each function has a second
 * identifier, whose parameter states the length in bits (RFC 8419).
 */
const SHAKES = [
  { hash: 'shake128', outputLength: 32, id: `${NIST}.11`, idWithLength: `${NIST}.17` },
  { hash: 'shake256', outputLength: 64, id: `${NIST}.12`, idWithLength: `${NIST}.18` },
]

/**
 * @param set the signature's parameter set, if it is post-quantum. Only those may use SHAKE.
 * @returns `undefined` if the algorithm is unsupported, or too weak for the parameter set
 */
export function contentDigestOf(
  identifier: AlgorithmIdentifier,
  content: Uint8Array,
  set: ParameterSet | undefined,
): Buffer | undefined {
  const { algorithm } = identifier
  const hash = DIGESTS[algorithm]
  const digest = hash === undefined ? set && shakeOf(identifier, content) : createHash(hash).update(content).digest()
  return digest !== undefined && digest.length >= (set?.digestBytesMin ?? 0) ? digest : undefined
}

function shakeOf({ algorithm, parameters }: AlgorithmIdentifier, content: Uint8Array): Buffer | undefined {
  const shake = SHAKES.find(({ id, idWithLength, outputLength }) => {
    if (parameters === undefined) return algorithm === id
    const bits = der(TAG.integer, [Buffer.of((8 * outputLength) >> 8, 0)])
    return algorithm === idWithLength && parameters !== null && bits.equals(Buffer.from(parameters))
  })
  return shake && createHash(shake.hash, { outputLength: shake.outputLength }).update(content).digest()
}
