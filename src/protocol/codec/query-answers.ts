import { concatBytes } from '../../base/bytes.ts'

/**
 * The plaintext of the response to a query of a replicated service. Each answer has its kind (1 byte), the length of
 * its bytes (4 bytes, big-endian), and the bytes.
 */

const KINDS = ['bytes', 'failed', 'unusable'] as const
const HEAD_BYTES = 5

/** A service answers at once, and at two boundaries of the window. */
export const QUERY_ANSWERS_MAX = 3
/** A service waits for this many windows before it gives its last answer. */
export const QUERY_WINDOWS_AWAITED = 3
/**
 * Maximum window of a query to a replicated service, in which the service waits for blocks to answer again.
 * @limit ms. Beyond the limit: `api/invalid-request`
 */
export const QUERY_WINDOW_MS_MAX = 1_280

/** What one run of a service's `query` gave. `bytes` is empty unless that is the kind. */
export interface QueryAnswer {
  readonly kind: (typeof KINDS)[number]
  readonly bytes: Uint8Array
}

export function encodeQueryAnswers(answers: readonly QueryAnswer[]): Uint8Array {
  const parts = answers.flatMap(({ kind, bytes }) => {
    const head = new Uint8Array(HEAD_BYTES).fill(KINDS.indexOf(kind), 0, 1)
    new DataView(head.buffer).setUint32(1, bytes.length)
    return [head, bytes]
  })
  return concatBytes(...parts)
}

/** @returns `undefined` unless the bytes are 1 to `QUERY_ANSWERS_MAX` answers */
export function decodeQueryAnswers(encoded: Uint8Array): QueryAnswer[] | undefined {
  const view = new DataView(encoded.buffer, encoded.byteOffset, encoded.length)
  const answers: QueryAnswer[] = []
  for (let at = 0; at + HEAD_BYTES <= encoded.length && answers.length < QUERY_ANSWERS_MAX;) {
    const kind = KINDS[view.getUint8(at)]
    if (kind === undefined) return undefined
    const end = at + HEAD_BYTES + view.getUint32(at + 1)
    answers.push({ kind, bytes: encoded.slice(at + HEAD_BYTES, end) })
    if (end === encoded.length) return answers
    at = end
  }
  return undefined
}
