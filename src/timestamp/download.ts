/**
 * Time for the answer of an authority, or for a certificate or a revocation list that its token names.
 * @limit ms: The request is repeated later.
 */
const TIMEOUT_MS = 30_000
/**
 * Size of such an answer. Every evidence record contains the lists.
 * @limit bytes: It is not used.
 */
const ANSWER_BYTES_MAX = 1_048_576

/** Returns the body of a successful answer. @throws Error */
export async function download(url: string, request: RequestInit = {}): Promise<Buffer> {
  const response = await fetch(url, { ...request, signal: AbortSignal.timeout(TIMEOUT_MS) }).catch((error: Error) => {
    throw error.cause instanceof Error && error.cause.message !== '' ? error.cause : error
  })
  const chunks: Uint8Array[] = []
  let size = 0
  for await (const chunk of response.body ?? []) {
    size += chunk.length
    if (size > ANSWER_BYTES_MAX) throw new Error(`the answer has more than ${ANSWER_BYTES_MAX} bytes`)
    chunks.push(chunk)
  }
  if (!response.ok) throw new Error(`the answer has the HTTP status ${response.status}`)
  return Buffer.concat(chunks)
}
