import { createHmac } from 'node:crypto'
import { peerIdFromString } from '@libp2p/peer-id'
import { ed25519, x25519 } from '@noble/curves/ed25519.js'
import { memoize } from '../../base/memoize.ts'
import { peerIdOf, type TransportKey } from '../keys.ts'

export const TICKET_HEADER = 'etalon-ticket'

/**
 * Lets a listener recognize peers before the handshake. Behind a proxy, all callers may share an IP address, so a flood
 * of handshakes could lock peers out. Each peer therefore presents a ticket that only the two ends can derive from
 * their transport keys.
 *
 * Invariant: a ticket grants only that peer's handshake quota (rule P4), never authentication. A proxy could steal it,
 * but could just as well cut the link.
 */
export class Tickets {
  /**
   * Returns the ticket to present to a peer and the one to expect from it. Both are absent if the peer id does not
   * contain a valid public key.
   */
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
    // A member may have registered a peer id that does not contain a valid key.
    return undefined
  }
}
