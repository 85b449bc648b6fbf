import { expect, it } from 'vitest'
import { slabAllocator } from '../../src/base/slab.ts'

it('the slab allocator returns zeroed, non-overlapping arrays, and takes only small arrays from a shared slab', () => {
  const allocate = slabAllocator(256)
  const arrays = Array.from({ length: 300 }, (_, length) => {
    const bytes = allocate(length)
    expect(bytes).toEqual(new Uint8Array(length))
    expect(bytes.buffer.byteLength).toBe(length <= 32 ? 256 : length)
    return bytes.fill(length)
  })
  for (const bytes of arrays) expect(bytes).toEqual(new Uint8Array(bytes.length).fill(bytes.length))
})
