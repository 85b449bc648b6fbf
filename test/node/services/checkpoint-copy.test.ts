import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { ChunkFolder, nameOf, type Tagged, withTag } from '../../../src/node/services/checkpoints/store/chunk-folder.ts'
import { type CopyOptions, copyCheckpoints } from '../../../src/node/services/checkpoints/store/copy.ts'
import { cut } from '../../../src/node/services/checkpoints/store/cut.ts'
import { encodeHead, encodeNames } from '../../../src/node/services/checkpoints/store/format.ts'

const { signal } = new AbortController()
/** Two names fill a chunk of this size, so a small state has an index of several chunks. */
const SMALL = 64

function setUp() {
  const data = mkdtempSync(join(tmpdir(), 'etalon-test-'))
  onTestFinished(() => rmSync(data, { recursive: true }))
  const [from, to] = [join(data, 'from'), join(data, 'to')]
  const folder = new ChunkFolder(from, { freeBytes: async () => 2 ** 40 }, 0)
  const state = new Map<string, unknown>([['governance/view', {}]])
  const ledger = {
    get: (key: string) => (state.has(key) ? Buffer.from(JSON.stringify(state.get(key))) : undefined),
    list: async (_: string, limit: number, after = '') =>
      [...state.keys()]
        .filter((key) => key > after)
        .sort()
        .slice(0, limit)
        .map((key) => ({ key, value: new Uint8Array() })),
  }
  async function store(tagged: Tagged): Promise<string> {
    const name = await nameOf(tagged)
    await folder.write(name, tagged)
    return name
  }
  /** Saves a state with one chunk per letter. */
  async function save(height: number, letters: string) {
    const parts = [...letters].map((letter) => Buffer.from(letter.repeat(SMALL)))
    const { names, size } = await cut(parts, SMALL, signal, store)
    const { names: index } = await cut([encodeNames(names)], SMALL, signal, store)
    const root = await store(withTag(encodeHead({ size, index })))
    return { listed: { height, hash: '0'.repeat(64), root, size }, root, index, names, all: [root, ...index, ...names] }
  }
  const copy = async (options: CopyOptions = {}) =>
    (await copyCheckpoints(ledger, from, to, { chunkBytes: SMALL, ...options })).map(
      (it) => `${it.log} ${it.height} ${it.state}`,
    )
  return { from, to, state, save, copy, copied: () => new Set(readdirSync(to)) }
}

it('copies the stable checkpoints of every log, and nothing else', async () => {
  const { state, save, copy, copied } = setUp()
  const [older, newer, other] = [await save(5, 'abcdefg'), await save(10, 'abxx'), await save(7, '')]
  state.set('orders/checkpoints', [older.listed, newer.listed])
  state.set('orders/attestations/org0', [(await save(15, 'z')).listed])
  state.set('orders-2/checkpoints', [other.listed])
  state.set('orders0/checkpoints', [other.listed])
  state.set('race/checkpoints', [null, { height: 1, root: '../keys.json' }])
  state.set('rally/checkpoints', 3)
  expect(await copy()).toEqual(['orders-2 7 whole', 'orders 10 whole', 'orders 5 whole', 'orders0 7 whole'])
  expect(copied()).toEqual(new Set([...older.all, ...newer.all, ...other.all]))
})

it('creates no folder if there is nothing to copy', async () => {
  const { from, to, state, save, copy } = setUp()
  expect(await copy()).toEqual([])
  state.set('orders/checkpoints', [(await save(5, 'a')).listed])
  rmSync(from, { recursive: true })
  expect([await copy(), existsSync(to)]).toEqual([['orders 5 missing'], false])
})

const FAULTS = [
  ['absent', 'missing', (path: string) => rmSync(path)],
  ['changed', 'damaged', (path: string) => writeFileSync(path, 'changed')],
  [
    'unreadable',
    'damaged',
    (path: string) => {
      rmSync(path)
      mkdirSync(path)
    },
  ],
] as const

it.each(FAULTS)('reports a checkpoint with a chunk that is %s, and copies the rest', async (_, expected, spoil) => {
  for (const part of ['head', 'index', 'data'] as const) {
    const { from, state, save, copy, copied } = setUp()
    const [sound, spoilt] = [await save(5, 'a'), await save(10, 'uvwxyz')]
    state.set('orders/checkpoints', [sound.listed, spoilt.listed])
    const lost = { head: spoilt.root, index: spoilt.index[0], data: spoilt.names[0] }[part] ?? ''
    spoil(join(from, lost))
    expect(await copy()).toEqual([`orders 10 ${expected}`, 'orders 5 whole'])
    expect([copied().has(lost), copied().has(spoilt.names[5] ?? '')]).toEqual([false, part !== 'head'])
  }
})

it("reuses the target's intact chunks, replaces its damaged ones, and removes others only on request", async () => {
  const { from, to, state, save, copy, copied } = setUp()
  const [first, second] = [await save(5, 'abc'), await save(10, 'abd')]
  state.set('orders/checkpoints', [first.listed])
  await copy()
  state.set('orders/checkpoints', [second.listed])
  rmSync(join(from, second.names[0] ?? ''))
  writeFileSync(join(to, second.names[1] ?? ''), 'changed')
  expect([await copy(), copied()]).toEqual([['orders 10 whole'], new Set([...first.all, ...second.all])])
  rmSync(from, { recursive: true })
  expect([await copy({ removesOthers: true }), copied()]).toEqual([['orders 10 whole'], new Set(second.all)])
})
