import { expect, it } from 'vitest'
import { utf8 } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { stateRootOf } from '../../src/ledger/state/state-tree.ts'
import { PartialState } from '../../src/replica/execution/audit/partial-state.ts'
import { appendBlocks, memoryDatabase, openWith } from '../ledger/support.ts'

const { sha256 } = nativeSuite

it.each([0, 1, 2, 3, 40, 300])(
  'a partial state built from a ledger with %i keys gives the same values and state roots as the ledger',
  async (count) => {
    const ledger = await openWith({ database: memoryDatabase() })
    const keys = Array.from({ length: count + 5 }, (_, i) => `test/${i}`)
    await appendBlocks(ledger, 1, { changes: keys.slice(0, count).map((key) => ({ key, value: utf8(key) })) })
    expect(await ledger.list('test/', 1_000)).toHaveLength(count)
    const { stateRoot } = ledger.tip().header
    const subsets = [keys, ...keys.slice(-45).map((key) => [key]), keys.filter((_, i) => i % 3 > 0)]
    for (const subset of subsets) {
      for (const valueAt of [() => undefined, () => utf8('new'), (i) => (i % 2 === 0 ? undefined : utf8(''))]) {
        const changes = subset.map((key, i) => ({ key, value: valueAt(i) }))
        const use = (state) => [state.stage(changes).root, ...subset.map((key) => state.get(key)?.join())]
        const collecting = new PartialState(sha256, stateRoot, [], ledger)
        expect(use(collecting)).toEqual(use(ledger))
        expect(use(new PartialState(sha256, stateRoot, [...collecting.preimages.values()]))).toEqual(use(ledger))
      }
    }
  },
)

it('a partial state throws if the data for a key is missing, instead of reporting the key as absent', () => {
  const state = new PartialState(sha256, stateRootOf(sha256, [{ key: 'test/key', value: utf8('1') }]), [])
  expect(() => state.get('test/key')).toThrow('is missing')
  expect(state.isIncomplete).toBe(true)
})
