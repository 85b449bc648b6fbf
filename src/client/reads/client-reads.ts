import type { Digest, Height } from '../../protocol/types/index.ts'
import { cancellable } from '../calls/time-limit.ts'
import type { ClientParts } from '../parts.ts'
import { readJson } from '../transport/requests.ts'
import { abandonedRead, type ReadOptions, type ReadTerms } from './reads.ts'
import { readContent, type TransactionContent } from './transaction-content.ts'

/** Applies a client's defaults and a read's options to that read. */

const rejectsStale = (parts: ClientParts, { rejectStale }: ReadOptions): boolean =>
  (rejectStale ?? parts.options.rejectStale) !== false

/** Runs a read at the height that its options require, unless it is cancelled first. */
export function readWith<T>(
  parts: ClientParts,
  options: ReadOptions,
  read: (terms: ReadTerms) => Promise<T>,
): Promise<T> {
  // An answer at the certified height of a fresh read is current, whatever its replica says about itself.
  const rejectStale = !options.fresh && rejectsStale(parts, options)
  const catchUpMs = rejectStale ? (options.timeoutMs ?? parts.requests.timeoutMs) : 0
  const work = async (signal: AbortSignal): Promise<T> =>
    read({ least: await leastHeight(parts, options), rejectStale, catchUpMs, signal })
  return cancellable(options, work, (why) => abandonedRead(options, why))
}

/** Returns the minimum height of the state from which a read may be answered. */
async function leastHeight(parts: ClientParts, { minHeight = 0, fresh }: ReadOptions): Promise<Height> {
  const certified = fresh ? await parts.quorum.height() : 0
  return Math.max(minHeight, certified, parts.options.readYourWrites === true ? parts.ownReceipts.height : 0)
}

export async function readHeight(parts: ClientParts, options: ReadOptions): Promise<Height> {
  const rejectStale = rejectsStale(parts, options)
  const { block, stale } = await parts.blocks.tip(rejectStale ? parts.requests.timeoutMs : 0)
  if (stale !== undefined) {
    if (rejectStale) throw stale
    parts.options.onStale?.(stale)
  }
  return block?.height ?? 0
}

export function fetchContent(
  { options, light, suite, requests }: ClientParts,
  id: Digest,
): Promise<TransactionContent> {
  const context = { networkId: light.networkId, sha256: suite.sha256 }
  const { identity, token } = options
  // A replica serves content only to its own organization, so a client that cannot sign must ask the replica that
  // knows its token.
  const byToken = token !== undefined && (identity === undefined || !('signer' in identity))
  const question = byToken ? ({ as: 'token' } as const) : {}
  return requests.ask(`/v1/transactions/${id}/content`, question, (text) => readContent(context, id, readJson(text)))
}
