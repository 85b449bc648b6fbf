import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { LedgerAudit } from '../../../src/apps/evidence/ledger-audit.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { LightClient } from '../../../src/client/index.ts'
import { BUILT_IN_CONTRACTS, createRuntime, governanceKeys } from '../../../src/contracts/index.ts'
import { verifyLedger } from '../../../src/ledger/index.ts'
import { metaKey } from '../../../src/ledger/keyspaces.ts'
import { sealRow } from '../../../src/ledger/level/rows.ts'
import { genesisHashOf } from '../../../src/node/storage/genesis-block.ts'
import type { RecoveryLink } from '../../../src/protocol/chain/index.ts'
import { encodeFrame } from '../../../src/protocol/codec/frame.ts'
import { encodeViewLinks } from '../../../src/protocol/codec/view-links.ts'
import { type RecoveredViewRecord, viewLinks } from '../../../src/replica/index.ts'
import { ByzantineMember } from '../../support/byzantine.ts'
import { InProcessNetwork, testReplica, until } from '../../support/in-process.ts'
import { sleepMachine } from '../../support/machine-sleep.ts'
import { testRecovery } from '../../support/recovery.ts'

/** Rule T3: the recovery after so many disks were lost that the view can order nothing. */

const WINDOW = 4
const ALL = [0, 1, 2, 3] as const
let network: InProcessNetwork

beforeEach(async () => {
  network = new InProcessNetwork(4, {}, { window: WINDOW }, 5)
  await Promise.all([0, 1, 2, 3].map((id) => network.start(id)))
})

afterEach(async () => {
  await network.close()
  vi.restoreAllMocks()
})

const status = (id: number) => network.get(id).replica.status()
const tip = (id: number) => network.get(id).ledger.tip().header.height

async function append(id: number, count: number): Promise<void> {
  for (let i = 0; i < count; i++) expect((await network.append(id, `entry ${id} ${i}`)).kind).toBe('final')
}

/** Two of four lose their disks, and all restart. @returns the height of the others */
async function loseTwo(count = 3): Promise<number> {
  await append(0, count)
  const base = await network.written([0, 1, 2, 3])
  await Promise.all([0, 1, 2, 3].map((id) => network.stop(id)))
  for (const id of [2, 3]) network.loseDisk(id)
  await Promise.all([0, 1].map((id) => network.start(id)))
  await Promise.all([2, 3].map((id) => network.start(id, { abstains: true })))
  return base
}

/** The recovery that the organizations sign, created at replica 0. */
async function agree(signers: readonly number[] = [0, 1, 2]): Promise<RecoveryLink> {
  const { replica, ledger } = network.get(0)
  const { networkId, views } = replica.context
  const old = views.current.view
  const keys = new Map(old.replicas.map(({ id }) => [id, network.keys(id).forRecovery()]))
  return await testRecovery({ networkId, ledger, old, keys, signers })
}

/**
 * Stops replicas, stores the recoveries in their ledgers, and starts them.
 * @param lost those of them whose disks were lost since their last run
 */
async function apply(ids: readonly number[], links: readonly RecoveryLink[], lost: readonly number[] = []) {
  await Promise.all(ids.map((id) => network.stop(id)))
  for (const id of ids) {
    const ledger = await network.openLedger(id)
    for (const link of links) await ledger.recover(link)
    await ledger.close()
  }
  await Promise.all(ids.map((id) => network.start(id, lost.includes(id) ? { abstains: true } : {})))
}

/** Waits until replicas vote in a view. */
const voteIn = (view: number, ids: readonly number[] = ALL) =>
  until(
    () => ids.every((id) => status(id).view === view && status(id).silent === undefined),
    `all vote in view ${view}`,
  )

/** A member that is not running sends a recovery to another one. */
async function tell(from: number, to: number, link: RecoveryLink): Promise<() => Promise<void>> {
  const member = await ByzantineMember.join(network, from)
  await until(() => member.connected().includes(to), 'they are connected')
  member.send(encodeFrame({ kind: 'recovery', link: encodeViewLinks([link]) }), to, 'transfer')
  return () => member.leave()
}

