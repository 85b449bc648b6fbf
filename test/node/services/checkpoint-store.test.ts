import { createHash } from 'node:crypto'
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { EtalonError } from '../../../src/base/errors.ts'
import { CounterMap } from '../../../src/node/monitoring/counters.ts'
import { CheckpointStore } from '../../../src/node/services/checkpoints/store/checkpoint-store.ts'
import { CHECKPOINT_MARGIN_BYTES, ChunkFolder } from '../../../src/node/services/checkpoints/store/chunk-folder.ts'
import { LINGER_MS } from '../../../src/node/services/checkpoints/store/collector.ts'
import { CHECKPOINT_BYTES_MAX, CHUNK_BYTES } from '../../../src/node/services/checkpoints/store/format.ts'
import { REPAIR_PAUSE_MS } from '../../../src/node/services/checkpoints/store/repairer.ts'
import { FREE_BYTES_MIN } from '../../../src/replica/index.ts'
import { silent } from '../../support/in-process.ts'
import { ManualClock } from '../../support/manual-clock.ts'

const { signal } = new AbortController()
/** Two names fill a chunk of this size, so a small state has an index of several chunks. */
const SMALL = 64

async function* parts(...all: readonly Uint8Array[]) {
  yield* all
}

/** Returns a state with one chunk per letter. */
const stateOf = (letters: string) => Buffer.from([...letters].map((letter) => letter.repeat(SMALL)).join(''))

/** A store whose only peer is the folder `world.peer`. */
function setUp(chunkBytes = SMALL) {
  const data = mkdtempSync(join(tmpdir(), 'etalon-test-'))
  const path = join(data, 'checkpoints')
  const clock = new ManualClock()
  const world = { freeBytes: 2 ** 40, isCurrent: true, votes: false, stable: [], attested: [], peer: '', fetched: [] }
  const get = (key: string) => {
    const list = { 'orders/checkpoints': world.stable, 'orders/attestations/org0': world.attested }[key]
    const listed = list?.map(({ height = 1, root, size }) => ({ height, hash: '', root, size }))
    return listed && Buffer.from(JSON.stringify(listed))
  }
  async function fetchChunks({ names, put }) {
    for (const name of names) {
      const file = join(world.peer, name)
      if (!existsSync(file)) throw new EtalonError('checkpoint/unavailable', 'the peer lacks it')
      const chunk = readFileSync(file).subarray('etalon/checkpoint-chunk/1\0'.length)
      for (const wrong of [chunk.map((byte) => byte ^ 1), chunk.subarray(1), new Uint8Array(CHUNK_BYTES + 1)])
        expect(await put(name, wrong)).toBe(false)
      if (!(await put(name, chunk))) throw new EtalonError('checkpoint/unavailable', 'the peer lies')
      world.fetched.push(name)
    }
  }
  const open = () => {
    const store = new CheckpointStore(
      { path, organization: 'org0', chunkBytes },
      {
        clock,
        counters: new CounterMap(),
        disk: { freeBytes: async () => world.freeBytes },
        ledger: { get },
        logger: silent,
        replica: { fetchChunks, hasLane: () => world.votes, staleness: () => (world.isCurrent ? undefined : {}) },
        runtime: { logs: [{ name: 'orders', checkpointEvery: 1 }] },
      },
    )
    onTestFinished(() => store.close())
    return store
  }
  onTestFinished(() => rmSync(data, { recursive: true }))
  onTestFinished(() => void vi.restoreAllMocks())
  const store = open()
  const files = () => readdirSync(path)
  const fileOf = (letter: string) => files().find((it) => readFileSync(join(path, it)).includes(stateOf(letter)))
  return {
    clock,
    fileOf,
    files,
    open,
    path,
    store,
    world,
    damage: (name: string) => writeFileSync(join(path, name), readFileSync(join(path, name)).fill(0, 30, 40)),
    letters: () => [...'abcdef'].filter(fileOf).join(''),
    save: (letters: string) => store.save(parts(stateOf(letters)), signal),
  }
}

