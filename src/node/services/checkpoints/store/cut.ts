import { setImmediate } from 'node:timers/promises'
import type { Digest } from '../../../../protocol/types/index.ts'
import { type Tagged, taggedBuffer } from './chunk-folder.ts'
import { CHECKPOINT_BYTES_MAX, CHUNK_TAG } from './format.ts'

/** Time after which reading small parts yields to the event loop, in ms. */
const SLICE_MS = 2

export interface Cut {
  readonly names: readonly Digest[]
  readonly size: number
}

/**
 * Cuts bytes into chunks, through a single buffer.
 * @param store returns the chunk's name. The buffer is reused afterwards
 * @throws RangeError beyond `CHECKPOINT_BYTES_MAX`
 */
export async function cut(
  parts: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  chunkBytes: number,
  signal: AbortSignal,
  store: (tagged: Tagged) => Promise<Digest>,
): Promise<Cut> {
  const buffer = taggedBuffer(chunkBytes)
  const names: Digest[] = []
  let filled = CHUNK_TAG.length
  let size = 0
  let yieldedMs = performance.now()
  for await (const part of parts) {
    signal.throwIfAborted()
    const { length } = part
    size += length
    if (size > CHECKPOINT_BYTES_MAX) throw new RangeError(`it has more than ${CHECKPOINT_BYTES_MAX} bytes`)
    for (let at = 0; at < length;) {
      // Otherwise a transferred buffer would leave bytes of the previous chunk in this one.
      if (part.length !== length) throw new RangeError('a part was resized while it was being stored')
      const count = Math.min(length - at, buffer.length - filled)
      buffer.set(count === length ? part : part.subarray(at, at + count), filled)
      at += count
      filled += count
      if (filled < buffer.length) continue
      names.push(await store(buffer))
      signal.throwIfAborted()
      filled = CHUNK_TAG.length
    }
    // A generator that does no I/O would run for a whole chunk without a turn of the event loop.
    if (performance.now() - yieldedMs < SLICE_MS) continue
    await setImmediate()
    yieldedMs = performance.now()
  }
  if (filled > CHUNK_TAG.length) names.push(await store(buffer.subarray(0, filled)))
  return { names, size }
}
