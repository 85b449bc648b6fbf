import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { leafHash } from '../../../../src/base/crypto/index.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { createRuntime, type Runtime } from '../../../../src/contracts/index.ts'
import { corrupt } from '../../../../src/ledger/corrupt.ts'
import { heightKey } from '../../../../src/ledger/keyspaces.ts'
import { CounterMap } from '../../../../src/node/monitoring/counters.ts'
import { inlineVerifier } from '../../../../src/node/workers/inline-verifier.ts'
import type { RecoveryLink } from '../../../../src/protocol/chain/index.ts'
import { decodeReceipt } from '../../../../src/protocol/codec/block.ts'
import { encodeBlockPart, encodeWholeBlock, type WholeBlock } from '../../../../src/protocol/codec/snapshot.ts'
import type { Ledger } from '../../../../src/protocol/ports.ts'
import { heightsFrom } from '../../../../src/protocol/types/index.ts'
import { adoptReplies, contextOf, importBlocks, snapshotReplies } from '../../../../src/replica/index.ts'
import { Ingress } from '../../../../src/replica/peering/ingress.ts'
import type { ImportSource } from '../../../../src/replica/sync/history/import-source.ts'
import { BlockDescent } from '../../../../src/replica/sync/transfer/block-descent.ts'
import { InProcessNetwork, PATIENT, silent, until } from '../../../support/in-process.ts'
import { testRecovery } from '../../../support/recovery.ts'
import { FORGERIES, passDedupWindow, verified, work } from '../support.ts'

/**
 * One voter writes a history with a change of view and a recovery. Database 1 keeps the blocks that the recovery
 * abandoned, database 2 a fork that the voter's key also certified, and database 3 receives the imports.
 */

const TARGET = 3
let network: InProcessNetwork
let source: Ledger
let abandoned: Ledger
let fork: Ledger
let link: RecoveryLink
let base: number
let tip: number

const runtimeOf = () => createRuntime({ contracts: network.contracts, suite: nativeSuite, genesis: network.genesis })
const modules = () => ({ counters: new CounterMap(), verifier: inlineVerifier(nativeSuite) })
const heightOf = (ledger: Ledger) => ledger.tip().header.height

function contextIn(ledger: Ledger) {
  const context = contextOf(network.genesis, { id: 0, organization: 'org0' }, nativeSuite)
  context.views.load(ledger, heightOf(ledger) + 1, ledger.recoveries())
  return context
}

const importInto = (ledger: Ledger, from: ImportSource, runtime: Runtime = runtimeOf()) =>
  importBlocks(contextIn(ledger), { ...modules(), ledger, source: from, runtime, onProgress: () => undefined })

/** Copies a stopped replica's ledger and log. */
async function copy(from: number, to: number) {
  network.loseDisk(to)
  await network.database(to).open()
  for await (const [key, value] of network.database(from).iterator()) await network.database(to).put(key, value)
  for (const suffix of ['', '.closed'])
    cpSync(join(network.folder, `wal-${from}${suffix}`), join(network.folder, `wal-${to}${suffix}`))
}

function emptyLedger(): Promise<Ledger> {
  network.loseDisk(TARGET)
  return network.openLedger(TARGET)
}

async function fromSnapshot(): Promise<Ledger> {
  const ledger = await emptyLedger()
  const replies = snapshotReplies(contextIn(source), { ledger: source, logger: silent })
  await adoptReplies(contextIn(ledger), { ...modules(), ledger }, replies)
  expect(ledger.oldest()).toBeGreaterThan(base + 2)
  return ledger
}

/** The source with some of its answers changed. */
const changed = (changes: Partial<ImportSource>, of = source): ImportSource => ({
  finality: (height) => of.finality(height),
  held: () => of.held(),
  recoveries: () => of.recoveries(),
  tip: () => of.tip(),
  whole: (height) => of.whole(height),
  ...changes,
})

const withBlock = (at: number, change: (block: WholeBlock) => WholeBlock) =>
  changed({ whole: (height) => (height === at ? change(source.whole(at) ?? expect.fail()) : source.whole(height)) })

const upTo = (height: number) => changed({ tip: () => source.header(height) ?? expect.fail() })

