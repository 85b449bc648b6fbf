import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { processUsage } from '../src/apps/benchmark/process-usage.ts'
import { VerifyProbe } from '../src/apps/benchmark/verify-probe.ts'
import { filesIn } from '../src/apps/operations/backup/files.ts'
import { toHex } from '../src/base/bytes.ts'
import { MerkleTree } from '../src/base/crypto/index.ts'
import { nativeSuite as suite } from '../src/base/crypto/native.ts'
import { openLedger } from '../src/ledger/index.ts'
import { stateRootOf } from '../src/ledger/state/state-tree.ts'
import { encodeReceipt, sealHeader } from '../src/protocol/codec/block.ts'
import type { Ledger, NewBlock } from '../src/protocol/ports.ts'
import { SNAPSHOT_EVERY_BLOCKS } from '../src/replica/options.ts'

const NO_DIGEST = '00'.repeat(32)

export interface LedgerBenchOptions {
  readonly blocks: number
  /** Numbers of transactions and of new state keys in each block. */
  readonly transactions: number
  readonly keys: number
  /** Number of blocks that are not pruned; all by default. */
  readonly retain?: number
}

const { sha256 } = suite
const TRANSACTION_BYTES = 425
/** As a replica writes under load. */
const RUN_BLOCKS = 4
const PRUNED_AT_ONCE = 32

const GENESIS = sealHeader(sha256, {
  ...{ height: 0, timeMs: 0, transactions: 0, stateRoot: stateRootOf(sha256, []) },
  ...{ previous: NO_DIGEST, value: NO_DIGEST, view: NO_DIGEST, contracts: NO_DIGEST },
  ...{ transactionRoot: NO_DIGEST, receiptRoot: NO_DIGEST },
})

/** Fills a ledger with blocks of random bytes and minimal receipts. The CPU time includes their creation. */
export async function benchLedger(options: LedgerBenchOptions) {
  const path = mkdtempSync(join(tmpdir(), 'etalon-bench-'))
  const open = () => openLedger({ path, networkId: NO_DIGEST, genesis: { sealed: GENESIS, changes: [] }, suite })
  const perBlock = (amount: number): number => Math.round(amount / options.blocks)
  try {
    const ledger = await open()
    const before = processUsage(process.pid)
    const probe = new VerifyProbe()
    await fill(ledger, options).finally(() => probe.stop())
    await ledger.close()
    const after = processUsage(process.pid)
    const startMs = performance.now()
    const reopened = await open()
    const openMs = Math.round(performance.now() - startMs)
    const scrub = await timeScrub(reopened)
    await reopened.close()
    return {
      cpuMicrosPerBlock: perBlock(after.cpuMicros - before.cpuMicros - probe.cpuMicros),
      writtenBytesPerBlock: perBlock(after.writtenBytes - before.writtenBytes),
      diskBytes: filesIn(path).reduce((sum, file) => sum + statSync(join(path, file)).size, 0),
      openMs,
      scrubMicrosPerBlock: { thorough: perBlock(scrub.thorough), quick: perBlock(scrub.quick) },
      verifyMicros: Math.round(probe.microsPerVerify),
      ...options,
    }
  } finally {
    rmSync(path, { recursive: true, force: true })
  }
}

/** Returns the median CPU time of three passes of each kind, after one to warm up, in microseconds. */
async function timeScrub(ledger: Ledger): Promise<{ readonly thorough: number; readonly quick: number }> {
  const median = async (isQuick: boolean): Promise<number> => {
    const times: number[] = []
    for (let pass = 0; pass < 4; pass++) {
      const before = processUsage(process.pid).cpuMicros
      while (!(await ledger.scrub(200, { isQuick })).wrapped);
      times.push(processUsage(process.pid).cpuMicros - before)
    }
    return times.slice(1).sort((a, b) => a - b)[1] as number
  }
  return { thorough: await median(false), quick: await median(true) }
}

async function fill(ledger: Ledger, options: LedgerBenchOptions): Promise<void> {
  const { blocks, retain = blocks } = options
  const run: NewBlock[] = []
  // A replica always holds one for its peers.
  let served = ledger.snapshot()
  for (let height = 1; height <= blocks; height++) {
    run.push(nextBlock(ledger, run.at(-1), options))
    if (run.length === RUN_BLOCKS || height === blocks) await ledger.append(run.splice(0))
    if (height % PRUNED_AT_ONCE === 0) await ledger.prune(height - retain + 1)
    if (height % SNAPSHOT_EVERY_BLOCKS !== 0) continue
    await served.close()
    served = ledger.snapshot()
  }
}

function nextBlock(ledger: Ledger, below: NewBlock | undefined, options: LedgerBenchOptions): NewBlock {
  const { header, hash: previous } = below?.sealed ?? ledger.tip()
  const height = header.height + 1
  const body = randomBytes(options.transactions * TRANSACTION_BYTES)
  const transactions = Array.from({ length: options.transactions }, (_, i) => body.toString('hex', 32 * i, 32 * i + 32))
  const receipts = transactions.map((transaction) =>
    encodeReceipt({ transaction, status: 'done', code: '', detail: '', result: new Uint8Array(), events: [] }),
  )
  const value = Buffer.from(previous)
  const changes = Array.from({ length: options.keys }, (_, i) => ({ key: `bench/${i}/${height}`, value }))
  // Every real block changes the head of a lane.
  const staged = ledger.stage([...changes, { key: 'bench/head', value }], below?.staged)
  const roots = { receiptRoot: toHex(MerkleTree.ofData(sha256, receipts).root), stateRoot: staged.root }
  const sealed = sealHeader(sha256, { ...header, ...roots, height, previous, transactions: transactions.length })
  const signatures = [0, 1, 2].map((replica) => ({ replica, signature: randomBytes(64) }))
  const vote = { view: 0, cid: height, regency: 1, digest: NO_DIGEST, header: sealed.hash }
  return { sealed, body, receipts, transactions, staged, certificate: { kind: 'accept', ...vote, signatures } }
}
