import type { ReplicaInfo } from '../protocol/types/index.js'

/**
 * The ways to reach a peer, best first (rule V5): its own addresses, the connection that it dialled, and a hint. A
 * handshake proves a key but not a path, so a hint may lead through the relay of whoever supplied it.
 */
export const ROUTES = ['own', 'inbound', 'hint'] as const

export type Route = (typeof ROUTES)[number]

export const routesBetterThan = (route: Route): readonly Route[] => ROUTES.slice(0, ROUTES.indexOf(route))

/** A peer whose `addresses` come from the view or the config. */
export interface HintedPeer extends ReplicaInfo {
  /** Addresses that other parties have reported. */
  readonly hints?: readonly string[]
}

/** Hands out a peer's hints in turn. New ones queue behind the rest, so that a liar cannot keep a good one waiting. */
export class HintQueue {
  #queue: readonly string[] = []

  next(hints: readonly string[] = []): string | undefined {
    const [first, ...rest] = new Set([...this.#queue.filter((hint) => hints.includes(hint)), ...hints])
    this.#queue = first === undefined ? [] : [...rest, first]
    return first
  }
}
