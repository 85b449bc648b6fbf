import { expect, it } from 'vitest'
import { isAnnounced, regressions } from '../../bench/report/check.js'

const BEFORE = { cpuMicrosPerTxReplica: 100, cpuMicrosPerTxClient: 100, cpuMicrosPerBlockReplica: 100 }

it.each([
  ['accepts 10 % more after one pair', [110], []],
  ['repeats a pair that noise may have spoiled', [150, 120, 101], []],
  ['reports a cost that is too high in six pairs', [111, 150, 120, 130, 700, 112], ['cpuMicrosPerTxClient']],
  ['does not accept a cost that was not measured', [0, 0, 0, Number.NaN, 0, 0], ['cpuMicrosPerTxClient']],
])('%s', async (_, client, expected) => {
  let pairs = 0
  const runPair = async () => [BEFORE, { ...BEFORE, cpuMicrosPerTxClient: client[pairs++] ?? 100 }] as const
  expect(await regressions(['cpuMicrosPerTxReplica', 'cpuMicrosPerTxClient'], runPair, () => {})).toEqual(expected)
  expect(pairs).toBe(client.length)
})

it('accepts a rise against a release only if the newest section of the changelog names its scenario', () => {
  const changelog =
    '# Changelog\n\n## 2\n\n- "refuels"\n- **Slower.** "200 clients, signed"\n\n## 1\n\n- **Slower.** "one client"\n'
  const announced = ['refuels', '200 clients', '200 clients, signed', 'one client'].filter((it) =>
    isAnnounced(it, changelog),
  )
  expect(announced).toEqual(['200 clients, signed'])
})