beforeAll(async () => {
  network = new InProcessNetwork(1, PATIENT, { window: 2 }, 4)
  const run = async (blocks: number) => {
    const { ledger } = await network.start(0)
    await work(network, 0, heightOf(ledger) + blocks)
    await network.stop(0)
  }
  await run(3)
  await copy(0, TARGET)
  await run(2)
  await copy(0, 2)
  await copy(TARGET, 0)
  await network.start(0)
  await work(network, 0, 5)
  await network.changeView([{ kind: 'bounds', transactionsMax: 600 }], [0])
  await until(() => network.get(0).replica.status().view === 1, 'the second view')
  // A view begins with an empty block. If a stop interrupts it, only a timeout resumes ordering, and these never expire.
  await network.append(0, 'entry in the second view')
  await network.stop(0)
  await run(2)
  await copy(0, TARGET)
  await run(2)
  await copy(0, 1)
  await copy(TARGET, 0)
  const ledger = await network.openLedger(0)
  const { networkId, views } = contextIn(ledger)
  const keys = new Map([[0, network.keys(0).forRecovery()]])
  link = await testRecovery({ networkId, ledger, old: views.current.view, keys, signers: [0] })
  base = heightOf(ledger)
  await ledger.recover(link)
  await run(8)
  passDedupWindow(network)
  await run(2)
  ;[source, abandoned, fork] = [await network.openLedger(0), await network.openLedger(1), await network.openLedger(2)]
  tip = heightOf(source)
})

afterAll(() => network.close())

describe("rule H4: an import of blocks above the ledger's tip", () => {
  it('executes the blocks across a view change and a recovery, and can be repeated', async () => {
    const ledger = await emptyLedger()
    await importInto(ledger, upTo(4))
    for (let i = 0; i < 2; i++) await importInto(ledger, source)
    expect([ledger.tip().hash, ledger.executedFrom(), ledger.recoveries().length]).toEqual([source.tip().hash, 1, 1])
    expect(await verified(network, TARGET)).toMatchObject({ blocks: tip, oldest: 1 })
  })

  it.each(['a forged certificate', "a forged author's signature"] as const)(
    'stops just before a block with %s',
    async (forgery) => {
      const ledger = await emptyLedger()
      await expect(importInto(ledger, withBlock(3, FORGERIES[forgery]))).rejects.toMatchObject({
        code: 'backup/damaged',
      })
      expect(heightOf(ledger)).toBe(2)
    },
  )

  it('recomputes the receipts, and stops at a block whose execution gives a different result', async () => {
    const ledger = await emptyLedger()
    await importInto(ledger, withBlock(3, FORGERIES['a changed receipt']))
    expect(ledger.receipts(3)).toEqual(source.receipts(3))
    const runtime = runtimeOf()
    const execute = runtime.execute.bind(runtime)
    runtime.execute = (block, ...rest) => {
      const result = execute(block, ...rest)
      return block.height === 3 ? { ...result, changes: [{ key: 'logbook/other', value: Uint8Array.of(48) }] } : result
    }
    const other = await emptyLedger()
    await expect(importInto(other, source, runtime)).rejects.toMatchObject({ code: 'replica/diverged' })
    expect(heightOf(other)).toBe(2)
  })

  it('refuses blocks that were abandoned in a known recovery, even if the source lists that recovery', async () => {
    const ledger = await emptyLedger()
    await ledger.recover(link)
    await expect(importInto(ledger, abandoned)).rejects.toMatchObject({ code: 'replica/left-behind' })
    expect(ledger.tip().hash).toBe(link.sealed.hash)
    const lying = changed({ recoveries: () => [link] }, abandoned)
    await expect(importInto(ledger, lying)).rejects.toMatchObject({ code: 'backup/damaged' })
    expect(ledger.tip().hash).toBe(link.sealed.hash)
  })

  it('fails with `replica/left-behind` if the target ledger contains blocks that a recovery abandoned', async () => {
    await copy(1, TARGET)
    const ledger = await network.openLedger(TARGET)
    await expect(importInto(ledger, source)).rejects.toMatchObject({ code: 'replica/left-behind' })
    expect([ledger.tip().hash, ledger.recoveries()]).toEqual([abandoned.tip().hash, []])
  })

  it('refuses a forged recovery, a fork, and a source that lacks the next block', async () => {
    const ledger = await emptyLedger()
    await importInto(ledger, fork)
    await expect(importInto(ledger, source)).rejects.toMatchObject({ code: 'replica/diverged' })
    const other = await emptyLedger()
    const forged = changed({ recoveries: () => [{ ...link, recovery: { ...link.recovery, reason: 'another one' } }] })
    await expect(importInto(other, forged)).rejects.toThrow('the recovery that begins view 2')
    expect(other.recoveries()).toEqual([])
    const pruned = changed({ held: () => heightsFrom(tip - 1) })
    await expect(importInto(other, pruned)).rejects.toMatchObject({ code: 'block/pruned' })
  })
})

