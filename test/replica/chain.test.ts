import { setImmediate as turn } from 'node:timers/promises'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { utf8 } from '../../src/base/bytes.ts'
import { MerkleTree } from '../../src/base/crypto/index.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import type { Input } from '../../src/consensus/index.ts'
import type { LevelLedger } from '../../src/ledger/index.ts'
import { systemClock } from '../../src/node/machine/system-clock.ts'
import { CounterMap } from '../../src/node/monitoring/counters.ts'
import { encodeBlockBody, makeValue, sealHeader } from '../../src/protocol/codec/block.ts'
import type { Batch, FinalityCertificate, Height, Value, Verified } from '../../src/protocol/types/index.ts'
import type { ReplicaEvent } from '../../src/replica/events.ts'
import { BatchStore } from '../../src/replica/execution/batch-store.ts'
import type { CarriedBlock } from '../../src/replica/execution/block-transfer.ts'
import { type Below, Diverged, type Executor, type Proposed } from '../../src/replica/execution/executor.ts'
import type { StagedBlock } from '../../src/replica/execution/staged-block.ts'
import { Chain } from '../../src/replica/execution/staged-chain.ts'
import { contextOf } from '../../src/replica/index.ts'
import { Measures } from '../../src/replica/peering/measures.ts'
import { certificateOf, memoryDatabase, openWith, sha256, watched } from '../ledger/support.ts'
import { testGenesis, until } from '../support/in-process.ts'

/** Staging, rollback, finality and writing of blocks, with a real ledger and an executor that only counts heights. */

const genesis = testGenesis(4)
const context = contextOf(genesis, genesis.replicas[0] ?? expect.fail(), nativeSuite)

let ledger: LevelLedger
let chain: Chain
let store: BatchStore
let counters: CounterMap
/** Writes of the ledger wait for this promise. */
let disk: Promise<void>
/** Reported events, in order. */
let told: string[]
let failure: unknown
/** The executor adds this to the state, so that another release gives other headers. */
let release: string

beforeEach(async () => {
  disk = Promise.resolve()
  told = []
  failure = undefined
  release = 'one'
  store = new BatchStore(context)
  counters = new CounterMap()
  ledger = await openWith({ database: slow() })
  const modules = { clock: systemClock, counters, ledger, store }
  const ingress = {
    finality: (certificate: FinalityCertificate) =>
      certificate.signatures.length < 3 ? undefined : (certificate as Verified<FinalityCertificate>),
  }
  const nothing = () => undefined
  const executor = {
    execute,
    locateWritten: nothing,
    missingAt: nothing,
    noteWritten: nothing,
    lookAhead: nothing,
    stop: nothing,
  } as unknown as Executor
  chain = new Chain({
    context,
    ...modules,
    auditor: { isActive: () => false },
    executor,
    peering: { ingress, measures: new Measures(systemClock) },
    report,
    host: { watchdog: { watch: (_, result) => result } },
  })
})

afterEach(() => chain.stop())

function report(event: ReplicaEvent): void {
  if (event.kind === 'failed') failure = event.error
  else if (event.kind === 'final') told.push(`final ${event.block.sealed.header.height}`)
  else if (event.kind === 'written') told.push(`written ${event.certificate.cid}`)
  else if (event.kind === 'input') noteInput(event.input)
}

function noteInput(input: Input): void {
  if (input.kind === 'executed') told.push(`executed ${input.block.height} for ${input.token}`)
  if (input.kind === 'adopted') told.push(`adopted to ${input.certificate.cid}, ${input.kept ? 'kept' : 'dropped'}`)
}

/** A ledger whose writes wait for the disk. */
function slow() {
  const database = watched(memoryDatabase(), () => undefined)
  return new Proxy(database, {
    get(target, property) {
      const value: unknown = Reflect.get(target, property)
      if (typeof value !== 'function' || property !== 'batch')
        return typeof value === 'function' ? value.bind(target) : value
      return (...args: unknown[]) => {
        const batch = value.apply(target, args) as { write: (options: unknown) => Promise<void> }
        if (args.length > 0) return batch
        const write = batch.write.bind(batch)
        batch.write = (options) => disk.then(() => write(options))
        return batch
      }
    },
  })
}

async function execute({ height, value, batches }: Proposed, below: Below): Promise<StagedBlock> {
  await turn()
  const changes = [{ key: 'last', value: utf8(`${release} ${value.digest}`) }]
  const staged = ledger.stage(changes, below.staged)
  const previous = below.sealed.hash
  const fields = { height, previous, value: value.digest, stateRoot: staged.root, transactions: 0 }
  const transactions = batches.map(({ digest }) => digest)
  return {
    sealed: sealHeader(sha256, { ...below.sealed.header, ...fields }),
    value,
    body: encodeBlockBody(value.bytes, []),
    transactions: [],
    receipts: [],
    receiptTree: new MerkleTree(sha256, []),
    skipped: transactions.map((id) => ({ id, reason: 'expired' })),
    changes,
    changed: new Map(changes.map((change) => [change.key, change])),
    staged,
    heads: [],
  }
}

