import type { SignatureCheck } from '../../src/apps/bills/index.ts'
import { fromHex } from '../../src/base/bytes.ts'
import { compactSignature, curvePoint } from '../../src/base/crypto/ecdsa.ts'
import { nobleSuite } from '../../src/base/crypto/index.ts'
import { type CryptographicVerdict, checkRecord } from '../../src/metrology/rules/pki/signed-record.ts'

/** Checks the signatures of a series. WebCrypto does that for P-256 many times faster than JavaScript. */

/** The interval between progress reports, in ms. */
const REPORT_MS = 100
/** The number of signatures that WebCrypto checks concurrently. */
const PARALLEL = 64
const HASHES = { sha256: 'SHA-256', sha384: 'SHA-384', sha512: 'SHA-512' } as const

/**
 * Returns the verdict on each signature.
 * @param onProgress may throw to cancel the work
 */
export async function checkSignatures(
  checks: readonly SignatureCheck[],
  onProgress: (done: number, all: number) => void,
): Promise<readonly CryptographicVerdict[]> {
  const distinct = [...new Set(checks.map(({ key }) => key))].filter(({ curve }) => curve === 'p256')
  const keys = new Map(await Promise.all(distinct.map(async (it) => [it, await imported(it.key)] as const)))
  const verdicts: CryptographicVerdict[] = []
  let reportedMs = Number.NEGATIVE_INFINITY
  while (verdicts.length < checks.length) {
    const part = checks.slice(verdicts.length, verdicts.length + PARALLEL)
    const good = await Promise.all(part.map((it) => isGood(keys.get(it.key), it)))
    for (const [index, { key, signed }] of part.entries()) {
      // WebCrypto only confirms good signatures. Every other verdict is that of `checkRecord`.
      verdicts.push(good[index] ? 'good' : checkRecord(nobleSuite, key, signed))
      if (performance.now() - reportedMs < REPORT_MS) continue
      onProgress(verdicts.length, checks.length)
      // Yield to the event loop, so that the browser can repaint.
      await new Promise((resume) => setTimeout(resume))
      reportedMs = performance.now()
    }
  }
  return verdicts
}

/** Imports a P-256 key. Returns `undefined` if that fails or WebCrypto is unavailable, as it is over plain HTTP. */
async function imported(key: string): Promise<CryptoKey | undefined> {
  // Not every browser imports a compressed point.
  const point = fromHex(curvePoint('p256', fromHex(key) ?? new Uint8Array())?.uncompressed ?? '') ?? []
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256' }
  return await crypto.subtle
    ?.importKey('raw', new Uint8Array(point), algorithm, false, ['verify'])
    .catch(() => undefined)
}

async function isGood(key: CryptoKey | undefined, { signed: { seals } }: SignatureCheck): Promise<boolean> {
  if (key === undefined || seals.length === 0) return false
  for (const { scheme, bytes, signature } of seals) {
    if (scheme?.curve !== 'p256' || signature === undefined) return false
    const compact = compactSignature(scheme, signature)
    if (compact === undefined) return false
    const algorithm = { name: 'ECDSA', hash: HASHES[scheme.hash] }
    if (!(await crypto.subtle.verify(algorithm, key, new Uint8Array(compact), new Uint8Array(bytes)))) return false
  }
  return true
}
