import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { deserialize, serialize } from 'node:v8'
import type { TrafficClass } from '../../src/protocol/ports.ts'
import type { Digest, Genesis, Height, ReplicaId, TimeMs } from '../../src/protocol/types/index.ts'

/** The first regency of a network, and its leader. */
export const REGENCY = 1
export const LEADER = 1
/** The measured replica. */
export const SELF = 3
export const PEERS = [0, 1, 2] as const

export type PeerFrame = readonly [from: ReplicaId, traffic: TrafficClass, bytes: Uint8Array]

/** What the replica receives before it executes a block. */
export interface Proposed {
  readonly height: Height
  readonly timeMs: TimeMs
  /** Transactions of its own clients. */
  readonly submitted: readonly Uint8Array[]
  /** The batches of its peers, the proposal and the WRITEs. */
  readonly frames: readonly PeerFrame[]
}

export interface StreamBlock extends Proposed {
  /** The ACCEPTs of the peers, and the hash of the header that they name. */
  readonly accepts: readonly PeerFrame[]
  readonly header: Digest
}

/** How the replica of a stream starts. */
export interface Origin {
  readonly genesis: Genesis
  readonly seed: Uint8Array
  readonly timeMs: TimeMs
  /** Start counter of its key. */
  readonly start: number
}

/** The files in the folder of a stream: its origin, and the blocks of each round. */
interface Files {
  readonly origin: Origin
  readonly [round: number]: readonly StreamBlock[]
}

/** The folder with the ledger and the log from which a stream starts. */
export const dataOf = (stream: string): string => join(stream, 'data')

export function readPart<Name extends keyof Files>(stream: string, name: Name): Files[Name] {
  return deserialize(readFileSync(join(stream, `${name}`))) as Files[Name]
}

export function writePart<Name extends keyof Files>(stream: string, name: Name, content: Files[Name]): void {
  writeFileSync(join(stream, `${name}`), serialize(content))
}
