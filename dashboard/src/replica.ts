/** What the dashboard reads from the HTTP API of the replica that serves it. */

import { request } from './request.js'
import type { Views } from './signing.js'

export interface Member {
  readonly replica: number
  readonly organization: string
}

export interface SilentMember extends Member {
  readonly why: string
  readonly until?: number
}

export interface Peer extends Member {
  readonly connected: boolean
  readonly silentForMs?: number
  readonly release?: string
  readonly finalized?: number
  readonly roundTripMs?: number
  /** What the peer claims about its own round trips. */
  readonly roundTrips?: readonly { readonly replica: number; readonly ms: number }[]
}

export interface History {
  readonly gaps: readonly { readonly from: number; readonly to: number }[]
  readonly backfill?: string
  readonly holders: readonly Member[]
  readonly warning?: string
}

export interface Status {
  readonly replica: number
  readonly organization: string
  readonly network: string
  readonly release: string
  readonly reads: 'open' | 'members'
  readonly contractVersions: readonly { readonly name: string; readonly version: string; readonly inForce: boolean }[]
  readonly missingVersions: readonly MissingVersion[]
  readonly pendingSwitches: readonly Omit<MissingVersion, 'lacking'>[]
  readonly takeovers: readonly { readonly organization: string; readonly proposal: number; readonly dueMs: number }[]
  readonly regency: number
  readonly leader: number
  readonly finalized: number
  readonly health: string
  readonly problem?: string
  readonly advice?: string
  readonly voting: number
  readonly votesNeeded: number
  readonly silentMembers: readonly SilentMember[]
  readonly quorum: 'present' | 'forming' | 'lost'
  readonly peers: readonly Peer[]
  /** Present if this replica is an observer. */
  readonly observer?: { readonly lagMs?: number; readonly forwardingProblem?: string }
  readonly observers?: readonly Peer[]
  readonly history: History
  readonly roundTripMs: number
  /** How far the clock of the replica is ahead of those of most peers, ms. */
  readonly clockAheadMs: number
  /** Transactions whose outcome clients await. */
  readonly waiting: number
  readonly queued?: number
  /** How long clients of this replica waited for their latest receipts. */
  readonly latencyMs?: { readonly p50: number; readonly p99: number }
  readonly view: number
  readonly viewSinceMs?: number
  /** Time since which the view has the voting key of this replica. */
  readonly keySinceMs?: number
  readonly diskFreeBytes?: number
  /** Newest first. */
  readonly leaderChanges: readonly LeaderChange[]
}

/** A proposed or approved version of a contract that some members lack. */
export interface MissingVersion {
  readonly name: string
  readonly version: string
  readonly from: number
  readonly proposal: number
  readonly approved: boolean
  /** Set for deployed code, which is missing where the sandbox cannot run. */
  readonly engine?: number
  readonly lacking: readonly (Member & { readonly release?: string })[]
}

export interface LeaderChange {
  readonly regency: number
  readonly leader: number
  readonly timeMs: number
  readonly cause?: string
}

export interface ChainEvent {
  readonly name: string
  readonly data: unknown
}

export interface BlockEvent {
  readonly height: number
  readonly timeMs: number
  readonly hash: string
  /** View whose members signed the certificate. */
  readonly view: number
  readonly regency: number
  /** Replicas whose signatures the certificate contains. */
  readonly signers: readonly number[]
  readonly transactions: readonly {
    readonly id: string
    readonly status: string
    readonly code: string
    readonly events: readonly ChainEvent[]
  }[]
}

export interface Block {
  readonly hash: string
  readonly height: number
  readonly previous: string
  readonly timeMs: number
  readonly proof: {
    readonly certificate: {
      readonly view: number
      readonly regency: number
      readonly signatures: readonly { readonly replica: number }[]
    }
  }
}

export const get = async <T>(path: string, init?: RequestInit): Promise<T> =>
  (await request(`/v1/${path}`, init)).json()

export interface Entry<T> {
  readonly key: string
  readonly value: T
}

interface Members {
  readonly replicas: readonly { readonly id: number }[]
}

const idsOf = ({ replicas }: Members): readonly number[] => replicas.map(({ id }) => id)

/** Loads the members of all views up to one. The first view is in the genesis document. */
export async function loadViews(newest: number): Promise<Views> {
  const views = [idsOf(await get<Members>('genesis'))]
  while (views.length <= newest) {
    const { links } = await get<{ readonly links: readonly Members[] }>(`views?after=${views.length - 1}`)
    if (links.length === 0) break
    views.push(...links.map(idsOf))
  }
  return views
}

const ENTRIES_PAGE = 100
/** More entries do not fit into a readable list. */
const ENTRIES_MAX = 2_000

/** Iterates over the entries of the state whose keys have a prefix. They are not proven; `#/state/KEY` proves one. */
export async function* allEntries<T>(prefix: string, limit = ENTRIES_PAGE): AsyncGenerator<Entry<T>> {
  for (let after = ''; ; ) {
    const path = `entries?prefix=${encodeURIComponent(prefix)}&limit=${limit}${after}`
    const page = (await get<{ readonly entries: readonly Entry<T>[] }>(path)).entries
    yield* page
    const last = page[limit - 1]
    if (last === undefined) return
    after = `&after=${encodeURIComponent(last.key)}`
  }
}

/** Iterates over the values of `allEntries` that pass a filter. */
export async function* allValues<T>(prefix: string, isWanted = (_: T) => true): AsyncGenerator<T> {
  for await (const { value } of allEntries<T>(prefix)) if (isWanted(value)) yield value
}

/** Lists the first entries of `allEntries`. */
export async function entries<T>(prefix: string, max = ENTRIES_MAX): Promise<readonly Entry<T>[]> {
  const found: Entry<T>[] = []
  for await (const entry of allEntries<T>(prefix, Math.min(ENTRIES_PAGE, max))) if (found.push(entry) === max) break
  return found
}

/** Runs a query of a contract. The replica's answer is not proven. */
export async function query<T>(contract: string, name: string, args: unknown): Promise<{ height: number; value: T }> {
  const headers = { 'content-type': 'application/json' }
  return (
    await request(`/v1/query/${contract}/${name}`, { method: 'POST', headers, body: JSON.stringify(args) })
  ).json()
}
