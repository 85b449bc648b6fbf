import { afterEach, expect, test } from 'vitest'
import { Load, type Seen } from '../../../bench/chaos/clients.ts'
import { toHex } from '../../../src/base/bytes.ts'
import { Random } from '../../../src/base/random.ts'
import { eventually } from '../../support/eventually.ts'
import { RealNetwork } from '../../support/real-network.ts'

const ROUNDS = 4
const REPLICAS = [0, 1, 2, 3] as const
/** Receipts per round that are read back individually from every replica. */
const SAMPLE = 4

let processes: RealNetwork
let load: Load | undefined

afterEach(async ({ task }) => {
  load?.stop()
  await processes?.close(task.result?.state === 'fail')
})

test('every transaction that clients saw as final survives on all four replicas after they are repeatedly killed together', async () => {
  const random = new Random(20)
  processes = await RealNetwork.start(4, { config: { logLevel: 'warn' }, processes: true })
  const seen = new Map<string, Seen>()
  const heights: number[] = []
  let restartMs = 0
  for (let round = 1; round <= ROUNDS; round++) {
    const before = Math.max(0, ...heights)
    load = new Load(processes.genesis, targets(), 6)
    const { times } = load
    await eventually(() => times.length >= 1, `round ${round}: the first transaction`)
    const runMs = 100 + random.below(400)
    const began = performance.now()
    await eventually(() => performance.now() - began >= runMs && times.length >= 20, `round ${round}: transactions`)
    await processes.kill()
    load.stop()
    expect(load.refused).toEqual([])
    expect(load.contradictions).toEqual([])
    for (const receipt of load.seen.values()) seen.set(receipt.id, receipt)

    const started = performance.now()
    await processes.start()
    const height = Math.max(...[...load.seen.values()].map((receipt) => receipt.height))
    await Promise.all(REPLICAS.map((id) => processes.node(id).reaches(height)))
    restartMs = Math.max(restartMs, performance.now() - started)
    expect(height).toBeGreaterThan(before)
    heights.push(height)
    await checkEverywhere([...load.seen.values()], random)
  }
  await checkChain(Math.max(...heights), [...seen.values()])
  for (const id of REPLICAS) {
    expect(await processes.node(id).status()).toMatchObject({ health: 'running' })
    expect(await processes.node(id).evidence()).toEqual([])
  }
  process.stderr.write(
    `total crash: ${ROUNDS} rounds, ${seen.size} transactions seen final, height ${Math.max(...heights)}, ` +
      `slowest restart to the height seen ${restartMs.toFixed(0)} ms\n`,
  )
})

function targets() {
  return processes.running().map(({ id, url }) => ({ url, identity: processes.identity(id) }))
}

/** Asserts that the blocks of these receipts are equal on every replica, and reads some receipts back individually. */
async function checkEverywhere(receipts: readonly Seen[], random: Random): Promise<void> {
  const blocks = new Map(receipts.map(({ height, block }) => [height, block]))
  await Promise.all(
    REPLICAS.map(async (id) => {
      for (const [height, hash] of blocks)
        expect(await processes.node(id).block(height)).toMatchObject({ height, hash })
      const client = processes.client(id)
      for (let i = 0; i < SAMPLE; i++) {
        const wanted = random.pick(receipts)
        const { proven } = await client.receipt(wanted.id)
        expect(proven.sealed.hash).toBe(wanted.block)
        expect(proven.index).toBe(wanted.index)
        expect(toHex(proven.receiptBytes)).toBe(wanted.receipt)
      }
    }),
  )
}

/**
 * Reads the whole chain of one replica, and asserts that it is linked and contains every receipt of every round at its
 * position.
 */
async function checkChain(height: number, receipts: readonly Seen[]): Promise<void> {
  const places = new Map(receipts.map((receipt) => [receipt.id, receipt]))
  const tips = await Promise.all(REPLICAS.map((id) => processes.node(id).block(height)))
  expect(new Set(tips.map(({ hash }) => hash)).size).toBe(1)
  let previous: string | undefined
  for (let at = 1; at <= height; at++) {
    const block = await processes.node(at % 4).block(at)
    if (previous !== undefined) expect(block.previous).toBe(previous)
    previous = block.hash
    block.receipts.forEach(({ transaction }, index) => {
      const place = places.get(transaction)
      if (place === undefined) return
      expect(place).toMatchObject({ height: at, block: block.hash, index })
      places.delete(transaction)
    })
  }
  expect([...places.keys()]).toEqual([])
}
