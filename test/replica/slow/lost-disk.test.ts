import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { InProcessNetwork, testReplica, until } from '../../support/in-process.ts'

/** A replica that lost its disk but not its key (rule T2). */

const WINDOW = 4
let network: InProcessNetwork

beforeEach(async () => {
  network = new InProcessNetwork(4, {}, { window: WINDOW })
  await Promise.all(network.replicas.map((_, id) => network.start(id)))
})

afterEach(async () => {
  await network.close()
})

const status = (id = 3) => network.get(id).replica.status()
const tip = (id: number) => network.get(id).ledger.tip().header.height

async function append(count: number): Promise<void> {
  for (let i = 0; i < count; i++) expect((await network.append(0, `entry ${i}`)).kind).toBe('final')
}

/** Signers of the certificates of these heights at replica 0. */
function signers(from: number, to: number): ReadonlySet<number> {
  const found = new Set<number>()
  for (let height = from; height <= to; height++) {
    const { signatures = [] } = network.get(0).ledger.certificate(height) ?? {}
    for (const { replica } of signatures) found.add(replica)
  }
  return found
}

/** Waits until replica 0 has written all its final blocks. @returns that height */
async function level(): Promise<number> {
  await until(() => tip(0) === status(0).finalized, 'all to be written')
  return tip(0)
}

/** Waits until a replica votes again, without any submission. */
const votesAgain = (id = 3) => until(() => status(id).silent === undefined, `replica ${id} votes again`)

describe('a replica that lost its disk', () => {
  it('abstains for two windows of blocks, and then votes again, even in an idle network', async () => {
    await append(6)
    await network.stop(3)
    network.loseDisk(3)
    const at = await level()
    // The others prove at least this height.
    await until(() => [1, 2].every((id) => tip(id) >= at), 'all are level')
    await network.start(3, { abstains: true })
    expect(status().silent).toBe('lost')
    await until(() => tip(3) >= at, 'it catches up')
    await votesAgain()
    await until(() => tip(0) > at + 2 * WINDOW, 'all below to be final')
    expect(signers(at + 1, at + 2 * WINDOW)).toEqual(new Set([0, 1, 2]))
    await network.stop(2)
    // Three of four are needed, so its vote is required.
    await append(3)
    const top = await level()
    expect(signers(top, top)).toEqual(new Set([0, 1, 3]))
  })

  it('is replaced as the leader of an idle network, and later votes again', async () => {
    await append(1)
    await network.written([0, 1, 2, 3])
    const { leader, regency } = status(0)
    const other = (leader + 1) % 4
    // A graceful shutdown would resign.
    await network.crash(leader)
    network.loseDisk(leader)
    await network.start(leader, { abstains: true })
    expect(status(leader).silent).toBe('lost')
    await votesAgain(leader)
    expect(status(other).regency).toBeGreaterThan(regency)
  })

  it('keeps abstaining in a new view until a quorum of that view has responded', async () => {
    await network.close()
    network = new InProcessNetwork(4, {}, { window: WINDOW }, 5)
    await Promise.all([0, 1, 2, 3].map((id) => network.start(id)))
    await append(2)
    await network.stop(3)
    network.loseDisk(3)
    const at = await level()
    // Two others are no quorum, so it does not learn its bounds before the view ends. Blocks need only the three.
    network.network.disconnect(3, 1)
    await network.start(3, { abstains: true })
    await network.start(4)
    await network.changeView([{ kind: 'add', ...testReplica(4) }], [0, 1, 2])
    await until(() => status().view === 1, 'the view of five')
    expect(status()).toMatchObject({ silent: 'lost', silentUntil: 0 })
    network.network.reconnect(3, 1)
    await until(() => status().silentUntil > 0, 'a quorum of the new view has told')
    const { silentUntil } = status()
    const { from } = network.get(3).replica.context.views.current
    expect(silentUntil).toBeGreaterThanOrEqual(from - 1 + 2 * WINDOW)
    await votesAgain()
    await until(() => tip(0) > silentUntil, 'all below to be final')
    expect(signers(at + 1, silentUntil)).toEqual(new Set([0, 1, 2, 4]))
    await network.stop(4)
    await append(1)
  })

  it('abstains even if it was not a founder and has to catch up from the genesis view', async () => {
    await network.close()
    network = new InProcessNetwork(4, {}, { window: WINDOW }, 5)
    await Promise.all([0, 1, 2, 3, 4].map((id) => network.start(id)))
    await append(2)
    await network.changeView([{ kind: 'add', ...testReplica(4) }], [0, 1, 2])
    await until(() => status(4).view === 1, 'the view of five')
    await append(3)
    await network.stop(4)
    network.loseDisk(4)
    await network.start(4, { abstains: true })
    expect(status(4)).toMatchObject({ view: 0, silent: 'following' })
    await until(() => status(4).silent !== 'following', 'its view again')
    expect(status(4).silent).toBe('lost')
    const at = await level()
    await votesAgain(4)
    await until(() => tip(0) > at + 2 * WINDOW, 'all below to be final')
    expect(signers(at + 1, at + 2 * WINDOW)).toEqual(new Set([0, 1, 2, 3]))
  })

  it('keeps abstaining across restarts until a quorum has responded', async () => {
    await append(2)
    await network.stop(3)
    network.loseDisk(3)
    await network.stop(2)
    await network.start(3, { abstains: true })
    await until(() => [0, 3].every((id) => tip(id) >= 2), 'it catches up')
    await network.stop(3)
    await network.start(3)
    expect(status().silent).toBe('lost')
    // Two voters are no quorum of three.
    const waiting = network.append(0, 'waits')
    await new Promise((resolve) => setTimeout(resolve, 1_500))
    expect(tip(0)).toBe(2)
    expect(status().silentUntil).toBe(0)
    await network.start(2)
    expect((await waiting).kind).toBe('final')
    await votesAgain()
  })
})

describe('T2a: a replica restored without its write-ahead log', () => {
  it('abstains as if it had lost its disk, and later votes again', async () => {
    await append(3)
    await network.stop(3)
    rmSync(join(network.folder, 'wal-3'))
    await network.start(3)
    expect(status().silent).toBe('lost')
    await votesAgain()
  })
})
