import { describe, expect, it } from 'vitest'
import { readListings } from '../../src/apps/fuel/surveys/listings.ts'
import { instrumentPages } from '../../src/apps/meters/instrument-pages.ts'
import { readEach } from '../../src/base/read-each.ts'
import { Distance } from '../support/distance.ts'

describe('readEach', () => {
  const items = Array.from({ length: 500 }, (_, i) => i)

  it('makes 500 reads in 16 round trips, and keeps their order', async () => {
    const distance = new Distance()
    expect(await readEach(items, (it) => distance.answer(-it))).toEqual(items.map((it) => -it))
    expect(distance.trips).toBe(16)
  })

  it('starts no read after a failure', async () => {
    const distance = new Distance()
    const read = (it) => (it === 3 ? Promise.reject(new Error('refused')) : distance.answer(it))
    await expect(readEach(items, read)).rejects.toThrow('refused')
    for (let i = 0; i < 3; i++) await new Promise((resolve) => setImmediate(resolve))
    expect(distance.requests).toBe(31)
  })
})

describe("a region's list of stations", () => {
  const all = Array.from({ length: 10_000 }, (_, i) => ({ station: `north/${10_000 + i}` }))
  const some = all.filter((_, i) => i % 20 === 7).map(({ station }) => station)
  const clientAt = (distance) => ({
    query: (_contract, _query, { after = '' }) =>
      distance.answer({ stations: all.filter(({ station }) => station > after).slice(0, 200) }),
  })

  it.each([
    ['no known station', [], 51],
    ['known stations', some.toReversed(), 7],
    ['stations that are not listed', some.map((it) => `${it}x`), 51],
    ["another region's stations", ['east/1', 'south/1', 'south/2'], 51],
  ])('is read whole and in order with %s', async (_, known, trips) => {
    const distance = new Distance()
    expect(await readListings(clientAt(distance), 'north', known)).toEqual(all)
    expect(distance.trips).toBe(trips)
  })
})

describe('pages of instruments', () => {
  it.each(['b', 'a'])('end with an error if the page after b continues at %s', async (next) => {
    const pages = instrumentPages(async ({ after }) => ({ next: after === undefined ? 'b' : next }))
    await expect(pages.next().then(() => pages.next())).rejects.toMatchObject({ code: 'client/unexpected-answer' })
  })
})
