import { expect, it } from 'vitest'
import { isAnnounced, isClientSlower, isMedianWithin } from '../../bench/report/check.js'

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
  [[1], false],
  [[1, 1.015], true],
  [[1, 1.02], false],
  [[1.02, 1, 1], true],
  [[1, Number.NaN], false],
])(
  'isMedianWithin, given the ratios %j from up to three benchmark comparisons and a limit of 1.015, returns %s',
  (ratios, expected) => {
    expect(isMedianWithin(ratios, 3, 1.015)).toBe(expected)
  },
)
