import type { LoadResult } from '../../src/apps/benchmark/measurement.ts'
import { type Figures, round } from '../../src/apps/benchmark/results.ts'
import type { Content } from '../../src/base/payloads.ts'

export interface LinkSettings {
  readonly replicas: number
  /** Speed of each uplink. */
  readonly mbit: number
  /** Closed-loop callers at each sender. */
  readonly callers: number
  /** Whether replica 0 is the only sender. Otherwise, all replicas send. */
  readonly oneSender: boolean
  readonly content: Content
  /** Bytes of base64 in a random log entry. */
  readonly payload: number
  readonly seconds: number
  /** Seconds of the same load before the measurement. */
  readonly warmUp: number
  readonly congestion: 'bbr' | 'cubic' | 'reno'
  /** Whether a bulk TCP flow competes on each uplink. */
  readonly greedy: boolean
}

/** What the processes of one run get as their argument. */
export interface LinkOrder extends LinkSettings {
  /** Another built checkout, and the replicas that run it. */
  readonly other: { readonly root: string; readonly replicas: readonly number[] } | undefined
  /** Folder for the replicas' logs, statuses and metrics. */
  readonly logs: string | undefined
}

export interface LinkLoad extends LoadResult {
  /** Mean size of an encoded transaction. */
  readonly transactionBytes: number
  /** Since the load began: expired transactions, and all other failures except `replica/busy`, by code. */
  readonly expired: number
  readonly failed: Readonly<Record<string, number>>
}

/** Totals since the network started. */
export interface Traffic {
  readonly seconds: number
  readonly transactions: number
  /** Bytes that all replicas sent: in their messages, in the greedy flows, and in all packets. */
  readonly messages: number
  readonly greedy: number
  readonly wire: number
}

export interface LinkFigures
  extends Pick<Figures, 'tps' | 'p50Ms' | 'p99Ms' | 'gapMs' | 'divergent'>,
    Pick<LinkLoad, 'expired' | 'failed'> {
  /** What the senders' uplinks carry if each transaction goes once to each peer, and nothing else is sent. */
  readonly limitTps: number
  readonly limitPercent: number
  /** Includes the warm-up. */
  readonly leaderChanges: number
  readonly busy: number
  /** Message bytes per byte that the finalized transactions needed, including the warm-up and what is still in flight. */
  readonly sentPerNeeded: number
  /** Shares of all uplinks' capacity. */
  readonly wirePercent: number
  readonly greedyPercent: number
}

type Senders = Pick<LinkSettings, 'replicas' | 'oneSender'>

export const sendersOf = ({ replicas, oneSender }: Senders): number => (oneSender ? 1 : replicas)

/** Returns how many payloads of this size the senders' uplinks carry per second, if each goes once to each peer. */
export const limitOf = (settings: Senders & Pick<LinkSettings, 'mbit'>, bytes: number): number =>
  (sendersOf(settings) * settings.mbit * 125_000) / ((settings.replicas - 1) * bytes)

export function linkFiguresOf(
  settings: LinkSettings,
  { tps, p50Ms, p99Ms, gapMs, divergent, retries, leaderChanges = 0 }: Figures,
  { transactionBytes, expired, failed }: LinkLoad,
  [before, after]: readonly [Traffic, Traffic],
): LinkFigures {
  const { replicas, mbit } = settings
  const capacityBytesPerS = replicas * mbit * 125_000
  const neededBytesEach = (replicas - 1) * transactionBytes
  const limitTps = limitOf(settings, transactionBytes)
  const percentOf = (kind: 'wire' | 'greedy'): number =>
    round((100 * (after[kind] - before[kind])) / (after.seconds - before.seconds) / capacityBytesPerS)
  return {
    limitPercent: round((100 * tps) / limitTps),
    limitTps: round(limitTps),
    ...{ tps, p50Ms, p99Ms, gapMs, leaderChanges, busy: retries, expired, failed, divergent },
    sentPerNeeded: round(after.messages / (after.transactions * neededBytesEach), 2),
    wirePercent: percentOf('wire'),
    greedyPercent: percentOf('greedy'),
  }
}

/** Returns what went wrong in a run. Speed depends on the machine, so it never fails one. */
export function failuresOf({ divergent, tps, expired, failed, leaderChanges }: LinkFigures): readonly string[] {
  const codes = Object.keys(failed)
  const checks = [
    [divergent > 0, 'ledgers differed or could not be read'],
    [tps === 0, 'nothing was finalized'],
    [expired > 0, 'transactions expired'],
    [codes.length > 0, `transactions failed with ${codes.join(', ')}`],
    [leaderChanges > 0, 'a correct leader was replaced'],
  ] as const
  return checks.filter(([hasFailed]) => hasFailed).map(([, text]) => text)
}