const valueAt = (text: number): Value => makeValue(sha256, text, [])

let token = 0
/** Executes values from a height on, and waits for the last one. @returns their headers */
async function run(from: Height, values: readonly Value[]): Promise<void> {
  for (const [i, value] of values.entries()) chain.execute({ kind: 'execute', token: ++token, height: from + i, value })
  const last = `executed ${from + values.length - 1} for ${token}`
  await until(() => told.includes(last), last)
}

/** Blocks of a peer that executed the same values. */
async function peerBlocks(values: readonly Value[], as = 'one'): Promise<CarriedBlock[]> {
  const own = release
  release = as
  const blocks: CarriedBlock[] = []
  let below: Below = {
    sealed: ledger.header(0) ?? expect.fail(),
    staged: undefined,
    state: ledger,
    locate: () => undefined,
  }
  for (const [i, value] of values.entries()) {
    const { sealed, staged } = await execute({ height: i + 1, value, batches: [] }, below)
    below = { ...below, sealed, staged }
    blocks.push({ sealed, value, batches: [] })
  }
  release = own
  return blocks
}

const certify = ({ sealed } = expect.fail() as Pick<CarriedBlock, 'sealed'>) =>
  certificateOf(sealed) as Verified<FinalityCertificate>

const adopt = (blocks: readonly CarriedBlock[]) =>
  chain.adopt({ segments: [{ blocks, certificate: certify(blocks.at(-1)) }] })

const tip = () => ledger.tip().header.height
const since = (mark: number) => told.slice(mark)

describe('speculative blocks', () => {
  it('are rolled back if a different value is executed at their height or below, and kept if the same value is submitted again', async () => {
    const [a, b, c] = [valueAt(1), valueAt(2), valueAt(3)]
    await run(1, [a, b, c])
    expect(counters.get('blocks-executed')).toBe(3)
    await run(2, [b])
    expect(counters.get('blocks-executed')).toBe(3)
    await run(2, [valueAt(4)])
    expect(counters.get('rollbacks')).toBe(2)
    // The third block depended on the replaced one, so it is executed again.
    await run(3, [c])
    expect(counters.get('blocks-executed')).toBe(5)
    expect(chain.final).toBe(0)
    expect(chain.finalBlock(1)).toBeUndefined()
    expect(tip()).toBe(0)
  })

  it('are not executed if one of their batches or the previous block is missing', async () => {
    const batch = { digest: 'ab'.repeat(32), transactions: [], bytes: new Uint8Array(1) } as unknown as Batch
    const value = makeValue(sha256, 1, [batch.digest])
    chain.execute({ kind: 'execute', token: ++token, height: 1, value })
    chain.execute({ kind: 'execute', token: ++token, height: 2, value: valueAt(2) })
    await until(() => chain.length === 0, 'both to be looked at')
    expect(told).toEqual([])
    store.add(batch)
    await run(1, [value])
    expect(told).toEqual([`executed 1 for ${token}`])
  })
})

describe('a certificate', () => {
  it('finalizes all blocks up to its height in order, and causes them to be written together', async () => {
    const values = [valueAt(1), valueAt(2), valueAt(3), valueAt(4)]
    const blocks = await peerBlocks(values)
    await run(1, values)
    const mark = told.length
    chain.makeFinal(certify(blocks[2]))
    expect(since(mark)).toEqual(['final 1', 'final 2', 'final 3'])
    expect(chain.finalBlock(1)?.finality).toMatchObject({ certificate: { cid: 3 }, headers: [{}, {}] })
    expect(chain.finalBlock(4)).toBeUndefined()
    await until(() => told.includes('written 3'), 'the run')
    expect(tip()).toBe(3)
    expect([1, 2, 3].map((height) => ledger.certificate(height)?.cid)).toEqual([undefined, undefined, 3])
    // The fourth block still follows the written ones.
    chain.makeFinal(certify(blocks[3]))
    await until(() => told.includes('written 4'), 'the fourth')
    expect(ledger.header(4)?.hash).toBe(blocks[3]?.sealed.hash)
  })

  it('makes blocks available to peers before they are written, and is sent along with them', async () => {
    const values = [valueAt(1), valueAt(2), valueAt(3)]
    const blocks = await peerBlocks(values)
    let written: () => void = () => undefined
    disk = new Promise((resolve) => {
      written = resolve
    })
    await run(1, values)
    chain.makeFinal(certify(blocks[1]))
    expect(tip()).toBe(0)
    expect(chain.records(1, 1, () => true).map(({ certificate }) => certificate?.cid)).toEqual([undefined, 2])
    // Blocks without a following certificate would be useless, and speculative ones are never sent.
    expect(chain.records(1, 3, () => false).map(({ sealed }) => sealed.header.height)).toEqual([1, 2])
    expect(chain.records(2, 3, () => true).map(({ sealed }) => sealed.header.height)).toEqual([2])
    chain.makeFinal(certify(blocks[2]))
    written()
    await until(() => told.includes('written 3'), 'both runs')
    expect(told.filter((line) => line.startsWith('written'))).toEqual(['written 2', 'written 3'])
    expect(chain.finalBlock(1)?.finality.certificate.cid).toBe(2)
  })

  it('causes an error if its block differs from the locally executed one', async () => {
    await run(1, [valueAt(1)])
    const [other] = await peerBlocks([valueAt(2)])
    expect(() => chain.makeFinal(certify(other))).toThrow('must be the one that was executed')
  })
})

