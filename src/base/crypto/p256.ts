import { compareBytes, fromHex } from '../bytes.ts'
import { type CurvePoint, curvePoint, isCompactSignature } from './ecdsa.ts'

/** P-256 signatures of organization members: r || s with low S. */

const HALF_ORDER = fromHex('7fffffff800000007fffffffffffffffde737d56d38bcf4279dce5617e3192a8', 32) as Uint8Array

/** Returns true when r || s has 64 bytes, 0 < r < n and 0 < s <= n/2. */
export function isLowSignature(compact: Uint8Array): boolean {
  return isCompactSignature('p256', compact) && compareBytes(compact.subarray(32), HALF_ORDER) <= 0
}

/**
 * Parses a compressed or uncompressed point of the curve. Returns `undefined` if it is malformed or not on the curve. A
 * compressed point takes about 1 ms.
 */
export function p256Point(encoded: Uint8Array): CurvePoint | undefined {
  return curvePoint('p256', encoded)
}
