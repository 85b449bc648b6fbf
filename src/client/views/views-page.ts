import { MIB } from '../../base/units.ts'
import type { Sha256 } from '../../protocol/codec/statements.ts'
import { type LinkList, PAGE_LINKS_MAX, readViewLinks } from '../../protocol/codec/view-links.ts'
import type { ViewId } from '../../protocol/types/index.ts'
import { type Environment, fetchText } from '../transport/environment.ts'
import { problemError } from '../transport/problem-error.ts'

/** Maximum size of a page of view links. It fits a full page of the largest views. */
const PAGE_BYTES_MAX = 4 * MIB

/** A response to `GET /v1/views`. Nothing in it is verified yet. */
export interface ViewsPage extends LinkList {
  /** The view that the replica claims to be in. */
  readonly view: ViewId
  readonly isObserver: boolean
  readonly isStale: boolean
}

export interface PageRequest {
  readonly url: string
  readonly after: ViewId
  readonly timeoutMs: number
  readonly signal: AbortSignal | null
}

/** Fetches one page of view links. Rejects if the replica does not respond with a JSON object. */
export async function fetchViewsPage(
  environment: Environment,
  sha256: Sha256,
  { url, after, timeoutMs, signal }: PageRequest,
): Promise<ViewsPage> {
  const address = `${url}/v1/views?after=${after}`
  const { status, text, stale } = await fetchText(environment, address, { signal }, timeoutMs, PAGE_BYTES_MAX)
  if (status !== 200) throw problemError(url, text, status).error
  const { view, links, observer } = JSON.parse(text) as Readonly<Record<string, unknown>>
  const list = readViewLinks(sha256, links, PAGE_LINKS_MAX)
  return { ...list, view: Number(view), isObserver: observer === true, isStale: stale !== undefined }
}
