import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { BUILT_IN_CONTRACTS, defineMethod, object, Type } from '../../../src/contracts/index.ts'
import { heightKey } from '../../../src/ledger/keyspaces.ts'
import { CounterMap } from '../../../src/node/monitoring/counters.ts'
import { inlineVerifier } from '../../../src/node/workers/inline-verifier.ts'
import { DEFAULT_LIMITS } from '../../../src/p2p/limits.ts'
import { encodeFrame } from '../../../src/protocol/codec/frame.ts'
import { encodeBlockPart, type WholeBlock } from '../../../src/protocol/codec/snapshot.ts'
import { contextOf } from '../../../src/replica/index.ts'
import { Ingress } from '../../../src/replica/peering/ingress.ts'
import { BlockAssembler, wholeOrHead } from '../../../src/replica/sync/transfer/block-parts.ts'
import { adoptReplies, snapshotReplies } from '../../../src/replica/sync/transfer/carried-snapshot.ts'
import { InProcessNetwork, silent, testReplica, until } from '../../support/in-process.ts'
import { sleepMachine } from '../../support/machine-sleep.ts'

/** A receipt of 5.9 MB. */
const shout = defineMethod({
  summary: 'Emits long events.',
  args: object({ n: Type.Integer({ minimum: 0, maximum: 9 }) }),
  roles: 'any',
  events: ['loud/said'],
  refusals: [],
  handler(ctx) {
    for (let i = 0; i < 30; i++) ctx.emit('loud/said', '€'.repeat(65_000))
    return null
  },
})
const loud = {
  name: 'loud',
  version: '1.0.0',
  summary: 'Shouts.',
  reads: [],
  events: { 'loud/said': 'It said.' },
  refusals: {},
  methods: { shout },
  queries: {},
}

describe('T6: a block larger than one frame', () => {
  const network = new InProcessNetwork(2, {}, { window: 2 }, 4)
  const context = contextOf(network.genesis, { id: 0, ...testReplica(0) }, nativeSuite)
  const modules = { counters: new CounterMap(), verifier: inlineVerifier(nativeSuite) }
  const digestOf = (it: WholeBlock | undefined) => it?.receipts.map((receipt) => nativeSuite.sha256(receipt))
  const append = async () =>
    network.submit(
      0,
      await network.encode(network.identity(0), 'logbook', 'append', { category: 't', subject: 's', payload: 'p' }),
    )
  let block: WholeBlock
  let height: number

  beforeAll(async () => {
    network.contracts = [...BUILT_IN_CONTRACTS, loud]
    network.snapshots = { everyBlocks: 2, retainBlocks: 1, pruneWaitMs: 0 }
    await Promise.all([0, 1].map((id) => network.start(id)))
    // After it has read a large block, the scrub rests for a minute.
    vi.spyOn(network.get(1).ledger, 'scrub').mockResolvedValue({ rows: 0, wrapped: false, damage: [], repaired: 0 })
    // These blocks are pruned, so a new replica needs a snapshot.
    for (let i = 0; i < 8; i++) await append()
    sleepMachine(network.genesis.parameters.dedupWindowMs + 1_000)
    const calls = await Promise.all(
      [0, 1, 2, 3].map((n) => network.encode(network.identity(0), 'loud', 'shout', { n })),
    )
    const last = (await Promise.all(calls.map((it) => network.submit(0, it)))).at(-1)
    height = last?.kind === 'final' ? last.block.sealed.header.height : expect.fail()
    while ([0, 1].some((id) => network.get(id).ledger.oldest() === 1)) await append()
    await network.written([0, 1])
    block = network.get(0).ledger.whole(height) ?? expect.fail()
    expect(block.receipts.reduce((sum, it) => sum + it.length, 0)).toBeGreaterThan(
      DEFAULT_LIMITS.frameBytesMax.transfer,
    )
  })
  afterAll(async () => {
    await network.close()
    vi.restoreAllMocks()
  })

  it('is transferred to a new replica along with its snapshot', async () => {
    const { ledger } = await network.start(2)
    await network.changeView([{ kind: 'add', ...testReplica(2) }], [0, 1])
    await until(() => ledger.tip().header.height >= height, 'the new replica has the block')
    expect(ledger.oldest()).toBeGreaterThan(1)
    expect(digestOf(ledger.whole(height))).toEqual(digestOf(block))
  })

  it('is sent in several frames, each within the size limit', async () => {
    async function* replies() {
      for await (const reply of snapshotReplies(network.get(0).replica.context, {
        ledger: network.get(0).ledger,
        logger: silent,
      })) {
        expect(encodeFrame({ kind: 'snapshot-reply', reply }).length).toBeLessThanOrEqual(
          DEFAULT_LIMITS.frameBytesMax.transfer,
        )
        yield reply
      }
    }
    const ledger = await network.openLedger(3)
    context.views.load(ledger, 1, [])
    await adoptReplies(context, { ...modules, ledger }, replies())
    expect(digestOf(ledger.whole(height))).toEqual(digestOf(block))
    await ledger.close()
  })

  it('is restored from a peer if the stored copy is damaged', async () => {
    await network.database(1).put(heightKey('content', height), Buffer.from('damaged'))
    const { replica, ledger } = network.get(1)
    vi.mocked(ledger.scrub).mockRestore()
    await until(() => replica.status().scrub.repaired > 0, 'the block is repaired')
    expect(digestOf(ledger.whole(height))).toEqual(digestOf(block))
  })

  it('is assembled only from parts that match its header', () => {
    const assembler = new BlockAssembler(context, new Ingress(context, modules))
    const take = (bytes: Uint8Array) => assembler.take(bytes, () => block.record.sealed.hash)
    const part = (from: number, to?: number) => encodeBlockPart({ receipts: block.receipts.slice(from, to) })
    const head = wholeOrHead(nativeSuite.sha256, block).bytes
    const forged = encodeBlockPart({ record: block.record, leaves: block.receipts.map(() => new Uint8Array(32)) })
    const outcomes = [part(0, 1), forged, head, head, part(1, 2), part(0, 1), part(0, 1)].map(take)
    expect(outcomes.map((it) => it === 'part')).toEqual([false, false, true, false, false, true, false])
    expect(digestOf(take(part(1)) as WholeBlock)).toEqual(digestOf(block))
  })
})
