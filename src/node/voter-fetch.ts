import { fetchReplica } from '../client/connections.js'
import { RESPONSE_BYTES_MAX, ResponseTooLong, responseText } from '../client/response-text.js'
import { isTooDenseForLinks } from '../protocol/codec/view-links-density.js'

/**
 * `fetch` for an observer's requests to a voter. The observer parses the response on its main thread, so this rejects
 * one that would take long. Only view links make a real response large.
 */
export async function fetchFromVoter(url: string, init: RequestInit, bytesMax = RESPONSE_BYTES_MAX): Promise<Response> {
  const response = await fetchReplica(url, init)
  const body = Buffer.from(await responseText(response, bytesMax))
  if (isTooDenseForLinks(body)) throw new ResponseTooLong('its response has too many values')
  return new Response(body.length > 0 ? body : null, response)
}
