import { expect, it, onTestFinished } from 'vitest'
import { store } from '../../examples/key-value/store.ts'
import { watch } from '../../examples/key-value/watch.ts'
import { TestNetwork } from '../../src/contracts/index.ts'
import { startNetwork } from '../../src/index.ts'
import { silent } from '../support/in-process.ts'

it('a lease can be renewed before it expires, and queries see its expiry only after the next block', async () => {
  const network = new TestNetwork([store])
  const swap = (expected: string | undefined, value: string): string =>
    network.submit('maker', 'store', 'swap', { key: 'lock', expected, value, leaseMs: 1_000 }).status
  const get = () => network.query('store', 'get', { key: 'lock' })
  expect(swap(undefined, 'ada')).toBe('done')
  network.advance(999)
  expect([swap(undefined, 'bo'), swap('ada', 'ada')]).toEqual(['refused', 'done'])
  network.advance(1_000)
  expect(await get()).toMatchObject({ entry: { value: 'ada' } })
  const { height } = network.submit('maker', 'store', 'tick', {})
  expect(await get()).toEqual({ entry: null, height })
  expect([swap('ada', 'ada'), swap(undefined, 'bo')]).toEqual(['refused', 'done'])
})

it('a watch that starts during writes sees each later write exactly once, and reports an expiry', async () => {
  const { nodes, stop } = await startNetwork({ replicas: 1, contracts: [store], logger: silent })
  onTestFinished(stop)
  const handle = nodes[0].contract(store)
  const follow = async (): Promise<(string | null)[]> => {
    const seen = []
    for await (const value of watch(nodes[0], 'key')) {
      seen.push(value)
      if (value === null) break
    }
    return seen
  }
  const values = ['a', 'b', 'c', 'd', 'e', 'f']
  const watches = []
  for (const value of values) {
    await handle.put({ key: 'key', value })
    watches.push(follow())
    await Promise.all([handle.put({ key: 'other', value }), handle.swap({ key: 'key', expected: 'z', value: 'z' })])
  }
  const last = watch(nodes[0], 'key')
  await last.next()
  await handle.put({ key: 'key', value: 'leased', leaseMs: 1 })
  while ((await handle.get({ key: 'key' })).entry !== null) await handle.tick()
  for (const [i, seen] of (await Promise.all(watches)).entries()) {
    const all = [...values.slice(i), 'leased', null]
    expect(seen).toEqual(all.slice(all.indexOf(seen[0] ?? null)))
  }
  const [next] = await Promise.all([last.next(), handle.put({ key: 'key', value: 'later' })])
  expect(next.value).toBe('leased')
  expect([(await last.next()).value, (await last.next()).value]).toEqual([null, 'later'])
})
