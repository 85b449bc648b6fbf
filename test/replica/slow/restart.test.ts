import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { openWriteAheadLog } from '../../../src/ledger/index.ts'
import { decodeLogRecord, encodeLogRecord, type LogRecord } from '../../../src/protocol/codec/wal.ts'
import { InProcessNetwork, PATIENT, testReplica, until } from '../../support/in-process.ts'

/** Which replicas may vote after a restart (rules D3 and D4). */

const WINDOW = 4
let network: InProcessNetwork

beforeEach(async () => {
  network = new InProcessNetwork(4, PATIENT, { window: WINDOW })
  await Promise.all(network.replicas.map((_, id) => network.start(id)))
  await until(() => ALL.every((id) => status(id).silent === undefined), 'all have asked the others')
})

afterEach(async () => {
  await network.close()
})

const ALL = [0, 1, 2, 3] as const
const status = (id: number) => network.get(id).replica.status()
const tip = (id: number) => network.get(id).ledger.tip().header.height

async function append(id = 0): Promise<void> {
  expect(await network.append(id, `entry at ${tip(id)}`)).toMatchObject({ kind: 'final' })
}

/** Appends until a replica has voted, because one that sent nothing in a regency is not barred in it. */
async function letVote(id: number): Promise<void> {
  while (network.get(id).counters.get('signatures-made') === 0) await append()
}

async function expectAgreement(): Promise<void> {
  const height = await network.written(ALL)
  expect(new Set(ALL.map((id) => network.get(id).ledger.header(height)?.hash)).size).toBe(1)
  for (const id of ALL) expect(network.get(id).replica.evidence()).toEqual([])
}

describe('a replica that shuts down gracefully', () => {
  it('resumes voting in the same regency after a restart', async () => {
    await append()
    await network.stop(3)
    await network.start(3)
    await until(() => status(3).silent === undefined, 'it has asked the others')
    await network.stop(2)
    // Three of four are needed.
    await append()
    expect(status(0).regency).toBe(1)
  })

  it('tolerates a second stop request while it is stopping', async () => {
    await append()
    const { replica } = network.get(1)
    await Promise.all([replica.stop(), network.stop(1), replica.stop()])
    await network.start(1)
    await until(() => status(1).silent !== 'asking', 'it has asked the others')
    expect(status(1).silent).toBeUndefined()
  })

  it('hands over leadership if it is the leader, so that nobody waits for a timeout', async () => {
    await network.close()
    network = new InProcessNetwork(4, PATIENT, { window: WINDOW })
    network.logSyncDelayMs = 50
    await Promise.all(ALL.map((id) => network.start(id)))
    await append()
    await network.stop(1)
    await until(() => [0, 2, 3].every((id) => status(id).regency === 2), 'the next leader')
    await append()
  })

  it('is barred from voting if it later crashes, because a clean-shutdown record is valid for only one restart', async () => {
    await append()
    await network.stop(3)
    await network.start(3)
    await letVote(3)
    await network.crash(3)
    await network.start(3)
    expect(status(3).silent).toBe('barred')
  })

  it('loses no blocks in a rolling restart', async () => {
    for (const id of ALL) {
      await network.stop(id)
      await append((id + 1) % 4)
      await network.start(id)
      await until(() => network.get(id).replica.status().finalized >= tip((id + 1) % 4), 'it catches up')
    }
    await append()
    await expectAgreement()
  })
})