it("rule H2: backfill does not skip a height if a peer interrupts a block's parts with a complete copy of that block", () => {
  const context = contextIn(source)
  const descent = new BlockDescent(context, new Ingress(context, modules()), 3, undefined)
  const { record, receipts } = source.whole(3) ?? expect.fail()
  const parts = [
    encodeBlockPart({ record, leaves: receipts.map((receipt) => leafHash(nativeSuite.sha256, receipt)) }),
    encodeWholeBlock({ record: { sealed: record.sealed, body: record.body }, receipts }),
    encodeBlockPart({ receipts }),
  ]
  expect(parts.map((part) => descent.take(part))).toEqual(['part', 'part', undefined])
})

describe("rule H4: an import of blocks below the ledger's tip", () => {
  it('repairs rows with undetected damage, but never from a forged source', async () => {
    await importInto(await emptyLedger(), source)
    const ledger = await network.openLedger(TARGET)
    for (const [space, height] of [
      ['content', 3],
      ['header', 4],
      ['header', 5],
      ['certificate', 5],
    ])
      await network.database(TARGET).put(heightKey(space, height), Buffer.from('rot'))
    await importInto(ledger, withBlock(3, FORGERIES['a changed receipt']))
    expect(() => ledger.receipts(3)).toThrow('height 3')
    expect(ledger.damaged()).toEqual(heightsFrom(3, 3))
    await importInto(ledger, source)
    expect([ledger.damaged(), (await verified(network, TARGET)).blocks]).toEqual([[], tip])
  })

  it('fills a gap from several sources, even if the oldest blocks come first', async () => {
    const ledger = await fromSnapshot()
    await importInto(ledger, upTo(4))
    expect(ledger.held()[0]).toEqual({ from: 1, to: 4 })
    await verified(network, TARGET)
    await importInto(ledger, source)
    const id = decodeReceipt(source.receipts(1)?.[0] ?? expect.fail())?.transaction ?? ''
    expect(ledger.locate(id)).toEqual({ height: 1, index: 0 })
    expect(await verified(network, TARGET)).toMatchObject({ oldest: 1 })
  })

  it('restores blocks that the operator pruned', async () => {
    await copy(0, TARGET)
    const ledger = await network.openLedger(TARGET)
    await ledger.setFloor(9)
    await ledger.prune(9)
    await importInto(ledger, changed({ held: () => heightsFrom(4) }))
    expect([ledger.oldest(), ledger.floor()]).toEqual([4, 4])
    await verified(network, TARGET)
  })

  const damage = (): WholeBlock => {
    throw corrupt('the checksum does not hold.')
  }
  it.each([...Object.entries(FORGERIES), ['damage', damage] as const])(
    'imports all other blocks, and reports the failure, if one block has %s',
    async (_, change) => {
      const ledger = await fromSnapshot()
      await expect(importInto(ledger, withBlock(3, change))).rejects.toThrow('block 3 of the source is damaged')
      expect(ledger.held()).toEqual([...heightsFrom(1, 2), ...heightsFrom(4)])
      await verified(network, TARGET)
    },
  )

  it('skips the blocks that a recovery abandoned', async () => {
    const ledger = await fromSnapshot()
    await expect(importInto(ledger, abandoned)).rejects.toMatchObject({ code: 'replica/left-behind' })
    expect(ledger.held()[0]).toEqual({ from: 1, to: base })
  })

  it('reports a certified fork instead of joining two chains', async () => {
    const ledger = await fromSnapshot()
    await importInto(ledger, changed({ held: () => heightsFrom(6) }))
    await expect(importInto(ledger, fork)).rejects.toMatchObject({ code: 'replica/diverged' })
    const unproven = changed({ finality: () => source.finality(5) }, fork)
    await expect(importInto(ledger, unproven)).rejects.toMatchObject({ code: 'backup/damaged' })
    expect([ledger.whole(4), ledger.whole(5)]).toEqual([undefined, undefined])
    const other = await fromSnapshot()
    await importInto(other, fork)
    await expect(importInto(other, source)).rejects.toMatchObject({ code: 'replica/diverged' })
    await verified(network, TARGET)
  })

  it('accepts sources that store certificates at different heights', async () => {
    const uncertified = ({ record: { sealed, body }, receipts }: WholeBlock) => ({ record: { sealed, body }, receipts })
    const ledger = await fromSnapshot()
    await importInto(ledger, changed({ held: () => heightsFrom(3), whole: withBlock(3, uncertified).whole }))
    expect([ledger.oldest(), ledger.certificate(3)]).toEqual([3, undefined])
    await importInto(ledger, source)
    expect(ledger.certificate(3)).toBeDefined()
    await verified(network, TARGET)
  })
})
