import { EtalonError, usage } from '../../../base/errors.ts'
import { parseJson } from '../../../base/file-json.ts'
import { dial } from '../../../client/transport/dial.ts'
import { dialError, isUntrusted } from '../../../client/transport/dial-errors.ts'
import { ResponseTooLong } from '../../../client/transport/response-text.ts'

/** Calls the HTTP routes of a running gateway. */

/**
 * Timeout for a gateway's response to a command.
 * @limit ms. Beyond the limit: `gateway/no-answer`
 */
export const GATEWAY_CALL_MS_MAX = 300_000
/**
 * Maximum size of a gateway's response to a command.
 * @limit bytes. Beyond the limit: `gateway/no-answer`
 */
export const GATEWAY_ANSWER_BYTES_MAX = 67_108_864

const PASS_TOKEN =
  "Pass the gateway's operator token with --token-file. By default, it is operator.token in the gateway's data folder."

/**
 * Sends a GET request to a gateway, and returns the body of a successful response.
 * @param path such as `/v1/closings`, with its segments already URL-encoded
 * @throws EtalonError `cli/usage`, `gateway/no-answer`, or the code that the gateway returns
 */
export async function callGateway(
  gateway: string,
  token: string | undefined,
  path: string,
  query: Readonly<Record<string, string | undefined>>,
): Promise<string> {
  const url = new URL(`${baseOf(gateway)}${path}`)
  for (const [name, value] of Object.entries(query)) if (value !== undefined) url.searchParams.set(name, value)
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` }
  const sent = { headers, signal: AbortSignal.timeout(GATEWAY_CALL_MS_MAX) }
  const noAnswer = (cause: string): EtalonError =>
    new EtalonError('gateway/no-answer', `no usable response from ${gateway}: ${cause}`)
  const { ok, status, text } = await dial(url.href, sent)
    .then(async (answer) => ({ ok: answer.ok, status: answer.status, text: await textOf(answer) }))
    .catch((error: unknown) => {
      if (error instanceof ResponseTooLong) throw noAnswer(error.message)
      const failure = dialError(gateway, error)
      const { message, cause, remedy } = failure
      throw new EtalonError('gateway/no-answer', message, { cause, ...(isUntrusted(failure) && { remedy }) })
    })
  if (ok) return text
  const { code, detail, remedy } = (parseJson(text) ?? {}) as Readonly<Record<string, unknown>>
  if (typeof code !== 'string' || typeof detail !== 'string') throw noAnswer(`HTTP status ${status}`)
  const advice = code === 'gateway/unauthorized' ? PASS_TOKEN : remedy
  throw EtalonError.reported(code, detail, typeof advice === 'string' ? advice : undefined)
}

function baseOf(gateway: string): string {
  const url = URL.canParse(gateway) ? new URL(gateway) : undefined
  if (url !== undefined && /^https?:$/.test(url.protocol) && url.href === `${url.origin}${url.pathname}`) {
    return url.href.replace(/\/+$/, '')
  }
  throw usage('--gateway is not a valid gateway URL', 'Write it like http://127.0.0.1:8100.')
}

async function textOf({ body }: Response): Promise<string> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of body ?? []) {
    bytes += chunk.length
    if (bytes > GATEWAY_ANSWER_BYTES_MAX)
      throw new ResponseTooLong(`it has more than ${GATEWAY_ANSWER_BYTES_MAX} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}