describe('a replica that lost power', () => {
  it('is barred from voting in its regency until enough blocks are final, and then votes again, even in an idle network', async () => {
    await letVote(3)
    await network.crash(3)
    const at = status(0).finalized
    await network.start(3)
    expect(status(3).silent).toBe('barred')
    await until(() => status(3).silent === undefined, 'it votes again')
    expect(status(3).regency).toBe(1)
    // The certificate announces the height. The replica executes it a moment later.
    await until(() => status(3).finalized > at + 2 * WINDOW && tip(0) > at + 2 * WINDOW, 'all below to be final')
    const barred = Array.from({ length: 2 * WINDOW }, (_, i) => network.get(0).ledger.certificate(at + 1 + i))
    const signers = barred.flatMap((certificate) => certificate?.signatures ?? []).map(({ replica }) => replica)
    expect(new Set(signers)).toEqual(new Set([0, 1, 2]))
    await network.stop(2)
    await append()
  })

  it('votes in the next regency if the others have no quorum without it', async () => {
    for (const id of [2, 3]) await letVote(id)
    await Promise.all([network.crash(2), network.crash(3)])
    const waits = network.append(0, 'needs one of them')
    for (const id of [2, 3]) {
      await network.start(id)
      expect(status(id).silent).toBe('barred')
    }
    expect(await waits).toMatchObject({ kind: 'final' })
    expect(status(0).regency).toBeGreaterThan(1)
    await until(() => ALL.every((id) => status(id).silent === undefined), 'all vote')
    await expectAgreement()
  })

  it('loses no final block, even if all replicas lose power under load', async () => {
    const acknowledged: { readonly id: string; readonly height: number }[] = []
    for (let round = 0; round < 3; round++) {
      const work = Array.from({ length: 12 }, (_, i) => network.append(i % 4, `round ${round}, entry ${i}`))
      await Promise.race(work)
      await Promise.all(ALL.map((id) => network.crash(id)))
      for (const outcome of await Promise.all(work)) {
        if (outcome.kind !== 'final') continue
        const { sealed, transactions } = outcome.block
        acknowledged.push({ id: transactions[outcome.index] ?? '', height: sealed.header.height })
      }
      await Promise.all(ALL.map((id) => network.start(id)))
      await append(round)
    }
    expect(acknowledged.length).toBeGreaterThan(0)
    await expectAgreement()
    for (const { id, height } of acknowledged) {
      for (const replica of ALL) expect(network.get(replica).ledger.locate(id)?.height).toBe(height)
    }
  })
})

describe('a replica that crashed between two views', () => {
  it("creates the new view's missing log at startup, and votes in that view", async () => {
    await network.close()
    network = new InProcessNetwork(4, {}, { window: WINDOW }, 5)
    await Promise.all([0, 1, 2, 3, 4].map((id) => network.start(id)))
    await network.changeView([{ kind: 'add', ...testReplica(4) }], [0, 1, 2])
    await until(() => status(3).view === 1, 'the view of five')
    await network.stop(3)
    const path = join(network.folder, 'wal-3')
    const old = await openWriteAheadLog({ path })
    // The log as it was when the ledger had just been written.
    const records: readonly LogRecord[] = [
      { kind: 'view', view: 0 },
      { kind: 'regency', regency: 1 },
    ]
    await old.rewrite(records.map(encodeLogRecord))
    await old.close()
    await network.start(3)
    expect(status(3).view).toBe(1)
    await network.stop(3)
    const log = await openWriteAheadLog({ path })
    const views = [...log.records()].flatMap((bytes) => {
      const record = decodeLogRecord(bytes)
      return record?.kind === 'view' ? [record.view] : []
    })
    await log.close()
    expect(views).toEqual([0, 1])
    await network.start(3)
    await until(() => [...ALL, 4].every((id) => status(id).view === 1 && status(id).silent === undefined), 'all vote')
    await network.stop(4)
    // Four of five are needed, so its vote is required.
    await append()
  })
})

describe('a replica whose ledger lost blocks', () => {
  const restartWithoutLedger = async (rewrite?: readonly LogRecord[]): Promise<void> => {
    await append()
    await until(() => tip(3) === 1, 'the first block')
    await network.stop(3)
    if (rewrite !== undefined) {
      const log = await openWriteAheadLog({ path: join(network.folder, 'wal-3') })
      await log.rewrite(rewrite.map(encodeLogRecord))
      await log.close()
    }
    network.loseLedger(3)
    await network.start(3)
  }

  it('does not treat its disk as lost if its write-ahead log still has all its votes', async () => {
    await restartWithoutLedger()
    expect(status(3).silent).not.toBe('lost')
  })

  it('treats its disk as lost, and abstains, if its compacted log no longer has the votes for those blocks', async () => {
    await restartWithoutLedger([
      { kind: 'view', view: 0, height: 1 },
      { kind: 'regency', regency: 1 },
    ])
    expect(status(3).silent).toBe('lost')
  })
})
