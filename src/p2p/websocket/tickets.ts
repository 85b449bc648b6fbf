import { createHmac } from 'node:crypto'
import { peerIdFromString } from '@libp2p/peer-id'
import { ed25519, x25519 } from '@noble/curves/ed25519.js'
import { memoize } from '../../base/memoize.js'
import { peerIdOf, type TransportKey } from '../keys.js'

export const TICKET_HEADER = 'etalon-ticket'

/**
 * Behind proxies, an address cannot tell a peer from a stranger, so a flood of handshakes could lock peers out. A peer
 * therefore shows a ticket that only the two ends can derive from their transport keys. It earns that peer's own share of
 * handshakes (rule P4), and nothing else. A proxy that reads it could cut the link anyway.
 */
export class Tickets {
  /** Both tickets are absent if the peer id has no valid key. */
  readonly #sharedWith: (peerId: string) => { readonly shown?: string; readonly expected?: string }

  constructor(key: TransportKey) {
    this.#sharedWith = memoize((peerId: string) => {
      const secret = sharedSecret(key, peerId)
      return secret === undefined
        ? {}
        : { shown: ticketFor(peerId, secret), expected: ticketFor(peerIdOf(key), secret) }
    })
  }

  /** Returns the ticket to show to a peer. */
  forDialling(peerId: string): string | undefined {
    return this.#sharedWith(peerId).shown
  }

  ownerOf(ticket: unknown, peerIds: readonly string[]): string | undefined {
    return typeof ticket === 'string'
      ? peerIds.find((peerId) => this.#sharedWith(peerId).expected === ticket)
      : undefined
  }
}

const ticketFor = (listener: string, secret: Uint8Array): string =>
  createHmac('sha256', secret).update(`etalon/ticket/1 ${listener}`).digest('base64url')

function sharedSecret(key: TransportKey, peerId: string): Uint8Array | undefined {
  try {
    const theirs = ed25519.utils.toMontgomery(peerIdFromString(peerId).publicKey?.raw ?? new Uint8Array())
    return x25519.getSharedSecret(ed25519.utils.toMontgomerySecret(key.raw.subarray(0, 32)), theirs)
  } catch {
    // A member may have registered an id without a valid key.
    return undefined
  }
}