/** Advances the clock, and waits for the sweep that this starts. */
async function pass({ clock, store }, ms: number) {
  clock.advance(ms)
  await store.collect()
  await store.collect()
}

describe('saving', () => {
  // Ledgers hold these roots. They were computed from docs/reference/proofs.md, without this code.
  it.each([
    [0, 'b64e6c8aca7b1295062173dc32eaa833ee6eb38d279581bc2ced10e93896dc32'],
    [3, 'b0d21f1df82f1712ae422d52dc505e2bc44492009d19dc7a5c70bf10e10a0269'],
    [1_048_576, '0443a4742aa5b3d3aedbfe67417bac273e98f0e8fafa13567ea82b35da3ae478'],
    [2_500_000, 'efa560fbb252ebf92584248ab4d174d8f8907cc8ace65158cd5e4a6587168d34'],
  ])('gives %i bytes the specified root, however they are split', async (size, root) => {
    const { store } = setUp(CHUNK_BYTES)
    const state = Buffer.alloc(
      size,
      Uint8Array.from({ length: 251 }, (_, i) => i),
    )
    const split = [state.subarray(0, 1), new Uint8Array(), state.subarray(1, 1_100_000), state.subarray(1_100_000)]
    for (const bytes of [parts(state), parts(...split)]) {
      const held = await store.save(bytes, signal)
      expect(held).toMatchObject({ root, size })
      expect((await buffer(held.read())).equals(state)).toBe(true)
    }
  })

  it('creates a private folder only when needed, with files that are named by their SHA-256', async () => {
    const { files, path, save, store } = setUp()
    await store.collect()
    expect(existsSync(path)).toBe(false)
    await save('aba')
    expect([statSync(path).mode & 0o777, files().length]).toEqual([0o700, 5])
    for (const name of files()) {
      expect(statSync(join(path, name)).mode & 0o777).toBe(0o600)
      expect(
        createHash('sha256')
          .update(readFileSync(join(path, name)))
          .digest('hex'),
      ).toBe(name)
    }
  })

  it('syncs the folder after the last file, and writes only chunks that are new or damaged', async () => {
    const { damage, fileOf, save } = setUp()
    await save('ab')
    const name = fileOf('b')
    damage(name)
    const [write, sync] = [vi.spyOn(ChunkFolder.prototype, 'write'), vi.spyOn(ChunkFolder.prototype, 'sync')]
    await save('ab')
    expect([write.mock.calls.map(([it]) => it), fileOf('b')]).toEqual([[name], name])
    expect(sync).toHaveBeenCalledAfter(write)
  })

  it('lets a generator reuse its buffer', async () => {
    const reused = Buffer.alloc(SMALL / 2)
    async function* bytes() {
      for (const letter of 'aabb') yield reused.fill(letter)
    }
    expect(await buffer((await setUp().store.save(bytes(), signal)).read())).toEqual(stateOf('ab'))
  })

  it('fails, and leaves no file, if it is aborted, too large, or would fill the disk', async () => {
    const { files, save, store, world } = setUp()
    const aborting = new AbortController()
    async function* aborted() {
      yield stateOf('a')
      aborting.abort(new Error('stopped'))
      yield stateOf('b')
    }
    await expect(store.save(aborted(), aborting.signal)).rejects.toThrow('stopped')
    await expect(store.save(parts(stateOf('a'), { length: CHECKPOINT_BYTES_MAX }), signal)).rejects.toThrow('more than')
    world.freeBytes = FREE_BYTES_MIN + CHECKPOINT_MARGIN_BYTES
    await expect(save('ab')).rejects.toMatchObject({ code: 'replica/disk-full' })
    await store.collect()
    expect(files()).toEqual([])
  })
})

