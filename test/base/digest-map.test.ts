import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { DigestMap } from '../../src/base/digest-map.ts'

/** Most of these share their first seven digits with another. */
const digest = fc.tuple(fc.constantFrom('0000000', 'fffffff', 'a1b2c3d'), fc.nat(3)).map((parts) => parts.join(''))

it('a DigestMap behaves like a Map, even if digests share their prefix', async () => {
  const steps = fc.array(fc.tuple(digest, fc.option(fc.nat(), { freq: 2 }), digest), { size: 'medium' })
  await fc.assert(
    fc.property(steps, (all) => {
      const [map, model] = [new DigestMap(), new Map()]
      for (const [key, value, asked] of all) {
        for (const it of [map, model]) value === null ? it.delete(key) : it.set(key, value)
        expect([map.get(asked), map.has(asked), map.size]).toEqual([model.get(asked), model.has(asked), model.size])
      }
      map.renew()
      expect([[...map], [...map.keys()]]).toEqual([[...model], [...model.keys()]])
    }),
  )
})
