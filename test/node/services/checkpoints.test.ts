import { buffer } from 'node:stream/consumers'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { BUILT_IN_CONTRACTS, codeHashOf, defineLog } from '../../../src/contracts/index.ts'
import { OutcomeUnknownError } from '../../../src/entries/client.ts'
import { attestedIn, stableIn } from '../../../src/node/services/checkpoints/log-state.ts'
import { replicate } from '../../../src/node/services/replicate.ts'
import { PATIENT, until } from '../../support/in-process.ts'
import { sleepMachine } from '../../support/machine-sleep.ts'
import { PATIENTLY, ServiceNetwork, textOf } from '../../support/replicated.ts'

const EVERY = 6
const counted = defineLog({ name: 'counted', checkpointEvery: EVERY })
const upgraded = defineLog({ name: 'counted', version: '2.0.0', checkpointEvery: EVERY })
const ALL = [0, 1, 2, 3]

let network: ServiceNetwork
afterEach(async () => {
  vi.restoreAllMocks()
  await network.close()
})

async function start(replicas: number) {
  network = new ServiceNetwork(replicas, PATIENT)
  network.contracts = [...BUILT_IN_CONTRACTS, counted]
  await network.embed(...ALL.slice(0, replicas))
}

/** Version 2.0.0 stores commands in upper case, and saves them as JSON instead of lines. */
class Store {
  rows = []
  last = undefined
  halts = []
  loads = []
  saves = []

  apply({ height, hash, version, commands }) {
    this.last = { height, hash }
    const texts = commands.map(({ bytes }) => textOf(bytes))
    return texts.map((text) => this.rows.push(version === '1.0.0' ? text : text.toUpperCase()))
  }

  save({ height, version }) {
    this.saves.push(height)
    return Buffer.from(version === '1.0.0' ? this.rows.map((row) => `${row}\n`).join('') : JSON.stringify(this.rows))
  }

  async load(bytes, position) {
    const text = (await buffer(bytes)).toString()
    this.rows = position.version === '1.0.0' ? text.split('\n').slice(0, -1) : JSON.parse(text)
    this.last = position
    this.loads.push(position)
  }
}

function open(id: number, store = new Store(), options = {}) {
  const service = replicate(network.modules[id], network.contracts.at(-1), {
    after: store.last,
    apply: (block) => store.apply(block),
    save: (position) => store.save(position),
    load: (bytes, position) => store.load(bytes, position),
    onHalt: (error) => store.halts.push(error),
    ...options,
  })
  return { ...service, store, send: (text: string) => service.submit(Buffer.from(text)) }
}

const stableHeight = (id = 0) => stableIn(network.get(id).ledger, 'counted').at(-1)?.height ?? 0
const tip = () => network.get(0).replica.finalHeight
const status = () => network.modules[0].logs.status(network.get(0).replica)
const quietly = () => network.append(0, 'other traffic')

/** Adds blocks until a checkpoint above the current tip is stable in every replica's ledger. */
async function nextStable(addBlock: () => Promise<unknown>) {
  const height = (Math.floor(tip() / EVERY) + 1) * EVERY
  while (tip() < height) await addBlock()
  await until(() => network.replicas.every((_, id) => stableHeight(id) >= height), `checkpoint ${height} is stable`)
}