describe('final blocks whose write is deferred', () => {
  const values = [1, 2, 3, 4, 5, 6].map(valueAt)
  const writes = () => told.filter((line) => line.startsWith('written'))
  let blocks: CarriedBlock[]
  let otherRelease: CarriedBlock[]
  let timeUp: () => void

  beforeEach(async () => {
    const timer = vi.spyOn(systemClock, 'after').mockImplementation((_ms, callback) => {
      timeUp = callback
      return () => undefined
    })
    blocks = await peerBlocks(values)
    otherRelease = blocks
      .slice(3, 4)
      .map((block) => ({ ...block, sealed: sealHeader(sha256, { ...block.sealed.header, timeMs: 1 }) }))
    await run(1, values.slice(0, 3))
    chain.makeFinal(certify(blocks[0]))
    await until(() => tip() === 1, 'the first write')
    chain.makeFinal(certify(blocks[1]))
    await turn()
    return () => timer.mockRestore()
  })

  it.each<[string, () => unknown]>([
    ['the write timer fires', () => timeUp()],
    ['a reader waits', () => chain.flush()],
    ['more than half a window is executed', () => run(4, values.slice(3))],
    ['the chain stops', () => chain.stop()],
  ])('are written together once %s', async (_when, act) => {
    chain.makeFinal(certify(blocks[2]))
    await turn()
    expect(tip()).toBe(1)
    await act()
    await until(() => writes().length > 1, 'the second write')
    expect(writes()).toEqual(['written 1', 'written 3'])
  })

  it('are still written if execution fails during a write', async () => {
    let resume = (): void => undefined
    disk = new Promise((resolve) => {
      resume = resolve
    })
    chain.flush()
    chain.makeFinal(certify(blocks[2]))
    adopt(otherRelease)
    await until(() => failure !== undefined, 'the failure')
    resume()
    await chain.flushed()
    expect(tip()).toBe(3)
  })
})

describe('the chain', () => {
  it("replaces speculative blocks that differ from a peer's final blocks, and keeps those that match", async () => {
    const [a, b, c] = [valueAt(1), valueAt(2), valueAt(3)]
    const blocks = await peerBlocks([a, b, c])
    await run(1, [a, valueAt(9), c])
    adopt(blocks.slice(0, 2))
    await until(() => told.includes('adopted to 2, dropped'), 'the first two')
    await run(3, [c])
    adopt(blocks)
    await until(() => told.includes('adopted to 3, kept'), 'the third')
    expect(counters.get('blocks-from-peers')).toBe(1)
    await until(() => tip() === 3, 'all to be written')
    expect(failure).toBeUndefined()
  })

  it("stops the replica if a peer's final block has the same value as the local block but a different header", async () => {
    const values = [valueAt(1), valueAt(2)]
    const blocks = await peerBlocks(values, 'two')
    await run(1, values.slice(0, 1))
    adopt(blocks)
    await until(() => failure !== undefined, 'the end')
    expect(failure).toBeInstanceOf(Diverged)
    expect(failure).toMatchObject({ height: 1 })
    expect([chain.final, tip()]).toEqual([0, 0])
  })

  it("ignores a peer's blocks if they have an invalid certificate, belong to another view, or follow a gap", async () => {
    const blocks = await peerBlocks([valueAt(1), valueAt(2)])
    const certificate = certify(blocks[1])
    chain.adopt({ segments: [{ blocks, certificate: { ...certificate, signatures: [] } }] })
    chain.adopt({ segments: [{ blocks, certificate: { ...certificate, view: 1 } }] })
    adopt(blocks.slice(1))
    await until(() => chain.length === 0, 'all to be looked at')
    await turn()
    expect(told).toEqual([])
    adopt(blocks)
    await until(() => tip() === 2, 'the true ones')
  })

  it('rolls back its speculative blocks at the end of a view, and keeps the final ones', async () => {
    const values = [valueAt(1), valueAt(2)]
    const blocks = await peerBlocks(values)
    await run(1, values)
    chain.makeFinal(certify(blocks[0]))
    await chain.leaveView()
    await chain.flushed()
    expect([chain.final, tip(), counters.get('rollbacks')]).toEqual([1, 1, 1])
  })
})
