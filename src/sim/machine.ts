import type { Adversary } from '../adversary/adversary.ts'
import type { Random } from '../base/random.ts'
import type { Runtime } from '../contracts/index.ts'
import type { Ledger } from '../protocol/ports.ts'
import type { Height, HeightRanges, ReplicaId, View } from '../protocol/types/index.ts'
import type { Replica, ReplicaContext } from '../replica/index.ts'
import { type DatabaseCopy, SimDatabase } from './adapters/database.ts'
import { type DiskCopy, SimDisk } from './adapters/disk.ts'
import type { SimKeyRing } from './adapters/key-ring.ts'
import type { Address } from './network.ts'
import type { SimProcess } from './process.ts'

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
  /** Index of the organization that operates the machine. */
  readonly organization: number
  readonly disk: SimDisk
  readonly database: SimDatabase
  readonly keys: SimKeyRing
  /** Present if its replica is an observer. */
  observer?: { readonly peerId: string }
  /**
   * How many times the replica has started. This counter is stored next to the key, so it survives the loss of the
   * disk.
   */
  starts: number
  /**
   * The start counter stored on the disk. If it differs from `starts`, the disk was lost or replaced with an old copy,
   * so votes may be missing.
   */
  startsOnDisk: number
  /** The heights that the machine's ledger held after its last completed change. */
  held: HeightRanges
  /** Error of the machine's wall clock, in ms. */
  clockErrorMs: number
  process: SimProcess | undefined
  running: Running | undefined
  /** Set if it counts among the f machines that may fail, for example because its disk lost synced data. */
  faulty: boolean
  /** Set once a bit of its ledger has been flipped. It stays set, because a restored backup may contain that bit. */
  hadLedgerRot: boolean
  /**
   * Set if a second machine has its key, or if its disk is an undetected old copy. Checkers then ignore what it holds
   * and sends.
   */
  byzantine: boolean
  /** Set if a second machine has its key. Each twin ignores evidence of the other's votes, instead of abstaining. */
  twin: boolean
  /** Set if it may have lost votes without noticing, and so may contradict its earlier messages. */
  forgetful: boolean
  /** Set if its disk is an old copy and no peer has revealed this yet. */
  oldDisk: OldDisk | undefined
  /** Set if it runs a Byzantine strategy, which rewrites the messages that its replica sends. */
  adversary: Adversary | undefined
  /** Set if its disk was emptied or replaced with an old copy. It counts as faulty until it votes again. */
  recovering: boolean
  /** Set if its ledger has blocks that a recovery abandoned, in which case it must halt. */
  leftBehind: boolean
  /** Set if it has been switched off permanently. */
  gone: boolean
  /** The error code with which it halted since its last start, if any. A halt on a full disk is not recorded. */
  halt: string | undefined
}

/** A copy of a machine's disk contents. */
export interface Backup {
  readonly disk: DiskCopy
  readonly database: DatabaseCopy
  readonly starts: number
  /** The height of the ledger when the copy was made, if the machine was running and not faulty. */
  readonly height: Height | undefined
}

/** Creates a stopped machine with an empty disk. */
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
    hadLedgerRot: false,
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

/** Returns whether a machine is Byzantine, in which case the checkers ignore what it sends and holds. */
export const isByzantine = ({ byzantine, adversary }: Machine): boolean => byzantine || adversary !== undefined

/** Returns whether the machine is a past, present or future voter, as opposed to an observer. */
export const mayVote = ({ observer }: Machine): boolean => observer === undefined

/** Returns the machine's key in a view, if it is a member and does not hold that key. */
export function missingKey({ id, keys }: Machine, view: View | undefined): string | undefined {
  const key = view?.replicas.find((replica) => replica.id === id)?.consensusKey
  return key !== undefined && keys.signer(key) === undefined ? key : undefined
}

export const backupOf = ({ disk, database, startsOnDisk, faulty, running }: Machine): Backup => ({
  disk: disk.copy(),
  database: database.copy(),
  starts: startsOnDisk,
  height: faulty ? undefined : running?.ledger.tip().header.height,
})

/**
 * Error codes with which a replica may halt if its disk is failing. `HALTS_OF_DAMAGED_DISK` lists those for a disk that
 * has lost synced data.
 */
const HALTS_OF_FAILING_DISK = ['wal/broken', 'ledger/write-failed', 'EIO']
const HALTS_OF_DAMAGED_DISK = ['wal/corrupt', 'ledger/corrupt', 'ledger/state-damaged']

/**
 * Returns whether a replica may halt with this code. A machine marked `byzantine` or `forgetful` may halt with any
 * code. For the others, the only valid reasons are a failed or damaged disk, and blocks that a recovery abandoned. The
 * caller handles a full disk separately.
 */
export function mayHalt(machine: Machine, code: string): boolean {
  if (machine.byzantine || machine.forgetful) return true
  if (code === 'replica/left-behind') return machine.leftBehind
  if (HALTS_OF_DAMAGED_DISK.includes(code)) return machine.faulty
  return HALTS_OF_FAILING_DISK.includes(code) && machine.disk.failed
}

/**
 * A disk that was replaced with a copy made since the last start. Nothing on the disk reveals this, so only the other
 * replicas can, by showing the replica its lost votes (rule T1). They may no longer have those votes after a restart,
 * or may never have received them. The replica therefore counts as Byzantine until a peer reveals the votes.
 */
export interface OldDisk {
  /** Whether the replica has voted since the disk was restored. */
  hasVoted: boolean
  /**
   * Whether so many peers hold the replica's lost votes that any Q - 1 responses must reveal them, where Q is the
   * quorum size.
   */
  mustBeTold: boolean
}
