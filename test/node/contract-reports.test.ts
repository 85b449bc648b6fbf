import { expect, it, onTestFinished, vi } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { BUILT_IN_CONTRACTS, createRuntime, defineContract } from '../../src/contracts/index.ts'
import { contractReports } from '../../src/node/monitoring/contract-reports.ts'
import { CounterMap } from '../../src/node/monitoring/counters.ts'
import { silent, testGenesis } from '../support/in-process.ts'

it('a query that takes 9 s is logged as slow, but one that takes 4 s is not', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const after = (ms: number) => ({ handler: () => new Promise<null>((resolve) => setTimeout(resolve, ms, null)) })
  const contracts = [
    ...BUILT_IN_CONTRACTS,
    defineContract({ name: 'probe', queries: { quick: after(4_000), slow: after(9_000) } }),
  ]
  const warn = vi.fn()
  const reports = contractReports({ ...silent, warn }, new CounterMap())
  const runtime = createRuntime({ contracts, suite: nativeSuite, genesis: testGenesis(1), ...reports })
  const reader = { get: () => undefined, list: async () => [] }
  const answers = ['quick', 'slow'].map((query) => runtime.query('probe', query, {}, reader, 0))
  await vi.runAllTimersAsync()
  await Promise.all(answers)
  expect(warn.mock.calls).toEqual([[expect.objectContaining({ method: 'slow' }), 'a contract does not return']])
})
