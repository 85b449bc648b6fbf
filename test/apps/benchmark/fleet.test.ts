import { expect, it } from 'vitest'
import { Fleet } from '../../../src/apps/benchmark/fleet.ts'

it.each([1, 127, 254, 1_000])('a simulated fleet of %i meters picks each meter exactly once per round', (meters) => {
  const fleet = new Fleet({ meters, curve: 'p256', format: 'ocmf' })
  const round = Array.from({ length: meters }, (_, turn) => fleet.meterAt(turn))
  expect(new Set(round).size).toBe(meters)
})
