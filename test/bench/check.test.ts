import { expect, it } from 'vitest'
import { regressions } from '../../bench/report/check.js'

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
