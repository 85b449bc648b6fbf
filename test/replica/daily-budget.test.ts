import { expect, it, onTestFinished, vi } from 'vitest'
import { BUILT_IN_CONTRACTS, foundingVersions } from '../../src/contracts/index.ts'
import { EtalonClient } from '../../src/entries/client.ts'
import { DailyBudget } from '../../src/replica/intake/daily-budget.ts'
import { DayCount } from '../../src/replica/intake/day-count.ts'
import { isExempt } from '../../src/replica/intake/exempt-calls.ts'
import { InProcessNetwork, PATIENT, silent, until } from '../support/in-process.ts'
import { avoidMidnight } from '../support/midnight.ts'

const MIDNIGHT = Date.UTC(2030, 2, 31)
const NOON = MIDNIGHT - 12 * 3_600_000
const call = (name, { length = 100, client = 'script', organization = 'a', ...more } = {}) => ({
  organization,
  contract: name.split('.')[0],
  method: name.split('.')[1],
  authentication: { mode: 'vouched', client },
  bytes: new Uint8Array(length),
  validUntilMs: MIDNIGHT + 1_000,
  ...more,
})

function budgetOf(used, { dailyBytesMax = 1_000, count = new DayCount() } = {}) {
  const warn = vi.fn()
  const runtime = { settingsOf: () => ({ dailyBytesMax }), callerOf: (it) => ({ kind: it.authentication.client }) }
  const budget = new DailyBudget({ execution: { chain: { final: 0 } }, runtime, logger: { ...silent, warn } }, count)
  const add = (height, bytes, timeMs = NOON) => budget.onFinal({ height, timeMs }, new Map([['a', bytes]]))
  add(1, used)
  return { budget, warn, add, accepts: (it, nowMs = NOON) => budget.refusal(it, nowMs) === undefined }
}

it('the daily budget warns once each at 80 % and 100 %, then refuses the over-budget organization until midnight UTC', () => {
  const { budget, warn, add, accepts } = budgetOf(799)
  expect(warn).not.toHaveBeenCalled()
  add(2, 1)
  add(3, 199)
  expect([warn.mock.calls.length, accepts(call('logbook.append'))]).toEqual([1, true])
  add(4, 1)
  const detail = 'a has used up its daily budget of 1000 bytes, and may continue at 2030-03-31T00:00:00.000Z'
  expect(warn.mock.calls.map(([, text]) => text)).toEqual([expect.stringContaining('80 %'), detail])
  expect(budget.refusal(call('logbook.append'), MIDNIGHT - 1)).toEqual({ detail, retryAfterMs: 1 })
  expect(accepts(call('logbook.append', { organization: 'b' }))).toBe(true)
  expect(accepts(call('logbook.append'), MIDNIGHT)).toBe(true)
  add(5, 7, MIDNIGHT)
  expect(budget.status(MIDNIGHT)?.bytes).toEqual({ a: 7 })
})

it('the daily budget imposes no limit if dailyBytesMax is 0', () => {
  const { budget, warn, accepts } = budgetOf(1e12, { dailyBytesMax: 0 })
  expect([accepts(call('logbook.append')), budget.status(NOON), warn.mock.calls]).toEqual([true, undefined, []])
})

it('the daily budget does not double-count blocks or skipped transactions that are replayed after a restart', () => {
  const count = new DayCount()
  budgetOf(500, { count })
  const { budget, add } = budgetOf(500, { count: new DayCount(count.saved()) })
  for (const height of [2, 3]) {
    add(height, 0)
    budget.addSkipped(call('logbook.append', { id: 'same' }))
  }
  expect(budget.status(NOON)?.bytes).toEqual({ a: 600 })
})

