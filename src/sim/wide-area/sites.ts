import type { Random } from '../../base/random.ts'
import type { SimNetwork } from '../network.ts'

/** Each region is a square, whose side length is given as a one-way delay in ms. */
export const REGION_SIDES_MS = { lan: 0, europe: 30, world: 150 } as const

export type Region = keyof typeof REGION_SIDES_MS

const GRID = 1_000

/** Places every machine at a random point of a region. A link's one-way delay is 1 ms plus the distance. */
export function placeSites(network: SimNetwork, region: Region, random: Random): void {
  const coordinate = (): number => random.below(GRID) / GRID
  const sites = Array.from({ length: network.machines }, () => ({ x: coordinate(), y: coordinate() }))
  for (const [from, a] of sites.entries()) {
    for (const [to, b] of sites.entries()) {
      network.quality(from, to).delayMs = 1 + Math.round(REGION_SIDES_MS[region] * Math.hypot(a.x - b.x, a.y - b.y))
    }
  }
}
