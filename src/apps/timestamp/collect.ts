import { EtalonError } from '../../base/errors.ts'
import type { ProvenBlockDocument } from '../../protocol/codec/proven-block.ts'
import type { ViewLinkDocument } from '../../protocol/codec/view-links.ts'
import type { Logger } from '../../protocol/ports.ts'
import type { Height, ViewId } from '../../protocol/types/index.ts'
import { type FinalHeader, finalHeader, readFinal } from './age/stamped-file.ts'
import type { StampFolder } from './folder.ts'

/**
 * Collects the header and certificate of each final block. They must be stored locally, because different replicas hold
 * different certificates for the same block, and replicas may prune them.
 */

interface BlockRange {
  readonly oldest: Height
  readonly finalized: Height
  /** Set if a replica that did not answer may have older blocks. */
  readonly doubt?: EtalonError
  /** Set if the network may have newer blocks. */
  readonly stale?: EtalonError | undefined
}

/** A source of verified blocks. */
export interface Network {
  range(): Promise<BlockRange>
  blocks(from: Height, to: Height): AsyncIterable<ProvenBlockDocument>
  /** Returns the view links after view `after`, up to view `to`, which must be the view of a block already read. */
  links(after: ViewId, to: ViewId): readonly ViewLinkDocument[]
}

const SEGMENT_BLOCKS = 2_048

/**
 * Adds the headers of all new final blocks to the folder. Those read before an error are kept.
 * @param stamped the number of the newest segment that is already stamped, and so must not change
 * @throws EtalonError the network's errors, `timestamp/forked`, and `read/behind` if there may be newer blocks
 */
export async function collect(folder: StampFolder, network: Network, stamped: number, logger: Logger): Promise<void> {
  const range = await network.range()
  await keepHeaders(folder, network, range, stamped, logger)
  if (range.stale !== undefined) throw range.stale
}

async function keepHeaders(
  folder: StampFolder,
  network: Network,
  { oldest, finalized, doubt }: BlockRange,
  stamped: number,
  logger: Logger,
): Promise<void> {
  let number = Math.max(folder.segments.last(), stamped)
  // If the last segment is damaged, its blocks are read again into a new segment.
  const [readable, open] = folder.segments.newest(number)
  const last = open?.blocks.at(-1)
  if (finalized === 0) return
  const links = await linksUpTo(network, finalized)
  // Stop if the replicas that responded know fewer views than the folder. They are behind, so there is nothing to
  // collect.
  if (links.length < (last?.certificate.view ?? 0)) return
  const next = nextHeight(last, links, logger)
  if (oldest > next && doubt !== undefined) {
    throw new EtalonError('client/unreachable', doubt.message, {
      remedy: 'Wait for that replica, or leave out its --url to skip those blocks.',
    })
  }
  const from = Math.max(next, oldest)
  if (from > next) logger.error({ from: next, to: from - 1 }, 'skipped blocks that all replicas have pruned')
  const skipped = (open?.skipped ?? 0) + from - next
  let previous = from - 1 === last?.height ? last.hash : undefined
  const continues =
    previous !== undefined && readable === number && number > stamped && (open?.blocks.length ?? 0) < SEGMENT_BLOCKS
  let blocks = continues ? [...(open?.blocks ?? [])] : []
  if (!continues) number += 1
  try {
    for await (const block of network.blocks(from, finalized)) {
      const [sealed, finality] = readFinal(block.proof)
      // The block belongs to a view that `links` does not cover, so the network has been recovered in the meantime.
      // Stop here, and let the next call resume after the last block that the recovery kept.
      if (finality.certificate.view > links.length) break
      if (previous !== undefined && sealed.header.previous !== previous) {
        throw new EtalonError(
          'timestamp/forked',
          `block ${block.height} does not build on the block ${previous} in the folder`,
        )
      }
      previous = sealed.hash
      blocks.push(finalHeader(block.network, sealed, finality))
      if (blocks.length < SEGMENT_BLOCKS) continue
      folder.segments.write(number, { links, blocks, skipped })
      logger.info({ height: block.height, finalized }, 'kept headers')
      number += 1
      blocks = []
    }
  } finally {
    if (blocks.length > 0 && blocks.at(-1) !== last) folder.segments.write(number, { links, blocks, skipped })
  }
}

/** Returns the view links from the genesis to the view of the block at this height. */
async function linksUpTo(network: Network, height: Height): Promise<readonly ViewLinkDocument[]> {
  for await (const { proof } of network.blocks(height, height)) {
    return network.links(0, proof.certificate.view)
  }
  return []
}

/**
 * Returns the next height to collect. A recovery reuses the heights above its base, so collection restarts there. The
 * discarded blocks stay in the folder.
 */
function nextHeight(last: FinalHeader | undefined, links: readonly ViewLinkDocument[], logger: Logger): Height {
  if (last === undefined) return 1
  const recoveries = links.slice(last.certificate.view).filter(({ recovery }) => recovery !== undefined)
  const base = Math.min(last.height, ...recoveries.map((it) => readFinal(it)[0].header.height))
  if (base < last.height) logger.warn({ from: base + 1, to: last.height }, 'a recovery left blocks behind')
  return base + 1
}
