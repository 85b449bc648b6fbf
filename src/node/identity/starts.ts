import { existsSync, readFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { EtalonError } from '../../base/errors.ts'
import { parseTime } from '../../base/time-text.ts'
import { replaceFile } from '../../platform/replace-file.ts'
import type { NodeConfig } from '../config/index.ts'
import { type ReplicaKeys, replaceReplicaKeys } from '../keys/index.ts'

/**
 * Detects whether the data folder is the one that this key last voted with.
 *
 * Starts and graceful shutdowns are counted in two places: in the data folder, and in a marker next to the key file. A
 * data folder that was lost, or restored from a backup (rule T2a), has the lower count. If the key file was copied
 * without its marker, its `started` flag still shows that it has been used. A read-only key file cannot hold that flag,
 * so the config's `firstStartBefore` sets a time after which the key is assumed to have been used.
 */

/** Returns the marker's path. It is next to the key file, because it must survive the loss of the data folder. */
export const markerOf = (config: Pick<NodeConfig, 'keys'>): string => `${config.keys}.used`
const counterOf = (config: NodeConfig): string => join(config.data, 'starts')

const isPastFirstStart = ({ firstStartBefore }: NodeConfig): boolean =>
  firstStartBefore !== undefined && Date.now() >= (parseTime(firstStartBefore) ?? 0)

/**
 * Returns whether other replicas are known to exist. The config is checked as well as the genesis, because a network
 * founded by one replica may have grown.
 */
export const knowsOfOthers = ({ genesisDocument, observer, peers = {}, replica }: NodeConfig): boolean =>
  [...genesisDocument.replicas.map(({ id }) => id), ...Object.keys(peers).map(Number)].some((id) => id !== replica) ||
  (observer?.forwardTo ?? []).length > 0

/** Returns a lower bound on the number of starts and stops with this key. */
const countOfKey = (config: NodeConfig, { started = false }: ReplicaKeys): number =>
  Math.max(countIn(markerOf(config)), Number(started || isPastFirstStart(config)))

/** Returns whether this appears to be the first start with this key. Call it before `countStart`. */
export const isFirstStart = (config: NodeConfig, keys: ReplicaKeys): boolean => countOfKey(config, keys) === 0

/**
 * Returns whether the data folder may be missing votes that this key cast. If so, the replica abstains until those
 * votes can no longer matter.
 * @throws EtalonError `node/votes-lost` if there is no other replica from which to learn when it is safe to vote
 */
export function areVotesLost(config: NodeConfig, keys: ReplicaKeys): boolean {
  const { started = false, unused = [] } = keys
  const known = existsSync(join(config.data, 'wal')) ? countIn(counterOf(config)) : 0
  if (known >= countOfKey(config, keys)) return false
  // Abstain instead of failing if there are peers to ask, or if there is an unused key that a recovery could assign to
  // this replica (rule T3).
  if (knowsOfOthers(config) || unused.length > 0) return true
  const isPresumed = !started && !existsSync(markerOf(config))
  const voted = isPresumed ? 'counts as used because `firstStartBefore` has passed' : 'has voted before'
  throw new EtalonError(
    'node/votes-lost',
    `the key ${config.keys} ${voted}, but ${config.data} does not have its latest votes`,
  )
}

/**
 * Counts a start, and marks the key file as started. Call it once the data folder is open.
 * @param votesLost the result of `areVotesLost`
 * @returns the start number. It is higher than all earlier ones, unless the whole machine was reverted to a snapshot.
 */
export function countStart(config: NodeConfig, keys: ReplicaKeys, votesLost = false): number {
  // Peers ignore requests for a leader change with a lower start number than they have seen. If the count was lost, or
  // may come from a backup, continue from the Unix time, which is sure to be higher.
  const mayHaveStarted = keys.started === true || config.firstStartBefore !== undefined
  const isCountLost = mayHaveStarted && !existsSync(markerOf(config)) && !existsSync(counterOf(config))
  const start = count(config, isCountLost || votesLost ? Math.floor(Date.now() / 1_000) : 0)
  if (keys.started !== true) replaceReplicaKeys(config.keys, { ...keys, started: true })
  return start
}

/** Counts a graceful shutdown, so that any copy of the data folder made before it has a lower count. */
export function countStop(config: NodeConfig): void {
  try {
    count(config)
  } catch {
    // The disk may be full. In that case, only the other replicas can detect a stale copy of the data folder (rule T1).
  }
}

/**
 * Increments both counters. The data folder's is written first: a crash in between leaves it ahead, which is harmless.
 */
function count(config: NodeConfig, above = 0): number {
  const next = Math.max(above, countIn(counterOf(config)), countIn(markerOf(config))) + 1
  replaceFile(counterOf(config), `${next}\n`)
  replaceFile(
    markerOf(config),
    `${next}\nstarts and stops of this key; see docs/reference/errors.md, node/votes-lost\ndata: ${relative(dirname(config.keys), config.data)}\n`,
  )
  return next
}

/**
 * Returns the data folder that a key file was last started with, if any. The marker stores a relative path, so that it
 * is also valid outside a container. Releases up to 0.7.0 did not record it, so the default folder is assumed for them.
 */
export function lastDataFolder(keys: string): string | undefined {
  const marker = markerOf({ keys })
  if (!existsSync(marker)) return undefined
  return resolve(dirname(keys), /^data: (.*)$/m.exec(readFileSync(marker, 'utf8'))?.[1] ?? 'data')
}

/** Reads the count from a counter or marker file. Returns 0 if there is no file, and 1 if its content is invalid. */
function countIn(path: string): number {
  if (!existsSync(path)) return 0
  const count = Number.parseInt(readFileSync(path, 'utf8'), 10)
  return Number.isSafeInteger(count) && count > 0 ? count : 1
}
