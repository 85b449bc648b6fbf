import type { IncomingHttpHeaders } from 'node:http'
import type { Histogram, Registry } from 'prom-client'
import Type from 'typebox'
import type { Runtime } from '../../contracts/index.ts'
import type { Ledger, Logger } from '../../protocol/ports.ts'
import { REPLICA_CLIENT } from '../../protocol/types/index.ts'
import type { AddedBytes } from '../../replica/common/status-types.ts'
import type { Replica, ReplicaContext, Submitter } from '../../replica/index.ts'
import type { Attester } from './attester.ts'
import type { HeightGate } from './height-gate.ts'
import { ProblemError } from './problems.ts'
import type { QuerySource } from './query-source.ts'
import type { ReplySource } from './reply-source.ts'
import type { ViewLinks } from './responses.ts'
import type { LogsStatus } from './service-status.ts'
import type { TlsFiles } from './tls-certificate.ts'
import type { RequestTrace } from './trace/request-trace.ts'

/** The parts of a node that the API exposes. */
export interface ApiModules {
  /** Sends an observer's read to the voters, without credentials, and discards their answers. */
  readonly askVoters?: (path: string, timeoutMs: number) => void
  readonly replica: Pick<
    Replica,
    | 'submitAll'
    | 'flush'
    | 'status'
    | 'isObserver'
    | 'peers'
    | 'releases'
    | 'awaitingVote'
    | 'network'
    | 'onFinal'
    | 'readIndex'
    | 'evidence'
    | 'snapshots'
    | 'budget'
    | 'timeMs'
    | 'isRunning'
    | 'hasLane'
    | 'laneTakeover'
    | 'requestBlock'
  >
  readonly context: ReplicaContext
  readonly ledger: Ledger
  readonly runtime: Runtime
  readonly logger: Logger
  /** Records refused credentials. `createApi` adds it. */
  readonly trace?: RequestTrace
  /** Runs measuring programs. Without it, the API attests nothing. */
  readonly attester?: Attester | undefined
  /** The replies of the node's replicated services. */
  readonly replies?: ReplySource
  readonly queries?: QuerySource
  /** All counters by name. */
  readonly counters: () => Iterable<readonly [string, number]>
  /** Returns the client that a bearer token belongs to. */
  readonly authenticate: (token: string) => TokenHolder | undefined
  /** Returns who may read now. It overrides the option `reads`. */
  readonly reads?: () => Readers
  /** Calls back whenever tokens or `reads` may have changed. Returns a function that ends the calls. */
  readonly onReload?: (listener: () => void) => () => void
  /** Returns a warning if the last reload of the config failed. */
  readonly configProblem?: () => string | undefined
  /** Returns a client's rate limit in requests per second, or `undefined` to use the default. */
  readonly quotaOf?: (client: string) => number | undefined
  /** Returns the bytes that each organization has added to the ledger. */
  readonly added?: () => AddedBytes
  /** Calls back with a block's phase times once it is written. Backfilled blocks and snapshots are not reported. */
  readonly onWritten?: (listener: (times: BlockTimes) => void) => void
  readonly logsStatus?: () => LogsStatus
  readonly whereabouts?: () => Whereabouts
  readonly linkCertificates?: () => readonly LinkCertificate[]
  /** Returns when the key file was last written, in ms since 1970. */
  readonly keyFileChangedMs?: () => number
}

/** A client, as one of its bearer tokens identifies it. Two tokens with the same name have separate limits. */
export interface TokenHolder {
  readonly client: string
  /** The calls that the token may make, with jobs expanded. Without a list, it may make every call. */
  readonly allow?: readonly string[] | undefined
}

/** Who may read over HTTP: everyone, or only members and token holders. */
export type Readers = 'open' | 'members'

/** The TLS certificate at a member's `wss` address. */
export interface LinkCertificate {
  readonly organization: string
  readonly address: string
  /** Whether the address is this replica's. */
  readonly isOwn: boolean
  readonly expiryMs: number
}

/** Unverified address hints for a replica that is looking for the voters. */
export type Whereabouts = Required<Pick<ViewLinks, 'addresses' | 'peerPorts'>>

/** When a block reached each phase on this replica, in ms on a monotonic clock. */
export interface BlockTimes {
  /** When execution started. Like `executed`, it is absent for a block that was downloaded from a peer. */
  readonly executing?: number
  readonly executed?: number
  readonly final?: number
  /** When the block was written to the ledger. */
  readonly written: number
}

