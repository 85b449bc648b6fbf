import { afterEach, describe, expect, it } from 'vitest'
import { LedgerAudit } from '../../../src/apps/evidence/ledger-audit.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { MODULUS_DIGITS } from '../../../src/base/crypto/paillier.ts'
import { verifyLedger } from '../../../src/ledger/index.ts'
import { genesisHashOf } from '../../../src/node/storage/genesis-block.ts'
import { makeValue } from '../../../src/protocol/codec/block.ts'
import type { Height, ProposalBounds } from '../../../src/protocol/types/index.ts'
import { ByzantineMember } from '../../support/byzantine.ts'
import { InProcessNetwork, until } from '../../support/in-process.ts'

/** Votes change the bounds of a proposal at one height for all replicas (rule N1). */

const ALL = [0, 1, 2, 3]
let network: InProcessNetwork

afterEach(async () => {
  await network.close()
})

const setBounds = (bounds: Partial<ProposalBounds>, voters: readonly number[]) =>
  network.changeView([{ kind: 'bounds', ...bounds }], voters)

async function entered(view: number, ids: readonly number[]): Promise<Height> {
  const inView = (id: number) => network.get(id).replica.status().view === view
  await until(() => ids.every(inView), `view ${view} everywhere`)
  return network.get(0).replica.context.views.current.from
}

/** Number of transactions in each block from a height on, at one replica. */
function sizes(from: Height, id = 0): readonly number[] {
  const { ledger } = network.get(id)
  const count = Math.max(0, ledger.tip().header.height - from + 1)
  return Array.from({ length: count }, (_, i) => ledger.header(from + i)?.header.transactions ?? 0)
}

/** Submits entries through all replicas at once, and waits until all are final and in the ledger of replica 0. */
async function burst(entries: number): Promise<void> {
  const made = ALL.flatMap((id) => Array.from({ length: entries }, async () => ({ id, entry: await encoded(id) })))
  const submissions = (await Promise.all(made)).map(({ id, entry }) => network.submit(id, entry))
  let height = 0
  for (const outcome of await Promise.all(submissions)) {
    if (outcome.kind !== 'final') expect.fail(outcome.code)
    height = Math.max(height, outcome.block.sealed.header.height)
  }
  // A block is announced once it is final, and written a moment later.
  await until(() => network.get(0).ledger.tip().header.height >= height, `block ${height} in the ledger`)
}

const encoded = (organization: number) =>
  network.encode(network.identity(organization), 'logbook', 'append', {
    category: 'test',
    subject: 'subject',
    payload: 'entry',
  })

/** Stops a replica and executes its ledger again, like `etalon ledger verify --replay`. */
async function auditProblems(id: number) {
  const { runtime } = network.get(id)
  await network.stop(id)
  const audit = new LedgerAudit(network.genesis, genesisHashOf(network.genesis), runtime, true)
  const report = await verifyLedger(
    { database: network.database(id) },
    {
      suite: nativeSuite,
      onState: (state) => audit.useState(state),
      checkCertificate: (certificate) => audit.certificateProblem(certificate),
      checkBody: (record, receipts) => audit.bodyProblem(record, receipts),
    },
  )
  return report.problems
}

