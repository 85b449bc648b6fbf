import { expect, it } from 'vitest'
import { isAnnounced, isClientSlower, isConclusive } from '../../bench/report/check.ts'
import { spreadOf } from '../../bench/report/figures.ts'

it.each([
  ['accepts an increase of 10 %', [110, 110, 110, 110, 110], false],
  ['ignores two pairs that noise may have spoiled', [150, 700, 101, 99, 105], false],
  ['reports a high median although some pairs are good', [90, 100, 111, 130, 112], true],
  ['does not accept a cost that was not measured', [100, 100, 0, Number.NaN, 0], true],
])('the client CPU cost check %s', async (_, client, expected) => {
  let pairs = 0
  expect(await isClientSlower(async () => (client[pairs++] ?? 100) / 100)).toBe(expected)
  expect(pairs).toBe(client.length)
})

it("the performance check treats a scenario's slowdown as announced only if the newest changelog section lists it", () => {
  const changelog =
    '# Changelog\n\n## 2\n\n- "refuels"\n- **Slower.** "200 clients, signed"\n\n## 1\n\n- **Slower.** "one client"\n'
  const announced = ['refuels', '200 clients', '200 clients, signed', 'one client'].filter((it) =>
    isAnnounced(it, changelog),
  )
  expect(announced).toEqual(['200 clients, signed'])
})

it.each([
  [[], false],
  [[1], false],
  [[1, 1.015], true],
  [[1, 1.02], false],
  [[1.02, 1, 1], false],
  [[1.02, 1, 1, 1], true],
  [[1.02, 1.02], false],
  [[1.02, 1.02, 1], false],
  [[1.02, 1.02, 1.02], true],
  [[1, Number.NaN], false],
  [[1, 1.02, 1, 1.02, 1, 1.02, 1, 1.02, 1], true],
])('given the CPU time ratios %j, the replica check stops measuring: %s', (ratios, expected) => {
  expect(isConclusive(ratios)).toBe(expected)
})

/** Returns the probability that a load fails the check, if each pair exceeds the limit with probability `over`. */
function failureProbability(over: number, ratios: number[] = []): number {
  if (isConclusive(ratios)) return spreadOf(ratios).median > 1.015 ? 1 : 0
  return over * failureProbability(over, [...ratios, 1.03]) + (1 - over) * failureProbability(over, [...ratios, 1])
}

it('the replica check rarely errs if noise puts one pair in ten on the wrong side of the limit', () => {
  // The median of three pairs would err in 2.8 % of cases, in both directions.
  expect(failureProbability(0.1)).toBeLessThan(0.005)
  expect(failureProbability(0.9)).toBeGreaterThan(0.98)
})
