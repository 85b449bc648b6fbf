import { afterEach, expect, it, onTestFinished, vi } from 'vitest'
import { encodeBytes } from '../../../../src/client/calls/transaction.ts'
import { startNetwork } from '../../../../src/index.ts'
import { packCommands } from '../../../../src/protocol/codec/commands.ts'
import { silent, until } from '../../../support/in-process.ts'
import { sleepMachine } from '../../../support/machine-sleep.ts'
import { Journal, orders, PATIENTLY, ServiceNetwork, textOf } from '../../../support/replicated.ts'

const ALL = [0, 1, 2, 3]
let network: ServiceNetwork | undefined

afterEach(async () => {
  vi.restoreAllMocks()
  await network?.close()
  network = undefined
})

function create(): ServiceNetwork {
  network = new ServiceNetwork(4, {}, { window: 2 })
  return network
}

type Opened = ReturnType<ServiceNetwork['open']>

async function expectSame(...services: readonly Opened[]): Promise<void> {
  for (const { sync, journal } of services) {
    await sync(PATIENTLY)
    expect(journal.rows).toEqual(services[0]?.journal.rows)
  }
}

/** Writes blocks until a snapshot exists that needs none of the first ones. */
async function outgrowDedupWindow(net: ServiceNetwork, { send }: Opened): Promise<void> {
  while (net.get(0).replica.finalHeight < 20) await send('old')
  sleepMachine(net.genesis.parameters.dedupWindowMs + 1_000)
  while (net.get(0).replica.finalHeight < 42) await send('new')
}

it('memory and ledger give the same commands across a view change, a crash and refused transactions', async () => {
  const net = await create().embed(...ALL)
  const services = ALL.map((id) => net.open(id))
  const round = (name: string) =>
    Promise.all(services.flatMap(({ send }, id) => [1, 2].map((i) => send(`${name} ${id} ${i}`))))
  await round('first')

  // Replica 1 acts as a faulty voter, and orders what it should have refused.
  const { replica, runtime } = net.get(1)
  vi.spyOn(runtime, 'admit').mockReturnValue(undefined)
  const packed = packCommands([Buffer.from('refused')])
  const call = { contract: 'orders', method: 'append', validUntilMs: Date.now() + 300_000 }
  for (const [identity, args] of [
    [net.identity(1), Buffer.concat([packed, Buffer.from([0])])],
    [{ ...net.identity(9), organization: 'org1' }, packed],
  ] as const)
    expect(await net.submit(1, await encodeBytes(replica.context, identity, call, args))).toMatchObject({
      kind: 'final',
    })

  await Promise.all([round('during'), net.changeView([{ kind: 'bounds', transactionsMax: 600 }], [0, 1, 2])])
  while (replica.status().view === 0) await round('until')
  await net.crash(3)
  await services[0]?.send('without 3')
  await net.embed(3)
  services[3] = net.open(3, services[3]?.journal)
  await round('last')
  await expectSame(...services, net.open(2))
  expect(services[0]?.journal.texts).not.toContain('refused')
})

it('a service that is ahead of its replica waits for it', async () => {
  const net = await create().embed(...ALL)
  const [other, own] = [net.open(0), net.open(3)]
  await own.send('written')
  await net.written(ALL)
  const { ledger } = net.get(3)
  const failed = Promise.withResolvers<void>()
  const append = vi.spyOn(ledger, 'append').mockImplementation(() => failed.promise)
  await other.send('unwritten')
  await until(() => append.mock.calls.length > 0, 'the write has begun')
  failed.reject(new Error('power failure'))
  await net.crash(3)
  const reconnect = net.isolate(3)
  await net.embed(3)
  expect(own.journal.texts).toEqual(['written'])
  const journal = Object.assign(new Journal(), structuredClone({ ...other.journal }))
  expect(net.get(3).replica.finalHeight).toBeLessThan(journal.last?.height ?? 0)
  const resumed = net.open(3, journal)
  await expect(resumed.sync({ timeoutMs: 100 })).rejects.toMatchObject({ code: 'client/no-quorum' })
  reconnect()
  await other.send('later')
  await expectSame(other, resumed)
  expect([journal.texts, journal.halts]).toEqual([['written', 'unwritten', 'later'], []])
})

it('a service waits for backfill after its replica has adopted a snapshot', async () => {
  const net = create()
  net.snapshots = { everyBlocks: 10 }
  await net.embed(...ALL)
  const [first, away] = [net.open(0), net.open(3)]
  await away.send('before')
  const reconnect = net.isolate(3)
  const pruning = ALL.slice(0, 3).map((id) => net.get(id).ledger)
  await outgrowDedupWindow(net, first)
  // While the peers report that their oldest block is recent, replica 3 has to take a snapshot.
  const oldest = pruning.map((ledger) => vi.spyOn(ledger, 'oldest').mockReturnValue(35))
  const records = pruning.map((ledger) => vi.spyOn(ledger, 'record').mockReturnValue(undefined))
  const { ledger } = net.get(3)
  const filled = Promise.withResolvers<void>()
  const fill = ledger.fill.bind(ledger)
  vi.spyOn(ledger, 'fill').mockImplementation((blocks) => filled.promise.then(() => fill(blocks)))
  reconnect()
  await until(() => ledger.oldest() > 2, 'the snapshot is adopted')
  for (const spy of [...oldest, ...records]) spy.mockRestore()
  const replaying = net.open(3)
  const reply = away.send('after')
  await until(() => first.journal.texts.includes('after'), 'the command is final')
  expect(away.journal.texts).toEqual(['before'])
  filled.resolve()
  expect(await reply).toBe('after')
  await expectSame(first, away, replaying)
})

it.each([
  ['its replica prunes', { retainBlocks: 1, pruneWaitMs: 0 }],
  ['every voter has pruned', {}],
])('a service throws `block/pruned` if %s, unless it starts from a copied state', async (_, own) => {
  const net = create()
  net.snapshots = { everyBlocks: 10, retainBlocks: 1, pruneWaitMs: 0 }
  await net.embed(0, 1, 2)
  const first = net.open(0)
  await outgrowDedupWindow(net, first)
  while ([0, 1, 2].some((id) => net.get(id).ledger.oldest() < 12)) await first.send('more')
  net.snapshots = { everyBlocks: 10, ...own }
  await net.embed(3)
  const copy = Object.assign(new Journal(), structuredClone({ ...first.journal }))
  const [empty, copied] = [net.open(3), net.open(3, copy)]
  await until(() => empty.journal.halts.length > 0, 'the halt')
  await expect(empty.sync()).rejects.toMatchObject({ code: 'block/pruned' })
  await first.send('last')
  await expectSame(first, copied)
})

it('on an observer, a service applies commands, and needs a key to submit', async () => {
  const { observers, adminKey, stop } = await startNetwork({
    replicas: 1,
    observers: 1,
    contracts: [orders],
    logger: silent,
  })
  onTestFinished(stop)
  const service = observers[0]?.replicate(orders, {
    apply: ({ commands }) => commands.map(({ bytes, organization }) => `${organization} ${textOf(bytes)}`),
  })
  await expect(service?.submit(Buffer.from('a'))).rejects.toMatchObject({ code: 'replica/following' })
  expect(await service?.submit(Buffer.from('b'), { key: adminKey('maker') })).toBe('maker b')
  await service?.sync(PATIENTLY)
})
