import { nativeSuite } from '../src/base/crypto/native.ts'
import { Payloads } from '../src/base/payloads.ts'
import { encodeFrame } from '../src/protocol/codec/frame.ts'
import { Deflater, unpackFrame } from '../src/replica/common/deflation.ts'
import { restoreData } from '../src/replica/ordering/flow/spreading/erasure-code.ts'
import { cutFrame, isPieceAt } from '../src/replica/ordering/flow/spreading/pieces.ts'
import type { Measure } from './measure.ts'

/** The size of a spread batch on a line of 10 Mbit/s. */
const BATCH_BYTES = 25_000
const BATCH_READINGS = 200

/** Compressing and coding a batch, per megabyte. Coding includes the Merkle tree, and restoring needs every parity piece. */
export async function benchPacking(measure: Measure): Promise<void> {
  const { sha256 } = nativeSuite
  const payloads = new Payloads(1)
  const readings = Array.from({ length: BATCH_READINGS }, () => payloads.text('readings', 0)).join('')
  const frame = encodeFrame({ kind: 'batch', bytes: Buffer.from(readings) })
  const packed = new Deflater().pack(frame)
  await measure('deflate readings, per MB', frame.length / 1e6, () => new Deflater().pack(frame))
  await measure('inflate readings, per MB', frame.length / 1e6, () => unpackFrame(sha256, packed))
  const batch = Buffer.from(payloads.text('random', BATCH_BYTES))
  for (const n of [4, 13, 28]) {
    const code = { pieces: n - 1, needed: n - 1 - Math.floor((n - 1) / 3) }
    const cut = () => cutFrame(sha256, code, { author: 0, view: 0 }, batch)
    const held = [...cut().entries()].slice(-code.needed)
    await measure(`cut into pieces, ${n} replicas, per MB`, BATCH_BYTES / 1e6, cut)
    await measure(`check pieces and restore, ${n} replicas, per MB`, BATCH_BYTES / 1e6, () => {
      const checked = held.filter(([index, piece]) => isPieceAt(sha256, code, piece, index))
      return restoreData(code, new Map(checked.map(([index, { data }]) => [index, data])), BATCH_BYTES)
    })
  }
}
