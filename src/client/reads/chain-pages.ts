import { CHAIN_PAGE_BYTES_MAX, type ChainPage } from '../../protocol/codec/chain-page.ts'
import { readReceiptProof } from '../../protocol/codec/proven-receipt.ts'
import { type VerifiedReceipt, verifiedReceipt } from '../calls/verified-receipt.ts'
import type { ClientParts } from '../parts.ts'
import type { FailedAttempt } from '../transport/attempts.ts'
import { waitToRetry } from '../transport/busy-retry.ts'
import { UnknownView, unproven } from './state-answer.ts'

/** How long an address whose proxy blocks the route is not asked for pages again, in ms. */
const LACKING_MS = 600_000

/** For each client, the monotonic time until which an address is taken to lack the route. */
const lacking = new WeakMap<ClientParts, Map<string, number>>()

/**
 * Asks the replicas in turn for a page of a chain. A page that was cut off is used as far as it goes, because its
 * replica may have pruned the rest, but the next one is asked of another replica.
 * @param follow checks that the proven receipts continue the chain, or throws
 * @param endMs the monotonic time until which it waits for a busy replica
 * @returns `undefined` if no replica gave a page, and one serves only single receipts
 */
export async function fetchPage<Page extends { readonly isWhole: boolean }>(
  parts: ClientParts,
  path: string,
  follow: (receipts: readonly VerifiedReceipt[]) => Page,
  endMs = parts.requests.clock.monotonicMs() + parts.requests.timeoutMs,
): Promise<Page | undefined> {
  const { requests } = parts
  const blocked = lacking.get(parts) ?? new Map<string, number>()
  lacking.set(parts, blocked)
  const isBlocked = (url: string): boolean => requests.clock.monotonicMs() < (blocked.get(url) ?? -Infinity)
  const attempts: FailedAttempt[] = []
  for (const url of await requests.ordered()) {
    if (isBlocked(url)) continue
    const answer = await requests.askOne(url, path, {}, (text) => {
      const page = follow(readPage(parts, text))
      if (!page.isWhole && text.length < CHAIN_PAGE_BYTES_MAX) requests.avoid(url)
      return page
    })
    if ('value' in answer) {
      for (const attempt of attempts) requests.avoid(attempt.url)
      return answer.value
    }
    // A proxy that lets only known paths through does not answer with a problem document.
    const isLacking = !answer.elsewhere && answer.error.code === 'client/unexpected-answer'
    if (isLacking) blocked.set(url, requests.clock.monotonicMs() + LACKING_MS)
    else attempts.push(answer)
  }
  if (requests.urls.some(isBlocked)) return undefined
  const pauseMs = Math.min(...attempts.map(({ retryAfterMs = Infinity }) => retryAfterMs))
  if (await waitToRetry(pauseMs, { clock: requests.clock, endMs })) return fetchPage(parts, path, follow, endMs)
  throw requests.errorOf(attempts)
}

function readPage({ light, suite }: ClientParts, text: string): readonly VerifiedReceipt[] {
  return (JSON.parse(text) as ChainPage).blocks.flatMap(({ receipts, ...block }) =>
    receipts.map((receipt) => {
      const read = readReceiptProof(suite.sha256, { ...block, ...receipt })
      if (read === undefined) throw unproven('a receipt of the page cannot be read')
      const { view } = read.finality.certificate
      if (view > light.newestView) throw new UnknownView()
      const proven = { ...read, views: light.links.slice(0, view) }
      const problem = light.receiptProblem(proven)
      if (problem !== undefined) throw unproven(problem)
      return verifiedReceipt(light.networkId, proven)
    }),
  )
}
