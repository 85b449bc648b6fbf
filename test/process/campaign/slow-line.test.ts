import { randomBytes } from 'node:crypto'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { deflateRawSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Downlink } from '../../support/downlink.ts'
import { eventually } from '../../support/eventually.ts'
import { RealNetwork } from '../../support/real-network.ts'

/** A replica behind a slow line downloads the same values as blocks, as a snapshot, and by backfill. */

const SPEEDS_MBIT = [2, 20]
const VALUE_BYTES = 16_000
/** Transactions that are submitted together, so that the blocks differ in size. */
const BURSTS = [...Array<number>(40).fill(2), 120, ...Array<number>(20).fill(10)]
const COMPRESSED_BYTES = deflateRawSync(randomBytes(VALUE_BYTES / 2).toString('hex'), { level: 1 }).length
/** Only the compressed values count as needed. Headers, receipts, statuses and encryption count as overhead. */
const NEEDED_BYTES = COMPRESSED_BYTES * BURSTS.reduce((sum, count) => sum + count)
/** Each of three peers sends its first replies uncompressed, until they have shown that the line is slow. */
const UNCOMPRESSED_BYTES = 3 * 256_000
const DEDUP_WINDOW_MS = 20_000
const [PRUNING, FULL, SLOW] = [[0, 1], 2, 3]

const line = new Downlink()
let processes: RealNetwork
let height: number

const pathOf = (id: number, name: string): string =>
  join(processes.folder, processes.genesis.organizations[id]?.id ?? '', name)
const configOf = (id: number): { readonly peers: Record<number, [string]> } =>
  JSON.parse(readFileSync(pathOf(id, 'config.json'), 'utf8'))

function configure(id: number, changes: object): void {
  writeFileSync(pathOf(id, 'config.json'), JSON.stringify({ ...configOf(id), ...changes }))
}

async function restart(id: number, changes: object): Promise<void> {
  await processes.stop(id)
  configure(id, changes)
  await processes.start(id)
}

async function put(count: number, bytes: number): Promise<void> {
  const client = processes.client(0)
  const args = () => ({ value: randomBytes(bytes / 2).toString('hex') })
  await Promise.all(Array.from({ length: count }, () => client.submit('storage', 'put', args())))
}

async function startEmpty(): Promise<void> {
  await processes.stop(SLOW)
  rmSync(pathOf(SLOW, 'data'), { recursive: true })
  await processes.start(SLOW)
}

async function expectLittleOverhead(name: string, mbit: number, download: () => Promise<void>): Promise<void> {
  line.mbit = mbit
  line.receivedBytes = 0
  const startedMs = performance.now()
  await download()
  const seconds = Math.round((performance.now() - startedMs) / 1_000)
  // Duplicates may still be on their way.
  for (let before = 0; line.receivedBytes - before > 50_000; await sleep(1_000)) before = line.receivedBytes
  const ratio = line.receivedBytes / NEEDED_BYTES
  process.stderr.write(`${name} at ${mbit} Mbit/s: ${ratio.toFixed(2)} times the needed bytes in ${seconds} s\n`)
  expect.soft(ratio, name).toBeGreaterThan(1)
  expect.soft(ratio, name).toBeLessThanOrEqual(1.3 + UNCOMPRESSED_BYTES / NEEDED_BYTES)
}

beforeAll(async () => {
  processes = await RealNetwork.start(4, {
    modules: ['test/support/storage-contract.mjs'],
    parameters: { dedupWindowMs: DEDUP_WINDOW_MS },
    processes: true,
  })
  await processes.stop(SLOW)
  const { peers } = configOf(SLOW)
  const inward = await line.proxy(peers[SLOW]?.[0] ?? expect.fail(), 'listener')
  const outward = { ...peers }
  for (const id of [...PRUNING, FULL]) {
    outward[id] = [await line.proxy(peers[id]?.[0] ?? expect.fail(), 'dialler')]
    await restart(id, { peers: { ...peers, [SLOW]: [inward] } })
  }
  configure(SLOW, { peers: outward })
  for (const count of BURSTS) await put(count, VALUE_BYTES)
  height = await processes.height()
})

afterAll(async () => {
  await processes?.close()
  line.close()
})

test.each(SPEEDS_MBIT)(
  'T6: catch-up at %i Mbit/s downloads at most 30 per cent more than the compressed payload',
  async (mbit) => {
    await expectLittleOverhead('catch-up', mbit, async () => {
      await startEmpty()
      await processes.node(SLOW).reaches(height)
    })
  },
)

describe('after two voters have pruned their blocks', () => {
  beforeAll(async () => {
    await processes.stop(SLOW)
    // A snapshot comes with the blocks of the deduplication window and two consensus windows, so these must be small.
    for (let i = 0; i < 20; i++) await put(1, 2)
    await sleep(DEDUP_WINDOW_MS)
    await put(1, 2)
    const tip = await processes.height()
    for (const id of PRUNING) {
      await processes.node(id).reaches(tip)
      await restart(id, { retainBlocks: 1, pruneWaitMs: 0 })
      await eventually(async () => (await processes.node(id).status()).oldest > height, `replica ${id} has pruned`)
    }
  })

  test.each(SPEEDS_MBIT)(
    'T6: a snapshot and a backfill at %i Mbit/s each download at most 30 per cent more than the compressed payload',
    async (mbit) => {
      await processes.stop(FULL)
      await expectLittleOverhead('snapshot', mbit, async () => {
        await startEmpty()
        await processes.node(SLOW).reaches(height)
      })
      await expectLittleOverhead('backfill', mbit, async () => {
        await processes.start(FULL)
        await eventually(async () => (await processes.node(SLOW).status()).oldest === 1, 'the gap is filled')
      })
    },
  )
})
