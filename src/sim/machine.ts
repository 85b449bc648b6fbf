import type { Adversary } from '../adversary/adversary.js'
import type { Random } from '../base/random.js'
import type { Runtime } from '../contracts/index.js'
import type { Ledger } from '../protocol/ports.js'
import type { Height, HeightRanges, ReplicaId } from '../protocol/types/index.js'
import type { Replica, ReplicaContext } from '../replica/index.js'
import { type DatabaseCopy, SimDatabase } from './adapters/database.js'
import { type DiskCopy, SimDisk } from './adapters/disk.js'
import type { SimKeyRing } from './adapters/key-ring.js'
import type { Address } from './network.js'
import type { SimProcess } from './process.js'

/** A running replica. */
export interface Running {
  readonly process: SimProcess
  readonly replica: Replica
  readonly ledger: Ledger
  readonly context: ReplicaContext
  readonly runtime: Runtime
}

/** A computer with its disk, and the replica that it runs. It outlives the processes on it. */
export interface Machine {
  readonly address: Address
  readonly id: ReplicaId
  /** Index of its organization. */
  readonly organization: number
  readonly disk: SimDisk
  readonly database: SimDatabase
  readonly keys: SimKeyRing
  /** Present if its replica is an observer. */
  observer?: { readonly peerId: string }
  /** Start counter of its key. It is stored beside the key, so it survives a lost disk. */
  starts: number
  /** The start counter on the disk. If it is behind, the disk is lost or old, and the votes with it. */
  startsOnDisk: number
  /** The blocks in its ledger after the last acknowledged write. */
  held: HeightRanges
  /** Error of its wall clock, ms. */
  clockErrorMs: number
  process: SimProcess | undefined
  running: Running | undefined
  /** Its disk lost data that it had promised to keep, so it counts as one of the f that may fail. */
  faulty: boolean
  /** A second machine has its key, or its disk is an undetected old copy. Checkers ignore what it holds and sends. */
  byzantine: boolean
  /** A second machine has its key, and both must keep running. */
  twin: boolean
  /** It may contradict its earlier messages. */
  forgetful: boolean
  /** Its disk is an old copy, and no peer has told it yet. */
  oldDisk: OldDisk | undefined
  /** It is Byzantine: this strategy rewrites the messages of its replica. */
  adversary: Adversary | undefined
  /** Its disk was emptied or is old. It counts as faulty until it has caught up. */
  recovering: boolean
  /** Its ledger continues above the base of a recovery, so it must halt. */
  leftBehind: boolean
  /** It stays down permanently. */
  gone: boolean
  /** Why it stopped by itself since its last start. */
  halt: string | undefined
}

/** The content of a machine's disk at some time. */
export interface Backup {
  readonly disk: DiskCopy
  readonly database: DatabaseCopy
  readonly starts: number
  /** Height of its ledger, if it was running with all its votes. */
  readonly height: Height | undefined
}

/** A stopped machine with an empty disk. */
export function newMachine(
  random: Random,
  { address, id, organization, keys }: Pick<Machine, 'address' | 'id' | 'organization' | 'keys'>,
): Machine {
  const disk = new SimDisk(random)
  return {
    address,
    id,
    organization,
    disk,
    database: new SimDatabase(disk, random),
    keys,
    starts: 0,
    startsOnDisk: 0,
    held: [],
    clockErrorMs: 0,
    process: undefined,
    running: undefined,
    faulty: false,
    byzantine: false,
    twin: false,
    forgetful: false,
    oldDisk: undefined,
    adversary: undefined,
    recovering: false,
    leftBehind: false,
    gone: false,
    halt: undefined,
  }
}

/** Returns whether checkers ignore what it sends and holds. */
export const isByzantine = ({ byzantine, adversary }: Machine): boolean => byzantine || adversary !== undefined

/** Returns whether it runs a replica that votes, has voted, or is meant to. */
export const mayVote = ({ observer }: Machine): boolean => observer === undefined

export const backupOf = ({ disk, database, startsOnDisk, faulty, running }: Machine): Backup => ({
  disk: disk.copy(),
  database: database.copy(),
  starts: startsOnDisk,
  height: faulty ? undefined : running?.ledger.tip().header.height,
})

/** Codes with which a replica may stop by itself: its disk failed, or lost data that it had promised to keep. */
const HALTS_OF_FAILING_DISK = ['wal/broken', 'ledger/write-failed', 'EIO']
const HALTS_OF_DAMAGED_DISK = ['wal/corrupt', 'ledger/corrupt', 'ledger/state-damaged']

/**
 * Returns whether a replica may stop by itself with this code. Only a damaged disk, blocks that were left behind or
 * Byzantine behaviour are valid reasons.
 */
export function mayHalt(machine: Machine, code: string): boolean {
  if (machine.byzantine || machine.forgetful) return true
  if (code === 'replica/left-behind') return machine.leftBehind
  if (HALTS_OF_DAMAGED_DISK.includes(code)) return machine.faulty
  return HALTS_OF_FAILING_DISK.includes(code) && machine.disk.failed
}

/**
 * A disk that was replaced with a copy made since the last start. Nothing on it reveals this; only the other replicas
 * can (rule T1). They may not know either, because they were restarted meanwhile or heard nothing. So the replica
 * counts as Byzantine until it is told.
 */
export interface OldDisk {
  /** It has voted since. */
  hasVoted: boolean
  /** So many others hold its votes that any Q - 1 answers must reveal them. */
  mustBeTold: boolean
}