describe('garbage collection', () => {
  it('keeps what is held, stable or attested, also after a restart, and files that are not its own', async () => {
    const own = setUp()
    const [stable, attested, held, other] = await Promise.all(['ab', 'bc', 'd', 'ae'].map(own.save))
    Object.assign(own.world, { stable: [stable], attested: [attested] })
    for (const checkpoint of [stable, attested, other]) checkpoint.release()
    await own.store.collect()
    expect([own.letters(), await buffer(held.read())]).toEqual(['abcd', stateOf('d')])
    await own.store.close()
    writeFileSync(join(own.path, `${stable.root}.${crypto.randomUUID()}`), 'left by a crash')
    writeFileSync(join(own.path, 'notes'), '')
    await pass({ ...own, store: own.open() }, 5_000)
    expect([own.letters(), own.files().length]).toEqual(['abc', 3 + 2 * 2 + 1])
  })

  const indexOf = ({ path }, { root }) => readFileSync(join(path, root)).subarray(-32).toString('hex')
  const harms = {
    'head is damaged': (own, held) => own.damage(held.root),
    'head is missing': (own, held) => rmSync(join(own.path, held.root)),
    'index is damaged': (own, held) => own.damage(indexOf(own, held)),
    'index is missing': (own, held) => rmSync(join(own.path, indexOf(own, held))),
  }
  const moments = ['at a restart', 'before its first sweep', 'after a sweep']

  it.each(Object.keys(harms).flatMap((harm) => moments.map((moment) => [harm, moment])))(
    'keeps the chunks of a checkpoint whose %s %s, until it is superseded, but no later garbage',
    async (harm, moment) => {
      const own = setUp()
      await own.store.collect()
      const stable = await own.save('ab')
      own.world.stable = [stable]
      stable.release()
      if (moment === 'after a sweep') await own.store.collect()
      if (moment === 'at a restart') await own.store.close()
      harms[harm](own, stable)
      const store = moment === 'at a restart' ? own.open() : own.store
      await store.collect()
      const garbage = await store.save(parts(stateOf('c')), signal)
      garbage.release()
      await store.collect()
      expect(own.letters()).toBe('ab')
      own.world.stable = []
      // A failed repair would keep it for a few more minutes.
      await store.close()
      await own.open().collect()
      expect(own.files()).toEqual([])
    },
  )

  it('keeps nothing for a new checkpoint that it never had, or for an outdated attestation', async () => {
    const { letters, save, store, world } = setUp()
    const [stable, garbage] = [await save('a'), await save('b')]
    Object.assign(world, { stable: [{ ...stable, height: 2 }], attested: [{ root: '1'.repeat(64), size: 1 }] })
    for (const held of [stable, garbage]) held.release()
    await store.collect()
    expect(letters()).toBe('a')
    world.stable = [{ height: 3, root: '2'.repeat(64), size: 1 }]
    await store.collect()
    expect(letters()).toBe('')
  })

  it('waits after a restart until the ledger is up to date', async () => {
    const { letters, open, save, store, world } = setUp()
    await save('a')
    await store.close()
    world.isCurrent = false
    const restarted = open()
    await restarted.collect()
    expect(letters()).toBe('a')
    world.isCurrent = true
    await restarted.collect()
    expect(letters()).toBe('')
  })

  it("keeps a voter's released checkpoint for a while, because its attestation may be in flight", async () => {
    const own = setUp()
    own.world.votes = true
    const held = await own.save('a')
    held.release()
    await pass(own, LINGER_MS - 1)
    expect(own.letters()).toBe('a')
    await pass(own, 1)
    expect(own.letters()).toBe('')
  })

  it('spares the chunks of a running save', async () => {
    const { letters, save, store } = setUp()
    const old = await save('af')
    old.release()
    async function* bytes() {
      yield stateOf('ab')
      await store.collect()
    }
    await store.save(bytes(), signal)
    expect(letters()).toBe('ab')
  })

  it('spares the chunks of a save that begins and ends during a sweep', async () => {
    const { letters, save, store } = setUp()
    const old = await save('af')
    old.release()
    const { list } = ChunkFolder.prototype
    vi.spyOn(ChunkFolder.prototype, 'list').mockImplementationOnce(async function () {
      await save('ab')
      return list.call(this)
    })
    await store.collect()
    expect(letters()).toBe('ab')
  })
})

