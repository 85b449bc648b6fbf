import { type Content, READING_BYTES } from '../../src/base/payloads.ts'

/** A closed-loop load on four nodes. */
export interface Load {
  readonly callers: number
  /** Whether all callers use one node. Otherwise, each node has an equal share of them. */
  readonly oneSender: boolean
  /** Random commands are bytes. Calls take text, so theirs are base64. */
  readonly content: Content
  /** Bytes in a command. Readings vary a little around it. */
  readonly payload: number
  readonly warmUpSeconds: number
  readonly seconds: number
}

/** The figures of one run. */
export interface RunFigures {
  readonly perSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
  /** CPU time per command and node. */
  readonly cpuMicros?: number
  /** Full garbage collections of one replica per 100,000 commands. */
  readonly fullCollections?: number
  /** Share of the rate that the uplinks allow. */
  readonly limitPercent?: number
}

export interface Row extends Pick<Load, 'callers' | 'oneSender' | 'content' | 'payload'> {
  readonly title: string
  readonly kind: 'embedded' | 'receipts' | 'links'
  /** Whether embedded replicas run with the settings that docs/how-to/embed.md recommends. */
  readonly isTuned: boolean
}

export const NODES = 4

const row = (title: string, kind: Row['kind'], payload: number, isTuned = true): Row => ({
  title,
  kind,
  callers: 1_000,
  oneSender: false,
  content: 'random',
  payload,
  isTuned,
})

/** The loads under which etalon is compared with SmartBFT. bench/README.md describes them. */
export const ROWS = {
  embedded: row('embedded callers, 300 bytes', 'embedded', 300),
  'embedded-10k': { ...row('10,000 embedded callers, 300 bytes', 'embedded', 300), callers: 10_000 },
  'embedded-no-flags': row('1,000 embedded callers without V8 flags', 'embedded', 300, false),
  'receipts-4k': row('clients with receipts, 4 kB', 'receipts', 4_000),
  'receipts-300': row('clients with receipts, 300 bytes', 'receipts', 300),
  'slow-links': row('10 Mbit/s uplinks, 4 kB', 'links', 4_000),
  'one-sender': {
    ...row('10 Mbit/s uplinks, one sender, 4 kB of random bytes', 'links', 4_000),
    callers: 250,
    oneSender: true,
  },
  'one-sender-readings': {
    ...row('10 Mbit/s uplinks, one sender, readings', 'links', READING_BYTES),
    callers: 2_000,
    oneSender: true,
    content: 'readings',
  },
} satisfies Record<string, Row>

export type RowName = keyof typeof ROWS

export const UPLINKS = { replicas: NODES, mbit: 10, congestion: 'bbr' } as const

/** Where the nodes of a run are. */
export interface Sites {
  addressOf(node: number): string
  /** Returns the command line that runs a command at a node's site. */
  commandAt(node: number, command: readonly [string, ...string[]]): readonly [string, ...string[]]
}

export const LOOPBACK: Sites = { addressOf: () => '127.0.0.1', commandAt: (_, command) => command }