describe('T3: a recovery', () => {
  it('begins a new view in which all replicas vote immediately, even with empty disks in an idle network', async () => {
    const base = await loseTwo()
    await until(() => network.get(0).replica.network().quorum === 'lost', 'the loss is seen')
    expect(network.get(0).replica.network().advice).toContain('etalon recovery')
    const link = await agree()
    // One of the two has caught up meanwhile. The other one starts empty.
    await Promise.all(ALL.map((id) => network.stop(id)))
    network.loseDisk(3)
    await apply(ALL, [link], [3])
    await until(() => ALL.every((id) => tip(id) > base), 'a block of the new view everywhere')
    await voteIn(1)
    // Three of four are needed, so one with a lost disk votes.
    await network.stop(1)
    await append(0, 3)
    expect(status(0).finalized).toBeGreaterThan(base + 3)
  })

  it('is recorded in the state, with its base block, reason and time', async () => {
    const base = await loseTwo()
    const link = await agree()
    await apply(ALL, [link])
    await voteIn(1)
    await append(2, 1)
    await network.written(ALL)
    const record = JSON.parse(Buffer.from(network.get(0).ledger.get(governanceKeys.view(1)) ?? []).toString())
    expect(record satisfies RecoveredViewRecord).toMatchObject({
      id: 1,
      from: base + 1,
      recovery: { height: base, header: link.sealed.hash, reason: 'two disks were lost', timeMs: 1_800_000_000_000 },
    })
    expect(record.replicas.map(({ addresses }: { addresses: string[] }) => addresses)).toEqual(
      network.genesis.replicas.map(({ addresses }) => addresses),
    )
  })

  it('keeps the current proposal bounds (N1)', async () => {
    await network.changeView([{ kind: 'bounds', costMax: 5 }], [0, 1, 2])
    await voteIn(1)
    await loseTwo()
    await apply(ALL, [await agree()])
    await voteIn(2)
    await append(2, 1)
    await network.written(ALL)
    // From here on the state has the view, not only the recovery.
    await Promise.all(ALL.map((id) => network.stop(id)))
    await Promise.all(ALL.map((id) => network.start(id)))
    for (const id of ALL) expect(status(id).bounds).toMatchObject({ costMax: 5 })
    const record = JSON.parse(Buffer.from(network.get(0).ledger.get(governanceKeys.view(2)) ?? []).toString())
    expect(record).toMatchObject({ bounds: { costMax: 5 } })
  })

  it('is passed on by peers to a member that was offline, and to a new replica with an empty ledger', async () => {
    const base = await loseTwo()
    const link = await agree()
    await network.stop(1)
    await apply([0, 2, 3], [link])
    await until(() => tip(0) > base, 'a block of the new view')
    await network.start(1)
    await voteIn(1, [1])
    await append(1, 1)
    await network.stop(0)
    await append(1, 1)
    await network.start(0)
    // Admitted by a vote in the new view, as usual.
    await network.start(4)
    await network.changeView([{ kind: 'add', ...testReplica(4) }], [0, 1, 2])
    await until(() => tip(4) > base, 'the new one has all')
    await voteIn(2, [4])
    await append(4, 1)
    const top = await network.written([1, 4])
    for (let height = 1; height <= top; height++) {
      expect(network.get(4).ledger.header(height)?.hash).toBe(network.get(1).ledger.header(height)?.hash)
    }
  })

  it('stays in effect after all replicas stop, gracefully or not', async () => {
    const base = await loseTwo()
    const link = await agree()
    await apply(ALL, [link])
    await voteIn(1)
    await append(0, 1)
    await Promise.all([0, 1, 2, 3].map((id) => network.stop(id)))
    await Promise.all([0, 1, 2, 3].map((id) => network.start(id)))
    await append(1, 1)
    await Promise.all([0, 1, 2, 3].map((id) => network.crash(id)))
    await Promise.all([0, 1, 2, 3].map((id) => network.start(id)))
    await append(2, 1)
    expect(status(2).finalized).toBeGreaterThan(base + 2)
  })

  it('replaces a scheduled view that had not begun', async () => {
    await network.close()
    // The disks are lost before the view of three begins, which is this many heights after the deciding vote.
    const window = 64
    network = new InProcessNetwork(4, {}, { window }, 5)
    await Promise.all([0, 1, 2, 3].map((id) => network.start(id)))
    const changes = [
      { kind: 'remove', replica: 3 },
      { kind: 'bounds', costMax: 5 },
    ]
    // An announcement that is still on its way would be ordered after the recovery.
    const isAnnounced = (id: number) => network.get(0).ledger.get(governanceKeys.nextKey(id)) !== undefined
    await network.changeView(changes, [0, 1, 2], () => until(() => ALL.every(isAnnounced), 'the next keys'))
    for (const id of [2, 3]) for (const other of [0, 1, 2, 3]) if (other !== id) network.network.disconnect(id, other)
    await Promise.all([1, 2, 3].map((id) => network.stop(id)))
    const base = await network.written([0])
    expect(network.get(0).ledger.get(governanceKeys.view(1))).toBeDefined()
    expect(status(0).view).toBe(0)
    for (const id of [2, 3]) for (const other of [0, 1, 2, 3]) if (other !== id) network.network.reconnect(id, other)
    for (const id of [2, 3]) network.loseDisk(id)
    const link = await agree()
    await apply(ALL, [link])
    await voteIn(1)
    await append(3, window + 3)
    expect([0, 1, 2, 3].map((id) => status(id).view)).toEqual([1, 1, 1, 1])
    const { replica, ledger } = network.get(0)
    expect(replica.context.views.current.view.replicas).toHaveLength(4)
    expect(replica.context.views.current.bounds).toMatchObject({ costMax: 4_096 })
    const register = JSON.parse(Buffer.from(ledger.get(governanceKeys.register) ?? []).toString())
    expect(register).toMatchObject({ view: 1 })
    for (const id of ALL) expect(ledger.get(governanceKeys.nextKey(id))).toBeUndefined()
    expect(ledger.get(governanceKeys.view(2))).toBeUndefined()
    expect(status(3).finalized).toBeGreaterThan(base + window)
  })

  it('can be followed by another recovery, even from the same base height', async () => {
    const base = await loseTwo()
    const first = await agree()
    await apply([0, 1], [first])
    // The other two never take part, because their new keys are lost as well.
    await until(() => status(0).view === 1, 'the first new view')
    expect(tip(0)).toBe(base)
    const second = await agree()
    expect(second.view.id).toBe(2)
    await apply([2, 3], [first, second])
    await apply([0, 1], [second])
    await voteIn(2)
    await append(1, 2)
    const { ledger, replica } = network.get(2)
    const links = viewLinks(replica.context, ledger, 2)
    const light = new LightClient(network.genesis, nativeSuite)
    expect(light.follow(links)).toBeUndefined()
    expect(light.recoveries.map(({ view, height }) => [view, height])).toEqual([
      [1, base],
      [2, base],
    ])
  })

  it('halts a replica whose ledger continued in the old view', async () => {
    await append(0, 2)
    await network.written([0, 1, 2, 3])
    await Promise.all([2, 3].map((id) => network.stop(id)))
    const link = await agree()
    const base = tip(0)
    await Promise.all([2, 3].map((id) => network.start(id)))
    await append(3, 2)
    await network.written([0, 1, 2, 3])
    await Promise.all([0, 1, 2, 3].map((id) => network.stop(id)))
    for (const id of [0, 1, 2]) network.loseDisk(id)
    await apply([0, 1, 2], [link], [0, 1, 2])
    await network.start(3)
    await until(() => status(3).health === 'halted', 'it is told and halts')
    expect(status(3).problem).toMatch(/replica\/left-behind.*recovery at height/)
    expect(status(3).problem).toContain(`height ${base}`)
    // The replica stays halted, and reports the same problem after the next start.
    await network.stop(3)
    const ledger = await network.openLedger(3)
    await ledger.recover(link)
    await ledger.close()
    await expect(network.start(3)).rejects.toMatchObject({ code: 'replica/left-behind' })
    network.loseDisk(3)
  })

  it('does not let a replica skip abstention if it loses its disk again after voting in the new view', async () => {
    await loseTwo()
    const link = await agree()
    await apply(ALL, [link])
    await voteIn(1)
    await append(3, 1)
    await network.stop(3)
    network.loseDisk(3)
    await apply([3], [link], [3])
    await until(() => status(3).view === 1 && status(3).silent !== 'following', 'it is in the new view again')
    expect(status(3).silent).toBe('lost')
    await until(() => status(3).silent === undefined, 'it votes when none of its votes can matter')
  })

  it('stays in effect if a peer sends a conflicting recovery, and the replica counts the conflict and keeps running', async () => {
    await loseTwo()
    const link = await agree()
    const other = await agree()
    await apply([0, 2, 3], [link])
    await voteIn(1, [0, 2, 3])
    await network.stop(1)
    const { hash } = network.get(0).replica.context.views.current
    const contradictions = (id: number) => network.get(id).counters.get('recovery.contradictions')
    const stop = await tell(1, 0, other)
    await until(() => contradictions(0) === 1, 'it is noticed')
    await stop()
    expect(network.get(0).replica.context.views.current.hash).toBe(hash)
    expect(status(0).health).toBe('running')
  })

  it('is rejected once an ordinary view change has started the next view', async () => {
    await append(0, 1)
    await network.written([0, 1, 2, 3])
    const link = await agree()
    await network.start(4)
    await network.changeView([{ kind: 'add', ...testReplica(4) }], [0, 1, 2])
    await until(() => [0, 1, 2, 3].every((id) => status(id).view === 1), 'the view of five')
    await network.stop(3)
    const member = await ByzantineMember.join(network, 3)
    // A replica drops a link while it still changes its view, so peers repeat it.
    await until(() => {
      if (!member.connected().includes(0)) return false
      member.send(encodeFrame({ kind: 'recovery', link: encodeViewLinks([link]) }), 0, 'transfer')
      return network.get(0).counters.get('rejected.void-recovery') > 0
    }, 'it is refused')
    await member.leave()
    await network.start(3)
    await append(0, 1)
  })

  it('is delivered along with a snapshot to a replica that has no blocks', async () => {
    await network.close()
    network = new InProcessNetwork(4, {}, { window: 2 })
    network.snapshots = { everyBlocks: 10, retainBlocks: 1, pruneWaitMs: 0 }
    await Promise.all([0, 1, 2].map((id) => network.start(id)))
    await append(0, 4)
    await network.written([0, 1, 2])
    const link = await agree()
    const base = tip(0)
    await apply([0, 1, 2], [link])
    await voteIn(1, [0, 1, 2])
    await append(0, 8)
    sleepMachine(network.genesis.parameters.dedupWindowMs + 1_000)
    while ([0, 1, 2].some((id) => network.get(id).ledger.oldest() < base + 3)) await append(0, 1)
    await network.start(3, { abstains: true })
    await until(() => network.get(3).counters.get('snapshot.installed') > 0, 'a snapshot is installed')
    await until(() => status(3).view === 1, 'it is in the new view')
    expect(network.get(3).ledger.recoveries()).toHaveLength(1)
    await until(() => status(3).silent === undefined, 'it votes')
    await network.stop(1)
    await append(0, 2)
    const report = await verified(3)
    expect(report.problems).toEqual([])
  })

  it('is checked by ledger verification, which detects a change to its signed contents', async () => {
    await loseTwo()
    const link = await agree()
    await apply(ALL, [link])
    await voteIn(1)
    await append(1, 2)
    await network.written(ALL)
    expect((await verified(1)).problems).toEqual([])
    const changed = { ...link, recovery: { ...link.recovery, reason: 'another reason' } }
    const key = metaKey('recoveries')
    await network.database(1).put(key, sealRow(key, encodeViewLinks([changed])))
    const { problems } = await verified(1)
    expect(problems).toMatchObject([{ code: 'ledger/wrong-certificate' }])
    expect(problems[0]?.detail).toMatch(/the recovery that begins view 1: the signature of org0 is wrong/)
  })

  it("makes a replica reject the old view's certificates above the recovery's base height", async () => {
    await append(0, 2)
    await network.written(ALL)
    const link = await agree()
    const before = await network.append(0, 'above the base')
    if (before.kind !== 'final') throw new Error('not final')
    const { certificate } = before.block.finality
    await Promise.all(ALL.map((id) => network.stop(id)))
    for (const id of ALL) network.loseDisk(id)
    // No peer has the blocks up to the base, so this replica stays in the old view.
    await apply([0], [link], [0])
    const member = await ByzantineMember.join(network, 1)
    await until(() => member.connected().includes(0), 'they are connected')
    member.send(encodeFrame({ kind: 'certificate', certificate }), 0)
    await until(() => network.get(0).counters.get('rejected.wrong-view') === 1, 'it is refused')
    expect(status(0)).toMatchObject({ view: 0, finalized: 0, silent: 'following' })
    await member.leave()
  })
})

/** Stops a replica and verifies its ledger. */
async function verified(id: number) {
  await network.stop(id)
  const runtime = createRuntime({ contracts: BUILT_IN_CONTRACTS, suite: nativeSuite, genesis: network.genesis })
  const audit = new LedgerAudit(network.genesis, genesisHashOf(network.genesis), runtime)
  return await verifyLedger(
    { database: network.database(id) },
    {
      suite: nativeSuite,
      onState: (state) => audit.useState(state),
      checkRecoveries: (links) => audit.recoveriesProblem(links),
      checkCertificate: (certificate) => audit.certificateProblem(certificate),
      checkBody: (record, receipts) => audit.bodyProblem(record, receipts),
    },
  )
}
