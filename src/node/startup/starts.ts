import { existsSync, readFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { EtalonError } from '../../base/errors.js'
import { parseTime } from '../../base/time-text.js'
import { replaceFile } from '../../platform/replace-file.js'
import type { NodeConfig } from '../config/config.js'
import { type ReplicaKeys, replaceReplicaKeys } from '../keys/keystore.js'

/**
 * Determines whether the data folder is the one that this key last voted with. Starts and orderly stops are counted in
 * the data folder and beside the key file. A folder that was lost, or restored from a backup (rule T2a), has a lower
 * count. If the key file was copied without the count, it still tells that a replica has started with it. A key file
 * that never changes cannot tell it, so the config names a time after which no start is the first one.
 */

/** Beside the key file and not in the data folder, because it must outlive the folder. */
export const markerOf = (config: Pick<NodeConfig, 'keys'>): string => `${config.keys}.used`
const counterOf = (config: NodeConfig): string => join(config.data, 'starts')

const isPastFirstStart = ({ firstStartBefore }: NodeConfig): boolean =>
  firstStartBefore !== undefined && Date.now() >= (parseTime(firstStartBefore) ?? 0)

/** A network that one replica founded may have grown since, which only the config can tell. */
const knowsOfOthers = ({ genesisDocument, observer, peers = {}, replica }: NodeConfig): boolean =>
  [...genesisDocument.replicas.map(({ id }) => id), ...Object.keys(peers).map(Number)].some((id) => id !== replica) ||
  (observer?.forwardTo ?? []).length > 0

/** Returns how often the key has started or stopped, at least. */
const countOfKey = (config: NodeConfig, { started = false }: ReplicaKeys): number =>
  Math.max(countIn(markerOf(config)), Number(started || isPastFirstStart(config)))

/** Returns whether nothing shows an earlier start with this key. Call it before `countStart`. */
export const isFirstStart = (config: NodeConfig, keys: ReplicaKeys): boolean => countOfKey(config, keys) === 0

/**
 * Returns true if votes of the key may be missing here. The replica then abstains until none of them can matter any
 * more.
 * @throws EtalonError `node/votes-lost` if no other replica could tell when that is
 */
export function areVotesLost(config: NodeConfig, keys: ReplicaKeys): boolean {
  const { started = false, unused = [] } = keys
  const known = existsSync(join(config.data, 'wal')) ? countIn(counterOf(config)) : 0
  if (known >= countOfKey(config, keys)) return false
  // A recovery may give this replica a key that has never voted (rule T3).
  if (knowsOfOthers(config) || unused.length > 0) return true
  const isPresumed = !started && !existsSync(markerOf(config))
  const voted = isPresumed ? 'counts as used because `firstStartBefore` has passed' : 'has voted before'
  throw new EtalonError(
    'node/votes-lost',
    `the key ${config.keys} ${voted}, but ${config.data} does not hold its last votes`,
  )
}

/**
 * Call this when the data folder is open. It also marks the key file as started.
 * @returns the number of this start of the key; it only grows
 */
export function countStart(config: NodeConfig, keys: ReplicaKeys): number {
  // Other replicas ignore requests with a lower number than they know. Without the count, only the time is surely higher.
  const mayHaveStarted = keys.started === true || config.firstStartBefore !== undefined
  const isCountLost = mayHaveStarted && !existsSync(markerOf(config)) && !existsSync(counterOf(config))
  const start = count(config, isCountLost ? Math.floor(Date.now() / 1_000) : 0)
  if (keys.started !== true) replaceReplicaKeys(config.keys, { ...keys, started: true })
  return start
}

/** Call this after an orderly stop. A copy of the data folder from before the stop then has a lower count. */
export function countStop(config: NodeConfig): void {
  try {
    count(config)
  } catch {
    // The disk may be full. Then only the other replicas can detect such a copy (rule T1).
  }
}

/** The folder's counter is written first. A crash in between leaves it ahead, which is harmless. */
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
 * Returns the data folder with which a key file last started, if it has. The marker's path is relative, so that it also
 * holds outside a container. Releases up to 0.7.0 do not record it, so the usual one is assumed.
 */
export function lastDataFolder(keys: string): string | undefined {
  const marker = markerOf({ keys })
  if (!existsSync(marker)) return undefined
  return resolve(dirname(keys), /^data: (.*)$/m.exec(readFileSync(marker, 'utf8'))?.[1] ?? 'data')
}

/** Returns 0 if there is no file. An unreadable marker counts as one start. */
function countIn(path: string): number {
  if (!existsSync(path)) return 0
  const count = Number.parseInt(readFileSync(path, 'utf8'), 10)
  return Number.isSafeInteger(count) && count > 0 ? count : 1
}
