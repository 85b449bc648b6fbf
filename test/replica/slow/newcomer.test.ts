import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { foundAlone } from '../../support/grown-network.ts'
import { type InProcessNetwork, testReplica, until } from '../../support/in-process.ts'

/** A network of one admits a second replica. If that one abstained, the network would stop. */

const NEW = 1
const ADD = [{ kind: 'add', ...testReplica(NEW) }]
let network: InProcessNetwork

const statusOf = (id: number) => network.get(id).replica.status()
const isInSecondView = () => statusOf(0).view === 1 && statusOf(NEW).view === 1 && statusOf(NEW).silent !== 'following'

/** Returns the rows of the founder's ledger. */
async function foundersLedger() {
  await network.stop(0)
  await network.database(0).open()
  const rows = await network.database(0).iterator().all()
  await network.database(0).close()
  await network.start(0)
  return rows
}

async function seed(rows) {
  network.loseDisk(NEW)
  await network.database(NEW).open()
  for (const [key, value] of rows) await network.database(NEW).put(key, value)
}

async function admit() {
  await network.changeView(ADD, [0])
  await until(isInSecondView, 'the second view')
  await until(() => statusOf(NEW).silent !== 'asking', 'the founder has answered')
  expect(statusOf(NEW).silent).toBeUndefined()
  expect(await network.append(NEW, 'by both')).toMatchObject({ kind: 'final' })
}

beforeEach(async () => {
  network = await foundAlone()
  await network.append(0, 'alone')
})
afterEach(() => network.close())

it.each([0, 1])(
  "T2: a new replica that starts from a copy of the founder's ledger votes once admitted (restarts: %i)",
  async (restarts) => {
    await seed(await foundersLedger())
    await network.start(NEW)
    if (restarts > 0) await network.stop(NEW).then(() => network.start(NEW))
    await admit()
  },
)

describe('T2: a voter that is restored with its original key file abstains', () => {
  it.each(['before', 'after'])('if its ledger comes from a copy made %s it was admitted', async (when) => {
    const early = await foundersLedger()
    await network.start(NEW)
    await admit()
    await network.settled([0, NEW])
    await network.stop(NEW)
    await seed(when === 'before' ? early : await foundersLedger())
    // T1 would notice its votes too, but only as long as a correct peer has them.
    network.ignoresOwnVotes = true
    await network.start(NEW, { firstStart: true })
    await until(isInSecondView, 'it has its seat')
    expect(statusOf(NEW).silent).toBe('lost')
  })
})

it('V4: a new replica whose key has been used before warns that it cannot join, and the network continues', async () => {
  await seed(await foundersLedger())
  const warnings: string[] = []
  await network.start(NEW, { firstStart: false, warn: (_, text) => void warnings.push(text) })
  const govern = (method: string, args: object) =>
    network.call(0, network.identity(0, 'admin'), 'governance', method, args)
  await govern('propose', { title: 'add', changes: ADD, expiresMs: Date.now() + 3_600_000 })
  await govern('vote', { proposal: 0, approve: true })
  await network.written([0, NEW])
  await until(() => warnings.some((text) => text.includes('cannot join')), 'it explains itself')
  expect(await network.append(0, 'still alone')).toMatchObject({ kind: 'final' })
  expect(statusOf(0).view).toBe(0)
})