describe('one service', () => {
  it('loads the stable checkpoint if it is new, and applies only what follows', async () => {
    await start(1)
    const first = open(0)
    await nextStable(() => first.send('before'))
    await first.send('after')
    await first.stop()
    const apply = vi.fn((block) => second.store.apply(block))
    const second = open(0, undefined, { apply })
    await second.sync(PATIENTLY)
    expect(second.store.loads).toEqual([{ height: EVERY, hash: expect.any(String), version: '1.0.0' }])
    expect([second.store.rows, apply.mock.calls.length]).toEqual([first.store.rows, 1])
    const skipped = { log: 'counted', transaction: '', command: 0, height: EVERY, organization: '', signer: '' }
    await expect(network.modules[0].replies.get(skipped)).rejects.toThrow(`the service skipped block ${EVERY}`)
  })

  it('halts if `load` throws', async () => {
    await start(1)
    const first = open(0)
    await nextStable(() => first.send('x'))
    const second = open(0, undefined, { load: () => Promise.reject(new Error('no room')) })
    await expect(second.sync(PATIENTLY)).rejects.toThrow(`\`load\` failed at block ${EVERY}: no room`)
  })

  it('needs `save` and `load`', async () => {
    await start(1)
    for (const name of ['save', 'load']) expect(() => open(0, undefined, { [name]: undefined })).toThrow(name)
  })

  it.each([
    ['throws', () => Promise.reject(new Error('no snapshot')), 'no snapshot'],
    ['returns text', () => 'text', 'it must return a `Uint8Array`'],
    ['yields text', () => [Buffer.from('a'), 'b'], 'not a string'],
  ])('keeps running if `save` %s, and attests nothing', async (_, save, problem) => {
    await start(1)
    const { send, store } = open(0, undefined, { save })
    for (let i = 0; i <= EVERY; i++) await send('x')
    await until(() => network.logError.mock.calls.length > 0, 'the failure is logged')
    expect(network.logError.mock.calls[0][0].problem).toContain(problem)
    expect([store.halts, attestedIn(network.get(0).ledger, 'counted', 'org0')]).toEqual([[], []])
  })

  it("applies further blocks while a generator's snapshot is read, but not before the snapshot is taken", async () => {
    await start(1)
    const released = Promise.withResolvers<void>()
    const store = new Store()
    async function* save() {
      await new Promise((resolve) => setTimeout(resolve, 50))
      const rows = [...store.rows]
      for (const row of rows) {
        yield Buffer.from(`${row}\n`)
        await released.promise
      }
    }
    const { send } = open(0, store, { save })
    for (let i = 0; i < EVERY + 2; i++) await send('x')
    released.resolve()
    await until(() => stableHeight() === EVERY, 'the checkpoint is stable')
    expect(stableIn(network.get(0).ledger, 'counted')[0].size).toBe(EVERY * 2)
  })

  it('applies nothing while the parts of a synchronous iterable are read', async () => {
    await start(1)
    const store = new Store()
    const { save } = network.stores[0]
    // The next block is final before the first part is stored.
    vi.spyOn(network.stores[0], 'save').mockImplementationOnce(async function (...args) {
      await until(() => network.get(0).ledger.tip().header.height > EVERY, 'the replica has continued')
      return save.apply(this, args)
    })
    function* live() {
      for (const row of store.rows) yield Buffer.from(`${row}\n`)
    }
    const { send } = open(0, store, { save: live })
    for (let i = 0; i <= EVERY; i++) await send('x')
    await until(() => stableHeight() === EVERY, 'the checkpoint is stable')
    expect(stableIn(network.get(0).ledger, 'counted')[0].size).toBe(EVERY * 2)
  })

  it('lets an idle network rest, although each attestation makes a block', async () => {
    network = new ServiceNetwork(1, PATIENT)
    network.contracts = [...BUILT_IN_CONTRACTS, defineLog({ name: 'counted', checkpointEvery: 1 })]
    await network.embed(0)
    const { send, sync, store } = open(0)
    await send('x')
    await until(() => stableHeight() === 1, 'the checkpoint is stable')
    await sync(PATIENTLY)
    await send('y')
    await until(() => stableHeight() === 3, 'the next checkpoint is stable')
    await sync(PATIENTLY)
    expect([store.saves, tip()]).toEqual([[1, 3], 4])
    sleepMachine(3_600_000)
    expect(status().checkpoints).toEqual([{ log: 'counted', every: 1, stable: 3, stalled: false }])
  })

  it('is reported as waiting while `save` pauses it', async () => {
    await start(1)
    const saved = Promise.withResolvers<Uint8Array>()
    const { send } = open(0, undefined, { save: () => saved.promise })
    for (let i = 0; i < EVERY; i++) await send('x')
    const next = send('y')
    await until(() => tip() > EVERY, 'the replica has continued')
    const { services } = status()
    saved.resolve(new Uint8Array())
    expect(services).toMatchObject([{ state: 'waiting', applied: EVERY, lag: 1 }])
    expect(await next).toBe(EVERY + 1)
  })
})

