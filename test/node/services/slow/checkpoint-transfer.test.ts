import { buffer } from 'node:stream/consumers'
import { afterEach, expect, it, onTestFinished, vi } from 'vitest'
import { BUILT_IN_CONTRACTS, defineLog } from '../../../../src/contracts/index.ts'
import { startNetwork } from '../../../../src/index.ts'
import { stableIn } from '../../../../src/node/services/checkpoints/log-state.ts'
import { hasHeight } from '../../../../src/protocol/types/index.ts'
import { silent, until } from '../../../support/in-process.ts'
import { sleepMachine } from '../../../support/machine-sleep.ts'
import { Journal, PATIENTLY, ServiceNetwork } from '../../../support/replicated.ts'

const EVERY = 60
const stock = defineLog({ name: 'stock', checkpointEvery: EVERY })
/** Makes a state span several different chunks. */
const PADDING = Buffer.alloc(3_000_000, 'padding')

let network: ServiceNetwork | undefined
afterEach(async () => {
  vi.restoreAllMocks()
  await network?.close()
  network = undefined
})

/** Returns the options with which a journal takes part in checkpoints. */
function checkpointsOf(journal: Journal, loads: number[] = []) {
  return {
    save: () => Buffer.concat([PADDING, Buffer.from(JSON.stringify(journal.rows))]),
    async load(bytes, { height, hash }) {
      journal.rows.splice(0, Infinity, ...JSON.parse((await buffer(bytes)).subarray(PADDING.length).toString()))
      journal.last = { height, hash }
      loads.push(height)
    },
  }
}

function open(net: ServiceNetwork, id: number, journal = new Journal()) {
  const loads: number[] = []
  return { ...net.open(id, journal, checkpointsOf(journal, loads), stock), loads }
}

/** Runs three pruning replicas until their snapshots lack the blocks that follow the stable checkpoint. */
async function prunedNetwork() {
  const net = new ServiceNetwork(4, {}, { window: 2 })
  network = net
  net.contracts = [...BUILT_IN_CONTRACTS, stock]
  net.snapshots = { everyBlocks: 10, retainBlocks: 1 }
  // A replica that has never sent a status counts as a full one, which pruning would wait for.
  await net.embed(0, 1, 2, 3)
  const [first] = [0, 1, 2].map((id) => open(net, id))
  await first.send('first')
  const isHeard = (id: number) =>
    net
      .get(id)
      .replica.peers()
      .every(({ silentForMs }) => silentForMs !== undefined)
  await until(() => [0, 1, 2].every(isHeard), 'all statuses have arrived')
  await net.stop(3)
  net.loseDisk(3)
  const { ledger, replica } = net.get(0)
  while (replica.finalHeight < EVERY) await first.send('old')
  await until(() => stableIn(ledger, 'stock').length > 0, 'the checkpoint is stable')
  while (replica.finalHeight < EVERY + 20) await first.send('newer')
  const atCheckpoint = first.journal.rows.filter((row) => Number.parseInt(row, 10) <= EVERY)
  sleepMachine(net.genesis.parameters.dedupWindowMs + 1_000)
  while (replica.finalHeight < EVERY + 42) await first.send('new')
  await until(() => [0, 1, 2].every((id) => net.get(id).ledger.oldest() > 1), 'the voters have pruned')
  await net.embed(3)
  await until(() => net.get(3).ledger.tip().header.height > EVERY, 'the snapshot is adopted')
  expect(hasHeight(net.get(3).ledger.held(), EVERY + 1)).toBe(false)
  return { atCheckpoint, first, net }
}

it('a new service on a pruning replica that joined by snapshot loads a checkpoint despite a liar', async () => {
  const { first, net } = await prunedNetwork()
  net.sources.set(0, { open: async () => ({ read: async () => Buffer.from('false'), release: () => undefined }) })
  net.sources.set(1, { open: async () => undefined })
  const { counters } = net.get(3)
  // The only honest holder waits until the liar has had its turn.
  net.sources.set(2, {
    open: async (root) => (counters.get('rejected.bad-chunk') > 0 ? net.stores[2].open(root) : undefined),
  })
  const joined = open(net, 3)
  expect(await joined.send('last')).toBe('last')
  await first.sync(PATIENTLY)
  expect([joined.loads, joined.journal.rows]).toEqual([[EVERY], first.journal.rows])
  expect(counters.get('checkpoint.chunks-fetched')).toBe(5)
})

it('a service that restarts right after `load` still gets the blocks above its checkpoint', async () => {
  const { atCheckpoint, first, net } = await prunedNetwork()
  const [{ height, hash }] = stableIn(net.get(0).ledger, 'stock')
  const resumed = open(net, 3, Object.assign(new Journal(), { rows: atCheckpoint, last: { height, hash } }))
  await resumed.sync(PATIENTLY)
  expect([resumed.loads, resumed.journal.rows]).toEqual([[], first.journal.rows])
})

it("an observer's service fetches a checkpoint from a real node", async () => {
  const log = defineLog({ name: 'stock', checkpointEvery: 3 })
  const { nodes, observers, stop } = await startNetwork({ replicas: 1, observers: 1, contracts: [log], logger: silent })
  onTestFinished(stop)
  const [own, copy, loads] = [new Journal(), new Journal(), []]
  const voting = nodes[0].replicate(log, { apply: (block) => own.apply(block), ...checkpointsOf(own) })
  while (stableIn(observers[0].ledger, 'stock').length === 0) await voting.submit(Buffer.from('x'))
  const observing = observers[0].replicate(log, { apply: (block) => copy.apply(block), ...checkpointsOf(copy, loads) })
  await observing.sync(PATIENTLY)
  expect([loads.length, copy.rows]).toEqual([1, own.rows])
})