describe('the list of saved checkpoints', () => {
  const at = (height: number, { root, size }) => ({ height, hash: '0'.repeat(64), root, size })

  it('survives a restart', async () => {
    const { open, save, store } = setUp()
    const saved = [at(1, await save('a'))]
    await store.noteSaved('orders', saved)
    await store.close()
    expect(open().saved('orders')).toEqual(saved)
  })

  it.each([undefined, '', '{"orders":[{"height":1', '{"orders":[1]}', 'null'])(
    'is rebuilt from the attestations on this disk that follow the last right one, if the file has %j',
    async (text) => {
      const { open, path, save, world } = setUp()
      const [repaired, right, wrong] = [at(1, await save('a')), at(2, await save('b')), at(3, await save('c'))]
      const foreign = at(4, { root: '1'.repeat(64), size: 1 })
      Object.assign(world, { stable: [right], attested: [repaired, right, wrong, foreign] })
      if (text !== undefined) writeFileSync(`${path}.json`, text)
      expect(open().saved('orders')).toMatchObject([{ root: wrong.root }])
    },
  )
})

describe('fetching', () => {
  async function withPeer(letters: string) {
    const [peer, own] = [setUp(), setUp()]
    own.world.peer = peer.path
    return { ...own, peer, content: await peer.save(letters) }
  }

  it.each(['', 'a', 'abcda'])('gets the state "%s"', async (letters) => {
    const { content, store } = await withPeer(letters)
    expect(await buffer((await store.fetch(content, signal)).read())).toEqual(stateOf(letters))
  })

  it('refuses a root that belongs to another size', async () => {
    const { content, store } = await withPeer('ab')
    await expect(store.fetch({ root: content.root, size: SMALL }, signal)).rejects.toThrow('not the root of a state')
  })

  it('reuses the chunks of a failed fetch for a newer checkpoint', async () => {
    const { content, peer, store, world } = await withPeer('abc')
    rmSync(join(peer.path, peer.fileOf('c')))
    await expect(store.fetch(content, signal)).rejects.toMatchObject({ code: 'checkpoint/unavailable' })
    await store.collect()
    world.fetched = []
    const newer = await peer.save('abd')
    await store.fetch(newer, signal)
    expect(world.fetched).toEqual([newer.root, expect.any(String), peer.fileOf('d')])
  })

  it('is unavailable while the disk is nearly full', async () => {
    const { content, store, world } = await withPeer('a')
    world.freeBytes = FREE_BYTES_MIN
    const expected = { code: 'checkpoint/unavailable', message: expect.stringContaining('no room') }
    await expect(store.fetch(content, signal)).rejects.toMatchObject(expected)
  })

  it('replaces a chunk that is damaged while the state is being read', async () => {
    const { content, damage, fileOf, store } = await withPeer('abc')
    const held = await store.fetch(content, signal)
    damage(fileOf('b'))
    expect(await buffer(held.read())).toEqual(stateOf('abc'))
  })

  it('serves only listed checkpoints, never a damaged chunk, and repairs that', async () => {
    const { content, damage, fileOf, letters, path, peer, store, world } = await withPeer('ab')
    cpSync(peer.path, path, { recursive: true })
    expect(await store.open(content.root)).toBeUndefined()
    world.stable = [content]
    const served = await store.open(content.root)
    const name = fileOf('b')
    damage(name)
    expect(await served.read(name)).toBeUndefined()
    await vi.waitUntil(() => world.fetched.length > 0, 60_000)
    world.stable = []
    await store.collect()
    expect([world.fetched, letters()]).toEqual([[name], 'ab'])
  })

  it('restores a lost folder, if the replica has attested a stable checkpoint', async () => {
    const { clock, content, letters, peer, world } = await withPeer('ab')
    Object.assign(world, { stable: [await peer.save('c'), content], attested: [content] })
    clock.advance(REPAIR_PAUSE_MS)
    await vi.waitUntil(() => world.fetched.length === 4, 60_000)
    expect(letters()).toBe('ab')
  })
})
