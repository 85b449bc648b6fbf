import { isIP } from 'node:net'
import { dial } from '../../client/transport/dial.ts'
import { dialError } from '../../client/transport/dial-errors.ts'
import { BadAnswer, VIEWS_ANSWER_BYTES_MAX, type ViewSource } from '../../p2p/view-stream.ts'
import type { Sha256 } from '../../protocol/codec/statements.ts'
import { PAGE_LINKS_MAX, readViewLinks } from '../../protocol/codec/view-links.ts'
import { isTooDenseForLinks } from '../../protocol/codec/view-links-density.ts'
import type { ViewLink } from '../../protocol/types/index.ts'
import { isPeerAddress } from '../config/index.ts'

/**
 * Maximum number of addresses read from one response during voter discovery.
 * @bound addresses. Beyond the limit: The rest are ignored.
 */
export const HINTS_MAX = 200
/**
 * Maximum number of the responding replica's own peer ports that are read from one response during voter discovery.
 * @bound ports. Beyond the limit: The rest are ignored.
 */
export const PEER_PORTS_MAX = 8

export interface ViewsPage {
  /** The source's view links, which have not been verified yet. */
  readonly links: readonly ViewLink[]
  /** Addresses at which the source claims that it or a voter listens. */
  readonly hints: readonly string[]
}

/** Parses an answer in the form of `GET /v1/views`. @throws BadAnswer */
export function readViewsPage(sha256: Sha256, answer: Uint8Array, host: string | undefined): ViewsPage {
  try {
    if (isTooDenseForLinks(answer)) throw new Error('it has too many values')
    const { links, addresses = [], peerPorts = [] } = JSON.parse(new TextDecoder().decode(answer))
    const list = readViewLinks(sha256, links, PAGE_LINKS_MAX)
    if (list.problem !== undefined) throw new Error(list.problem)
    const own = host === undefined ? [] : addressesAt(host, peerPorts.slice(0, PEER_PORTS_MAX))
    return { links: list.links, hints: [...own, ...addresses.slice(0, HINTS_MAX)].filter(isPeerAddress) }
  } catch (cause) {
    throw new BadAnswer('its answer is malformed', { cause })
  }
}

function addressesAt(host: string, ports: readonly unknown[]): readonly string[] {
  const kind = isIP(host) === 0 ? 'dns' : `ip${isIP(host)}`
  return ports.filter(Number.isInteger).map((port) => `/${kind}/${host}/tcp/${port}`)
}

/** Wraps a replica's HTTP API as a source of view links. There is no handshake, so `peerId` is empty. */
export function sourceAt(url: string): ViewSource {
  return {
    peerId: '',
    host: new URL(url).hostname.replace(/^\[|\]$/g, ''),
    async ask(after, signal, onChunk) {
      const response = await dial(`${url.replace(/\/+$/, '')}/v1/views?after=${after}`, { signal }).catch(
        (error: unknown) => {
          throw dialError(url, error)
        },
      )
      const chunks: Uint8Array[] = []
      let bytes = 0
      for await (const chunk of response.body ?? []) {
        onChunk?.(chunk.length)
        bytes += chunk.length
        if (bytes > VIEWS_ANSWER_BYTES_MAX) throw new BadAnswer('its answer is too long')
        chunks.push(chunk)
      }
      if (!response.ok) throw new BadAnswer(`it answered with status ${response.status}`)
      return Buffer.concat(chunks)
    },
  }
}
