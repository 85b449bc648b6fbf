import type { ReplicaInfo } from '../protocol/types/index.ts'

/**
 * The ways to reach a peer, best first (rule V5): its own addresses, the connection that it dialled, and an address
 * hinted by a third party. Hints come last because a handshake authenticates the peer but not the path, which may run
 * through a relay controlled by the hint's source.
 */
export const ROUTES = ['own', 'inbound', 'hint'] as const

export type Route = (typeof ROUTES)[number]

export const routesBetterThan = (route: Route): readonly Route[] => ROUTES.slice(0, ROUTES.indexOf(route))

/** A peer whose `addresses` come from the view or the config. */
export interface HintedPeer extends ReplicaInfo {
  /** Further addresses, which the peer or a third party has reported. */
  readonly hints?: readonly string[]
  /** The hints that the peer reported itself. A link over any other hint moves to one of these. */
  readonly announced?: readonly string[]
}

/**
 * Cycles through a peer's hinted addresses.
 *
 * Invariant: new hints join the back of the queue, so a liar cannot starve a good hint by supplying more.
 */
export class HintQueue {
  #queue: readonly string[] = []

  next(hints: readonly string[] = []): string | undefined {
    const [first, ...rest] = new Set([...this.#queue.filter((hint) => hints.includes(hint)), ...hints])
    this.#queue = first === undefined ? [] : [...rest, first]
    return first
  }
}
