import { dial } from '../../client/transport/dial.ts'
import { RESPONSE_BYTES_MAX, ResponseTooLong, responseText } from '../../client/transport/response-text.ts'
import { isTooDenseForLinks } from '../../protocol/codec/view-links-density.ts'

/**
 * `fetch` for an observer's requests to a voter. Responses are parsed on the main thread, so this rejects any that
 * would be slow to parse. A legitimate response is only large if it holds view links.
 */
export async function fetchFromVoter(url: string, init: RequestInit, bytesMax = RESPONSE_BYTES_MAX): Promise<Response> {
  const response = await dial(url, init)
  const body = Buffer.from(await responseText(response, bytesMax))
  if (isTooDenseForLinks(body)) throw new ResponseTooLong('its response has too many values')
  return new Response(body.length > 0 ? body : null, response)
}
