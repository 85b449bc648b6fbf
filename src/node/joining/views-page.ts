import { isIP } from 'node:net'
import { fetchReplica } from '../../client/connections.js'
import { BadAnswer, VIEWS_ANSWER_BYTES_MAX, type ViewSource } from '../../p2p/view-stream.js'
import type { Sha256 } from '../../protocol/codec/statements.js'
import { PAGE_LINKS_MAX, readViewLinks } from '../../protocol/codec/view-links.js'
import type { ViewLink } from '../../protocol/types/index.js'
import { isPeerAddress } from '../config/config.js'

/**
 * Addresses tried per answer during voter discovery.
 * @limit addresses: The rest are ignored.
 */
const HINTS_MAX = 200

export interface ViewsPage {
  /** Not verified yet. */
  readonly links: readonly ViewLink[]
  /** Addresses at which the source claims that it or a voter listens. */
  readonly hints: readonly string[]
}

/** Parses an answer in the form of `GET /v1/views`. A 0.6.0 replica sends no hints. @throws BadAnswer */
export function readViewsPage(sha256: Sha256, text: string, host: string): ViewsPage {
  try {
    const { links, addresses = [], peerPorts = [] } = JSON.parse(text)
    const kind = isIP(host) === 0 ? 'dns' : `ip${isIP(host)}`
    const own = peerPorts.slice(0, HINTS_MAX).map((port: unknown) => `/${kind}/${host}/tcp/${port}`)
    const list = readViewLinks(sha256, links, PAGE_LINKS_MAX)
    if (list.problem !== undefined) throw new Error(list.problem)
    return {
      links: list.links,
      hints: [...own, ...addresses].filter(isPeerAddress).slice(0, HINTS_MAX),
    }
  } catch (cause) {
    throw new BadAnswer('its answer is malformed', { cause })
  }
}

/** A replica's API as a source of links. It proves no transport key. */
export function sourceAt(url: string): ViewSource {
  return {
    peerId: '',
    host: new URL(url).hostname.replace(/^\[|\]$/g, ''),
    async ask(after, signal) {
      const response = await fetchReplica(`${url.replace(/\/+$/, '')}/v1/views?after=${after}`, { signal })
      const chunks: Uint8Array[] = []
      let bytes = 0
      for await (const chunk of response.body ?? []) {
        bytes += chunk.length
        if (bytes > VIEWS_ANSWER_BYTES_MAX) throw new BadAnswer('its answer is too long')
        chunks.push(chunk)
      }
      if (!response.ok) throw new BadAnswer(`it answered with status ${response.status}`)
      return Buffer.concat(chunks).toString()
    },
  }
}