it("the daily budget exempts votes, key changes, revocations, expired transactions and the replica's own calls, but not uploads", () => {
  const { accepts } = budgetOf(1_000)
  const exempt = ['governance.propose', 'governance.vote', 'identity.rotate', 'identity.retire', 'pki.revoke']
  const others = ['governance.upload', 'measuring.upload', 'measuring.uploadFile', 'governance.ready', 'own.vote']
  expect([...exempt, ...others].filter((name) => accepts(call(name)))).toEqual(exempt)
  expect(accepts(call('governance.ready', { client: 'replica' }))).toBe(true)
  expect(accepts(call('logbook.append', { validUntilMs: NOON - 1 }))).toBe(true)
  const methods = BUILT_IN_CONTRACTS.flatMap((it) => Object.keys(it.methods).map((name) => `${it.name}.${name}`))
  expect(new Set(methods.filter((name) => isExempt(call(name)))).size).toBe(21)
})

it("the daily budget limits each exempt method separately, so a flood of calls to one method blocks neither the other methods nor an admin's calls", () => {
  const { accepts, add } = budgetOf(1_000)
  const flood = call('identity.retire', { length: 1024 * 1024 })
  expect(Array.from({ length: 5 }, () => accepts(flood))).toEqual([true, true, true, true, false])
  expect([accepts(call('identity.retire', { client: 'admin' })), accepts(call('pki.revoke'))]).toEqual([true, true])
  add(2, 1_000, MIDNIGHT)
  expect(accepts(flood, MIDNIGHT)).toBe(true)
})

it('the daily budget refuses only the organization that exceeded it, until a vote lifts the limit', async () => {
  await avoidMidnight()
  const network = new InProcessNetwork(4, PATIENT)
  Object.assign(network.genesis, { contracts: foundingVersions() })
  onTestFinished(() => network.close())
  const all = [0, 1, 2, 3]
  await Promise.all(all.map((id) => network.start(id)))
  const vote = async (dailyBytesMax) => {
    const values = JSON.stringify({ dailyBytesMax })
    await network.changeView([{ kind: 'parameters', contract: 'governance', values }], all)
    await network.settled(all)
  }
  const entry = (identity, payload) =>
    network.encode(identity, 'logbook', 'append', { category: 'c', subject: 's', payload: payload.repeat(4_000) })
  const counted = (id) => network.get(id).replica.budget()?.bytes ?? {}
  await vote(65_536)
  const before = counted(1)

  const copied = await entry(network.identity(0), 'a')
  const forged = await entry({ ...network.identity(0), organization: 'org1' }, 'b')
  await Promise.all(all.flatMap((id) => [network.submit(id, copied), network.submit(id, forged)]))
  await network.written(all)
  expect(counted(1)).toEqual({ ...before, org0: expect.any(Number) })
  expect(counted(1).org0 - before.org0).toSatisfy((bytes) => bytes > 4_000 && bytes < 12_000)

  const burst = await Promise.all(Array.from({ length: 40 }, () => entry(network.identity(0), 'c')))
  const outcomes = await Promise.all(burst.map((it) => network.submit(0, it)))
  expect(new Set(outcomes.map((it) => it.code ?? it.kind))).toEqual(new Set(['final', 'identity/over-budget']))
  await network.written(all)
  await until(() => all.every((id) => counted(id).org0 >= 65_536), 'all replicas have counted the burst')

  const urls = await Promise.all(all.map((id) => network.serve(id)))
  const client = new EtalonClient({ genesis: network.genesis, urls, timeoutMs: 200_000 })
  const late = await entry(network.identity(0), 'd')
  const error = await client.submitEncoded(late).catch((thrown) => thrown)
  expect([error.code, error.unconfirmed === true]).toEqual(['identity/over-budget', false])
  expect(all.map((id) => network.get(id).counters.get('refused.identity/over-budget')).slice(1)).toEqual([1, 0, 0])
  expect((await client.submitEncoded(copied)).status).toBe('done')
  expect((await network.append(0, 'of another organization', 1)).kind).toBe('final')

  await vote(0)
  expect((await client.submitEncoded(late)).status).toBe('done')
})
