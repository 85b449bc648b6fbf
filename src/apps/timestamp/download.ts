import { errorMessage } from '../../base/thrown.ts'
import { fetchOnce } from '../../client/transport/dial.ts'
import { NotSent } from '../../client/transport/dial-errors.ts'

/**
 * Timeout for fetching an authority's response, or a certificate or revocation list named in its token, including
 * redirects.
 * @limit ms. Beyond the limit: The request is retried later.
 */
const TIMEOUT_MS = 30_000
/**
 * Maximum size of a time stamping authority's response, or of a certificate or revocation list named in its token.
 *
 * The limit is low because every evidence record includes a copy of the revocation lists.
 * @limit bytes. Beyond the limit: The download is discarded.
 */
const ANSWER_BYTES_MAX = 1_048_576
/**
 * Maximum number of redirects followed for one time stamp, certificate or revocation list.
 * @limit redirects. Beyond the limit: The request is retried later.
 */
const REDIRECTS_MAX = 20

const SEE_OTHER = 303
const REDIRECTS = [301, 302, SEE_OTHER, 307, 308]

/** The headers and body of a POST request. */
export interface Post {
  readonly headers: Readonly<Record<string, string>>
  readonly body: ArrayBuffer
}

/**
 * Fetches a URL, and returns the body of a successful response. It follows redirects itself, because `fetch` drops the
 * request body after a 301 or 302.
 * @throws Error if the request fails. After a redirect, the message names the target URL, but omits its query, which
 * may be secret.
 */
export async function download(address: string, post?: Post): Promise<Buffer> {
  const signal = AbortSignal.timeout(TIMEOUT_MS)
  const headers = new Headers(post?.headers)
  let body = post?.body ?? null
  let url = new URL(address)
  for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
    try {
      const response = await send(url, { method: body === null ? 'GET' : 'POST', headers, body, signal })
      const location = response.headers.get('location')
      if (!REDIRECTS.includes(response.status) || location === null) return await bodyOf(response)
      await response.body?.cancel()
      const next = targetOf(location, url)
      if (next.origin !== url.origin) headers.delete('authorization')
      if (response.status === SEE_OTHER) body = null
      url = next
    } catch (error) {
      if (redirects === 0) throw error
      throw new Error(`after a redirect to ${url.origin}${url.pathname}: ${errorMessage(error)}`)
    }
  }
  throw new Error(`there are more than ${REDIRECTS_MAX} redirects`)
}

function send(url: URL, request: RequestInit): Promise<Response> {
  return fetchOnce(url.href, request).catch((thrown: Error) => {
    const error = thrown instanceof NotSent ? (thrown.cause as Error) : thrown
    throw error.cause instanceof Error && error.cause.message !== '' ? error.cause : error
  })
}

function targetOf(location: string, from: URL): URL {
  const url = URL.canParse(location, from.href) ? new URL(location, from) : undefined
  if (url === undefined || !/^https?:$/.test(url.protocol))
    throw new Error('it redirects to a URL that is not HTTP or HTTPS')
  if (url.username !== '' || url.password !== '') throw new Error('it redirects to a URL with credentials')
  return url
}

async function bodyOf(response: Response): Promise<Buffer> {
  const chunks: Uint8Array[] = []
  let size = 0
  for await (const chunk of response.body ?? []) {
    size += chunk.length
    if (size > ANSWER_BYTES_MAX) throw new Error(`the response has more than ${ANSWER_BYTES_MAX} bytes`)
    chunks.push(chunk)
  }
  if (!response.ok) throw new Error(`the response has HTTP status ${response.status}`)
  return Buffer.concat(chunks)
}
