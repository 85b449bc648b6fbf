import { readFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { syncFolderOf } from '../../platform/files.ts'
import { createPrivateFolder, writeNewSynced } from '../../platform/private-files.ts'
import { replaceFile } from '../../platform/replace-file.ts'
import { KEPT_FOLDER, keptPath, namesIn } from '../tables/kept-files.ts'
import { LOG } from './checkpoint.ts'
import { removeCleanStop, type StoppedLengths, stoppedLengths } from './clean-stop.ts'
import { isMissing, linkOrCopy } from './keep-file.ts'
import { usableManifest } from './level-manifest.ts'
import { encodeLog, firstSequenceOf, type LogContent, lastSequenceOf, readLog } from './log-records.ts'
import { StoreError } from './store-error.ts'

/**
 * Finds holes in a database's logs before LevelDB opens it (ADR 24). LevelDB would drop intact writes near a hole,
 * replay the later ones, and delete the log.
 *
 * Every write is synced before the next one begins, so a power cut can tear only the last one. A bad record that an
 * intact write follows is therefore damage. After a clean stop, so is any write that is bad or missing.
 *
 * Invariant: a log is changed only after the file itself is kept.
 */

/**
 * Maximum number of damaged logs that a database keeps.
 * @limit files. Beyond the limit: A store with another damaged log does not open until you have moved them away.
 */
export const DAMAGED_LOGS_MAX = 64

/** The name of a kept log: a number that makes it unique, and the log's own name. */
export const DAMAGED_LOG = /^[0-9]+\.[0-9]+\.log$/

export interface LogHole {
  /** File name of the log. */
  readonly log: string
  /** Where the hole is, and what follows it. */
  readonly why: string
}

/** How a store continues after a hole. Without a policy, it does not open. */
export interface HolePolicy {
  /**
   * `drop` continues from before the hole, as from a backup. `replay` applies every intact write, which is safe only for
   * rows that never change.
   */
  readonly laterWrites: 'drop' | 'replay'
  /** Runs before any file is changed. */
  onHole?(hole: LogHole): void | Promise<void>
}

export interface LogFindings {
  /** Why writes are missing before the logs, if a log or the end of the manifest is lost. */
  readonly gap: string | undefined
  /** The last write, if it is incomplete or fails its checksum after an unclean stop. LevelDB discards it. */
  readonly torn?: { readonly log: string; readonly bytes: Buffer }
}

interface Log extends LogContent {
  readonly name: string
  /** `undefined` if the file is missing, although it had writes at a clean stop. */
  readonly bytes: Buffer | undefined
}

/**
 * Checks the logs that LevelDB will replay, and applies the policy if they have a hole.
 * @throws StoreError `damaged-log`, or an error of the file system
 */
export async function checkLogs(folder: string, policy: HolePolicy | undefined): Promise<LogFindings> {
  const manifest = usableManifest(folder)
  const stopped: StoppedLengths = manifest === undefined ? new Map() : stoppedLengths(folder, manifest)
  if (manifest !== undefined && manifest.intactLength < (stopped.get(manifest.name) ?? 0))
    return { gap: 'the end of its manifest is damaged, although the last stop was clean' }
  const logs = await liveLogs(folder, manifest?.logNumber ?? 0, stopped)
  const first = logs.findIndex(({ badAt }) => badAt !== undefined)
  const [damaged, ...later] = first === -1 ? [] : logs.slice(first)
  const gap = manifest && gapIn(first === -1 ? logs : logs.slice(0, first + 1), manifest.lastSequence)
  if (damaged === undefined) return { gap }
  const why = holeIn(damaged, later, stopped)
  if (why === undefined)
    return { gap, torn: { log: damaged.name, bytes: Buffer.from(damaged.bytes?.subarray(damaged.badAt) ?? []) } }
  if (policy === undefined) throw new StoreError('damaged-log', `the log ${damaged.name} is damaged: ${why}`)
  await policy.onHole?.({ log: damaged.name, why })
  keep(folder, [damaged, ...later])
  // The loss is on record now, and the shortened logs must not count as another one.
  removeCleanStop(folder)
  // The damaged log goes last. If it were repaired first, a crash would hide the hole before the later logs.
  for (const log of [...later.toReversed(), damaged]) {
    // A new file would overwrite a log that was missing only for a moment.
    if (log.bytes === undefined) continue
    const path = join(folder, log.name)
    const before = log === damaged ? log.before : []
    replaceFile(path, encodeLog(policy.laterWrites === 'replay' ? writesOf(log) : before))
  }
  return { gap }
}

/** Returns why a log's bad record is damage, or `undefined` if it may be a torn write. */
function holeIn(
  { name, bytes, after, badAt = 0 }: Log,
  later: readonly Log[],
  stopped: StoppedLengths,
): string | undefined {
  if (bytes === undefined) return 'it is missing, although the last stop was clean'
  const intact = after.length + later.flatMap(writesOf).length
  if (intact > 0) return `it has a bad record at byte ${badAt}, but intact writes follow (${intact})`
  const length = stopped.get(name) ?? 0
  if (badAt < length) return `only ${badAt} of its ${length} bytes are intact, although the last stop was clean`
  return undefined
}

/** Describes the first log that does not continue the writes before it. @param sequence the manifest's last one */
function gapIn(logs: readonly Log[], sequence: number): string | undefined {
  let last = sequence
  for (const { name, before } of logs) {
    const [first] = before
    if (first === undefined) continue
    if (firstSequenceOf(first) > last + 1) return `the writes before the log ${name} are missing`
    last = Math.max(last, lastSequenceOf(before.at(-1) ?? first))
  }
  return undefined
}

const writesOf = ({ before, after }: LogContent): readonly Buffer[] => [...before, ...after]

async function liveLogs(folder: string, first: number, stopped: StoppedLengths): Promise<readonly Log[]> {
  const numberOf = (name: string): number => Number.parseInt(name, 10)
  const listed = namesIn(folder)
  const written = [...stopped].flatMap(([name, length]) => (length > 0 ? [name] : []))
  const names = [...new Set([...listed, ...written])].filter((name) => LOG.test(name) && numberOf(name) >= first)
  const logs: Log[] = []
  for (const name of names.sort((a, b) => numberOf(a) - numberOf(b))) {
    const bytes = await readFile(join(folder, name)).catch((error: unknown) => {
      if (listed.includes(name) || !isMissing(error)) throw error
      return undefined
    })
    const content = readLog(bytes ?? Buffer.of())
    // A log that is cut between two writes has no bad record, so its end stands for one.
    const length = bytes?.length ?? 0
    const cutAt = length < (stopped.get(name) ?? 0) ? length : undefined
    logs.push({ name, bytes, ...content, badAt: content.badAt ?? cutAt })
  }
  return logs
}

function keep(folder: string, logs: readonly Log[]): void {
  const kept = join(folder, KEPT_FOLDER)
  if (damagedLogsOf(folder).length + logs.length > DAMAGED_LOGS_MAX)
    throw new Error(`another log is damaged, but ${kept} may keep at most ${DAMAGED_LOGS_MAX}`)
  createPrivateFolder(kept)
  syncFolderOf(kept)
  for (const { name, bytes } of logs) {
    const path = keptPath(kept, name, undefined)
    // An empty file stands for a missing log, so that its loss is reported like any other.
    if (bytes === undefined) writeNewSynced(path, '')
    else linkOrCopy(join(folder, name), path)
    syncFolderOf(path)
  }
}

/** Returns the paths of the damaged logs that a database keeps, oldest first. They stay until an operator deletes them. */
export function damagedLogsOf(folder: string): readonly string[] {
  const numberOf = (name: string): number => Number(name.split('.')[1])
  return namesIn(join(folder, KEPT_FOLDER))
    .filter((name) => DAMAGED_LOG.test(name))
    .sort((a, b) => numberOf(a) - numberOf(b))
    .map((name) => join(folder, KEPT_FOLDER, name))
}

/** Returns the intact writes in a kept log. */
export const intactWritesIn = (path: string): readonly Buffer[] => writesOf(readLog(readFileSync(path)))