describe('N1: the proposal bounds', () => {
  it('can be lowered and raised by vote under load, without losing a transaction', async () => {
    network = await InProcessNetwork.start(4)
    const load = (async () => {
      for (let i = 0; i < 6; i++) await burst(10)
    })()
    await setBounds({ costMax: 3 }, [0, 1, 2])
    const small = await entered(1, ALL)
    await load
    await burst(10)
    for (const id of ALL) expect(network.get(id).replica.status().bounds).toMatchObject({ costMax: 3 })
    const end = network.get(0).ledger.tip().header.height
    expect(Math.max(...sizes(small))).toBe(3)
    await setBounds({ costMax: 100 }, [0, 1, 2])
    const large = await entered(2, ALL)
    expect(large).toBeGreaterThan(end)
    await burst(10)
    expect(Math.max(...sizes(large))).toBeGreaterThan(3)
  })

  it('are updated after a vote, even on a replica that restarts or was offline during the vote', async () => {
    network = await InProcessNetwork.start(4)
    await network.stop(3)
    await setBounds({ costMax: 2 }, [0, 1, 2])
    await entered(1, [0, 1, 2])
    await network.stop(0)
    await network.start(0)
    await network.start(3)
    await entered(1, ALL)
    for (const id of ALL) expect(network.get(id).replica.status().bounds).toMatchObject({ costMax: 2 })
    await burst(5)
  })

  it('are enforced after a change: a leader that exceeds them is replaced, and no oversized block becomes final', async () => {
    // Only a rejected proposal replaces the leader.
    const never = 600_000
    const timings = { turnMs: never, finishMs: never, paceTurnMs: never, paceFinishMs: never, timeoutMsMax: never }
    network = await InProcessNetwork.start(4, timings)
    const correct = [0, 2, 3]
    // Without timeouts, only its resignation replaces the leader that stops, and the others must receive it.
    const isReady = (id: number): boolean => {
      const { connected, silent } = network.get(id).replica.status()
      return connected.length === 3 && silent === undefined
    }
    await until(() => ALL.every(isReady), 'all replicas vote')
    await network.stop(1)
    await setBounds({ costMax: 2 }, correct)
    const height = await entered(1, correct)
    const leader = await ByzantineMember.join(network, 1)
    await until(() => leader.connected().length === 3, 'the leader is connected')
    const batch = async (entries: number) => {
      const transactions = await Promise.all(Array.from({ length: entries }, () => encoded(1)))
      return leader.batch(
        transactions.map(({ bytes }) => bytes),
        { view: 1 },
      )
    }
    /** Repeats the proposals, because a replica that is just entering the view may miss them. */
    const propose = async (at: Height, sizes: readonly [number, number], until: () => boolean) => {
      const batches = [await batch(sizes[0]), await batch(sizes[1])]
      const digests = batches.map(({ digest }) => digest)
      const value = makeValue(nativeSuite.sha256, Date.now(), digests)
      while (!until()) {
        for (const { bytes } of batches) leader.sendBatch(bytes)
        leader.say({ kind: 'propose', height: at, regency: 1, value }, { view: 1 })
        await new Promise((resolve) => setTimeout(resolve, 50))
      }
    }
    const heights = () => correct.map((id) => network.get(id).ledger.tip().header.height)
    await propose(height, [1, 1], () => heights().every((tip) => tip === height))
    expect(sizes(height)).toEqual([2])
    const regencies = () => correct.map((id) => network.get(id).replica.status().regency)
    await propose(height + 1, [2, 1], () => regencies().every((regency) => regency === 2))
    const entries = () => sizes(height).reduce((sum, size) => sum + size, 0)
    await until(() => entries() >= 5, 'the same transactions in blocks within the bounds')
    expect(Math.max(...sizes(height))).toBe(2)
    await leader.leave()
  })

  it('cause a transaction above the block cost limit to be refused, without stalling its lane', async () => {
    network = await InProcessNetwork.start(4)
    const args = { cohort: 'cohort', sum: '1', randomness: '1'.repeat(MODULUS_DIGITS) }
    const costly = () => network.call(0, network.identity(0), 'privacy', 'openCohort', args)
    expect((await costly()).code).toBe('privacy/unknown-cohort')
    await setBounds({ costMax: 1 }, [0, 1, 2])
    await entered(1, ALL)
    await expect(costly()).rejects.toThrow('transaction/over-cost')
    expect((await network.append(0, 'next')).kind).toBe('final')
    await setBounds({ costMax: 4_096 }, [0, 1, 2])
    await entered(2, ALL)
    expect((await costly()).code).toBe('privacy/unknown-cohort')
    expect(await auditProblems(0)).toEqual([])
  })
})