describe('four services', () => {
  it('halt the edited one on a quiet log, also after its restart, until it has loaded a checkpoint', async () => {
    await start(4)
    const services = ALL.map((id) => open(id))
    await services[0].send('one pizza')
    await services[3].sync(PATIENTLY)
    const { store } = services[3]
    store.rows[0] = 'two pizzas'
    await nextStable(quietly)
    await until(() => store.halts.length > 0, 'the edited service halts')
    expect(services.map((it) => it.store.halts.map(({ code }) => code))).toEqual([[], [], [], ['checkpoint/diverged']])
    await services[3].stop()
    open(3, store)
    await until(() => store.halts.length > 1, 'it halts again')
    const repaired = open(3)
    expect(await repaired.send('salad')).toBe(2)
    expect(repaired.store.rows).toEqual(['one pizza', 'salad'])
  })

  it.each(['an empty database', 'an earlier database', 'a new machine'])(
    'do not halt a repaired one at its next restart, after a repair with %s',
    async (repair) => {
      await start(4)
      const services = ALL.map((id) => open(id))
      await services[3].send('one pizza')
      const earlier = structuredClone({ rows: services[3].store.rows, last: services[3].store.last })
      services[3].store.rows.push('planted')
      await nextStable(() => services[0].send('x'))
      await until(() => services[3].store.halts.length > 0, 'the edited service halts')
      await services[3].stop()
      await nextStable(() => services[0].send('y'))
      await services[0].send('z')
      const store = new Store()
      if (repair === 'an earlier database') Object.assign(store, earlier)
      if (repair === 'a new machine')
        Object.assign(store, { rows: [...services[0].store.rows], last: services[0].store.last })
      for (const restart of [0, 1]) {
        await network.stop(3)
        if (repair === 'a new machine' && restart === 0) network.loseDisk(3)
        await network.embed(3)
        const repaired = open(3, store)
        await repaired.sync(PATIENTLY)
        await repaired.stop()
      }
      await services[0].sync(PATIENTLY)
      expect([store.halts, store.rows]).toEqual([[], services[0].store.rows])
    },
  )

  it('let a new one on an empty disk load the checkpoint, which has rows from before the log', async () => {
    await start(4)
    const services = ALL.map((id) => open(id, Object.assign(new Store(), { rows: ['founding'] })))
    await nextStable(() => services[0].send('x'))
    await network.stop(3)
    network.loseDisk(3)
    const reconnect = network.isolate(3)
    await network.embed(3)
    const joined = open(3)
    const report = () => network.modules[3].logs.status(network.get(3).replica).services[0]
    await until(() => report().reason === 'its replica is catching up', 'it waits')
    reconnect()
    await joined.sync(PATIENTLY)
    expect([joined.store.loads.length, joined.store.rows]).toEqual([1, services[0].store.rows])
  })

  it('let a new one load a checkpoint from its own disk without a quorum', async () => {
    await start(4)
    const services = ALL.map((id) => open(id))
    await nextStable(() => services[0].send('x'))
    await until(() => attestedIn(network.get(3).ledger, 'counted', 'org3').length > 0, 'it has the checkpoint')
    network.isolate(3)
    await services[3].stop()
    const { store } = open(3)
    await until(() => store.loads.length > 0, 'it loads the checkpoint')
    expect(store.rows.slice(0, EVERY)).toEqual(Array(EVERY).fill('x'))
  })

  it('halt one that has applied further blocks before its wrong checkpoint was outvoted', async () => {
    await start(4)
    const edited = open(3)
    edited.store.rows.push('planted')
    while (tip() < EVERY + 2) await edited.send('x')
    await until(() => attestedIn(network.get(3).ledger, 'counted', 'org3').length > 0, 'it has attested')
    await edited.stop()
    for (const id of [0, 1, 2]) open(id)
    await until(() => stableHeight(3) >= EVERY, 'the checkpoint is stable')
    await expect(open(3, edited.store).send('y')).rejects.toMatchObject({ code: 'checkpoint/diverged' })
  })

  it('all keep running if two of them differ, and nothing becomes stable', async () => {
    await start(4)
    const services = ALL.map((id) => open(id))
    for (const { store } of services.slice(2)) store.rows.push('planted')
    while (tip() < EVERY) await services[0].send('x')
    const attested = (id) => attestedIn(network.get(0).ledger, 'counted', `org${id}`).length > 0
    await until(() => ALL.every(attested), 'all have attested')
    await Promise.all(services.map(({ send }) => send('y')))
    expect([stableHeight(), services.flatMap(({ store }) => store.halts)]).toEqual([0, []])
  })

  it('upgrade one at a time to a version with another `apply` and `save`, which a vote puts in force', async () => {
    await start(4)
    const services = ALL.map((id) => open(id))
    await nextStable(() => services[0].send('old'))
    network.contracts = [...network.contracts, upgraded]
    for (const id of ALL) {
      await services[id].stop()
      await network.stop(id)
      await network.embed(id)
      // The last one loses its database, and loads the old format with the new code.
      services[id] = open(id, id === 3 ? undefined : services[id].store)
      await services[id].send('mixed')
    }
    const code = codeHashOf(upgraded, nativeSuite)
    await network.changeView([{ kind: 'contract', contract: 'counted', version: '2.0.0', code, from: 0 }], [0, 1, 2])
    while (services[0].store.rows.at(-1) !== 'NEW') await services[0].send('new')
    await nextStable(() => services[0].send('new'))
    await services[2].stop()
    services[2] = open(2)
    await Promise.all(services.map(({ sync }) => sync(PATIENTLY)))
    const stores = services.map(({ store }) => store)
    expect(stores.map(({ loads }) => loads.map(({ version }) => version))).toEqual([[], [], ['2.0.0'], ['1.0.0']])
    for (const { rows, halts } of stores) expect([rows, halts]).toEqual([stores[0].rows, []])
    expect(stores[0].rows).toEqual(expect.arrayContaining(['old', 'mixed', 'NEW']))
  })
})

it('a promise as a reply halts the service, and its rejection does not end the process', async () => {
  network = await new ServiceNetwork(1, PATIENT).embed(0)
  const apply = ({ commands }) => commands.map(() => Promise.reject(new Error('late')))
  const { send, journal } = network.open(0, undefined, { apply })
  await expect(send('x')).rejects.toThrow(OutcomeUnknownError)
  expect(journal.halts.map(({ message }) => message)).toEqual([expect.stringContaining('a promise as a reply')])
})