export interface ApiOptions {
  readonly host: string
  /** 0 picks a free port. */
  readonly port: number
  /** Maximum number of client connections. One address may use at most half, unless it is a trusted proxy. */
  readonly connectionsMax?: number
  /** Serves HTTPS with these files. */
  readonly tls?: TlsFiles | undefined
  /** Origins of web pages that may read answers, such as `https://example.org`. None by default. */
  readonly origins?: readonly string[] | undefined
  /** Default rate limit per client, in requests per second. */
  readonly requestsPerSecond?: number | undefined
  /** Addresses or ranges of reverse proxies whose header `X-Forwarded-For` names the client. */
  readonly trustedProxies?: readonly string[] | undefined
  /** Who reads receipts, state, blocks and events: only members and token holders (default), or everyone. */
  readonly reads?: Readers | undefined
  /** Whether anyone may read the proofs of public instruments, even if `reads` is `members`. */
  readonly publicInstruments?: boolean | undefined
  /** Path of a file that gets one JSON line per request. */
  readonly accessLog?: string | undefined
  /** Time limit for receiving a whole request, in ms. Default: 30 s. */
  readonly requestMs?: number | undefined
}

/** Metrics of a replica. */
export interface Metrics {
  readonly registry: Registry
  /** Time from the submission of a transaction to its outcome. */
  readonly submissions: Histogram<'outcome'>
}

/** The dependencies of the routes: the node's modules, plus the gate at which reads wait for a height. */
export interface RouteModules extends ApiModules {
  /** Lets other work run during a long read. Defaults to a turn of the event loop, which a simulation does not have. */
  readonly nextTurn?: () => Promise<void>
  readonly gate: HeightGate
  readonly metrics: Metrics
  readonly publicInstruments?: ApiOptions['publicInstruments']
}

/** Query parameter `minHeight`: the read waits until this height is final. */
export const MinHeight = Type.Object({
  minHeight: Type.Optional(
    Type.String({
      pattern: '^[0-9]{1,15}$',
      description: 'wait up to a few seconds for this replica to finalize this height',
    }),
  ),
})

export interface MinHeightQuery {
  readonly minHeight?: string
}

/**
 * Waits until all final blocks are written and `minHeight` is reached, so that a client can read its own writes, even
 * those made at another replica.
 * @throws ProblemError `read/behind` on timeout, or `replica/busy` if too many reads are waiting
 */
export async function atLeast({ gate }: RouteModules, { minHeight }: MinHeightQuery): Promise<void> {
  await gate.written()
  if (minHeight !== undefined) await gate.reached(Number(minHeight), 'read/behind')
}

/** Returns whether anyone may read now. */
export const hasOpenReads = ({ reads }: Pick<ApiModules, 'reads'>): boolean => reads?.() === 'open'

/**
 * Returns the client that an `Authorization` header identifies. The scheme is case-insensitive (RFC 9110, section
 * 11.1).
 */
export function tokenHolder({ authenticate }: ApiModules, authorization: string | undefined): TokenHolder | undefined {
  const token = /^Bearer +([A-Za-z0-9._~+/-]+=*)$/i.exec(authorization ?? '')?.[1]
  return token === undefined ? undefined : authenticate(token)
}

/** Returns the name of the client that an `Authorization` header identifies. */
export const clientNamed = (modules: ApiModules, authorization: string | undefined): string | undefined =>
  tokenHolder(modules, authorization)?.client

/**
 * Returns the client that a request comes from, by its bearer token. A wrong token is an error; a missing one is not.
 */
export function clientOf(modules: ApiModules, authorization: string | undefined): TokenHolder | undefined {
  if (authorization === undefined) return undefined
  const holder = tokenHolder(modules, authorization)
  // Reject the replica's reserved client name, even if an embedding program's authenticator returns it.
  if (holder === undefined || holder.client === REPLICA_CLIENT)
    throw new ProblemError('api/unauthorized', 'the bearer token is not known here')
  return holder
}

/** Flags an observer's unproven responses, so that clients do not count them towards a quorum of voters. */
export const observerMark = ({ replica }: ApiModules): { readonly observer?: true } =>
  replica.isObserver() ? { observer: true } : {}

/** Header that an observer sets on the requests in which it forwards transactions. */
export const FORWARDED_HEADER = 'etalon-forwarded'

export const submitterOf = (modules: ApiModules, headers: IncomingHttpHeaders, address: string): Submitter => ({
  address,
  ...clientOf(modules, headers.authorization),
  ...(FORWARDED_HEADER in headers ? { forwarded: true } : {}),
})
