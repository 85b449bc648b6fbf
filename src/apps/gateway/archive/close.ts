import { toHex } from '../../../base/bytes.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { EMPTY_HASH } from '../../../base/crypto/sparse-merkle.ts'
import { EtalonError } from '../../../base/errors.ts'
import { entryHash, hashBytes, nextLink } from '../../bills/index.ts'
import { fleetLeaf } from '../../records/index.ts'
import {
  type ArchivedRecord,
  type ArchiveStore,
  type Closing,
  type Erased,
  hasContent,
  type PendingClosing,
  type Run,
} from './archive-store.ts'
import { buildBucket, buildTop, type Chain, chainsIn, keyHashOf, prefixOf } from './tree.ts'

/**
 * Builds a closing: appends its records to the instruments' chains, and builds the tree over all chains. Instruments
 * are sharded by key hash, and only one shard is in memory at a time. The closing takes effect only when it is
 * committed, and a second attempt writes the same rows.
 */

const { sha256 } = nativeSuite
/** Target number of chains per bucket. It is small because building a proof hashes a whole bucket. */
const BUCKET_CHAINS = 64
/** Target number of records or chains per shard. */
const SHARD_SIZE = 16_384
/** Caps the number of shards, because a store may need one file per shard. */
const SHARD_BITS_MAX = 10
/**
 * Maximum number of entries in a run, and roughly the number of entries per store write. Short writes let the inputs
 * store deliveries while a closing is being built.
 */
const RUN_ENTRIES = 1_024
const BUCKETS_AT_ONCE = 32
const BRANCHES_AT_ONCE = 1_024

/** Returns how many prefix bits are needed to split `count` items into groups that average at most `each`. */
const bitsFor = (count: number, each: number): number => Math.max(0, Math.ceil(Math.log2(count / each)))

export const leafOf = (entry: ArchivedRecord | Erased): Uint8Array =>
  hasContent(entry) ? fleetLeaf(sha256, entry) : hashBytes(entry.leaf)

/** Appends entries to a chain and returns its new last link. An `undefined` link starts a new chain. */
export const extended = (link: Uint8Array | undefined, entries: Run['entries']): Uint8Array =>
  entries.reduce((before, it) => nextLink(sha256, before, entryHash(sha256, it.timeMs, leafOf(it))), link ?? EMPTY_HASH)

/** The chains of one shard, indexed by their key hash as a Latin-1 string. */
type Chains = Map<string, Chain>

const nameOf = (keyHash: Uint8Array): string => Buffer.from(keyHash).toString('latin1')

/** Builds and commits the pending closing. Rejects when the signal aborts. */
export async function buildClosing(
  store: ArchiveStore,
  pending: PendingClosing,
  signal: AbortSignal,
): Promise<Closing> {
  const { closed, before } = await store.state()
  const sequence = closed + 1
  const closing = sequence - before
  const previous = closing === 1 ? undefined : await store.closing(closed)
  const bits = Math.max(previous?.bits ?? 0, bitsFor(pending.instruments, BUCKET_CHAINS))
  const size = Math.max(pending.records, pending.instruments)
  const shardBits = Math.min(bits, SHARD_BITS_MAX, bitsFor(size, SHARD_SIZE))
  const hashes: Uint8Array[] = []
  const counts = { records: 0, chains: 0 }
  let shard = 0
  for await (const lists of store.pendingRecords(shardBits)) {
    const chains = await chainsOf(store, previous, shard, shardBits)
    shard += 1
    const parts = new Map<string, number>()
    for (const records of lists) {
      counts.records += records.length
      for (const runs of runsOf(records, sequence, parts, chains)) {
        await store.saveRuns(runs)
        signal.throwIfAborted()
      }
    }
    counts.chains += chains.size
    const buckets = Array.from({ length: 2 ** (bits - shardBits) }, (): Chain[] => [])
    for (const chain of chains.values()) buckets[prefixOf(chain[0], bits) % buckets.length]?.push(chain)
    for (let at = 0; at < buckets.length; at += BUCKETS_AT_ONCE) {
      const built = buckets.slice(at, at + BUCKETS_AT_ONCE).map((it) => buildBucket(closing, bits, it))
      const rows = built.map(([row]) => row)
      await store.saveBuckets(sequence, 'chains', hashes.length, rows)
      hashes.push(...built.map(([, hash]) => hash))
      signal.throwIfAborted()
    }
  }
  const top = buildTop(hashes)
  for (let first = 0; first < hashes.length; first += BRANCHES_AT_ONCE) {
    const length = Math.min(BRANCHES_AT_ONCE, hashes.length - first)
    const branches = Array.from({ length }, (_, i) => top.branch(first + i))
    await store.saveBuckets(sequence, 'branch', first, branches)
  }
  const built = { sequence, closing, root: toHex(top.root), bits, ...counts, anchoredMs: pending.anchoredMs }
  await store.commit(built)
  return built
}

/** Reads a shard's chains from the previous closing. */
async function chainsOf(
  store: ArchiveStore,
  previous: Closing | undefined,
  shard: number,
  shardBits: number,
): Promise<Chains> {
  const chains: Chains = new Map()
  if (previous === undefined) return chains
  const buckets = 2 ** (previous.bits - shardBits)
  for (let prefix = Math.floor(shard * buckets); prefix < (shard + 1) * buckets; prefix++) {
    const bucket = await store.bucket(previous.sequence, prefix)
    if (bucket === undefined) {
      throw new EtalonError(
        'gateway/store-failed',
        `the store is missing part of the tree of closing ${previous.closing}`,
      )
    }
    for (const chain of chainsIn(bucket.chains)) {
      if (prefixOf(chain[0], shardBits) === shard) chains.set(nameOf(chain[0]), chain)
    }
  }
  return chains
}

/**
 * Appends records to their chains, and yields the new runs in groups, one group per write.
 * @param parts how many runs each instrument has in this closing so far
 */
function* runsOf(
  records: readonly ArchivedRecord[],
  sequence: number,
  parts: Map<string, number>,
  chains: Chains,
): Generator<readonly Run[]> {
  const byInstrument = new Map<string, ArchivedRecord[]>()
  for (const it of records) {
    const own = byInstrument.get(it.instrument)
    if (own === undefined) byInstrument.set(it.instrument, [it])
    else own.push(it)
  }
  let runs: Run[] = []
  let size = 0
  for (const [instrument, own] of byInstrument) {
    // Sort the records, because a series would otherwise reveal the order in which they arrived.
    own.sort((a, b) => a.timeMs - b.timeMs || (a.counter ?? 0) - (b.counter ?? 0))
    const keyHash = keyHashOf(instrument)
    const name = nameOf(keyHash)
    chains.set(name, [keyHash, extended(chains.get(name)?.[1], own)])
    for (let at = 0; at < own.length; at += RUN_ENTRIES) {
      const part = parts.get(instrument) ?? 0
      const entries = own.slice(at, at + RUN_ENTRIES)
      parts.set(instrument, part + 1)
      runs.push({ instrument, sequence, part, entries })
      size += entries.length
      if (size < RUN_ENTRIES) continue
      yield runs
      runs = []
      size = 0
    }
  }
  if (runs.length > 0) yield runs
}
