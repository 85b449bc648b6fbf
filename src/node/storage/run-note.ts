import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../../base/errors.ts'
import { errorCode } from '../../base/thrown.ts'
import { checkTables, type TableCheck } from '../../ledger/index.ts'
import type { Logger } from '../../protocol/ports.ts'

/**
 * A running replica keeps a marker file, the run note, in its data folder. Finding it at startup means that the last
 * run crashed, possibly because of a disk read error (ledger/tables/table-check.ts). Startup then checks for such
 * errors before it memory-maps any table.
 */

/**
 * Time limit for checking tables after a crash. If the check is incomplete and the replica crashes again, the next
 * start checks all of them.
 */
const CRASH_CHECK_MS_MAX = 5_000

interface RunNote {
  /** Address of the API. */
  readonly url?: string
  /** Set if the last table check ran out of time. */
  readonly isPartlyChecked?: boolean
  /** Path of the table that the last check could not read. */
  readonly unreadable?: string
}

/** One run of a replica. It begins before the ledger is opened. */
export interface Run {
  readonly followsCrash: boolean
  /** Notes the address of the API, for `etalon doctor`. */
  serves(url: string): void
  /** Call this when the ledger is closed. */
  end(): void
}

const pathOf = (data: string): string => join(data, 'running.json')

/** Returns the run note, which exists if the replica is running or has crashed. A damaged note is treated as empty. */
export function readRunNote(data: string): RunNote | undefined {
  try {
    return { ...(JSON.parse(readFileSync(pathOf(data), 'utf8')) as RunNote) }
  } catch (error) {
    return errorCode(error) === 'ENOENT' ? undefined : {}
  }
}

/**
 * Checks the tables if the last run crashed, and notes the new run. The caller must hold the ledger's lock.
 * @throws EtalonError `ledger/unreadable`
 */
export async function beginRun(data: string, logger: Logger, msMax = CRASH_CHECK_MS_MAX): Promise<Run> {
  const last = readRunNote(data)
  const isPartlyChecked = last !== undefined && !(await checkAfterCrash(data, last, logger, msMax))
  write(data, { isPartlyChecked })
  return {
    followsCrash: last !== undefined,
    serves: (url) => write(data, { url, isPartlyChecked }),
    end: () => ignoringErrors(() => rmSync(pathOf(data), { force: true })),
  }
}

/** Returns whether all tables were read. */
async function checkAfterCrash(data: string, last: RunNote, logger: Logger, msMax: number): Promise<boolean> {
  const readsAll = last.isPartlyChecked === true
  if (readsAll) {
    logger.warn({ data }, 'the replica crashed again; reading all tables of the ledger to rule out a failing disk')
    // Clear the flag first. If a supervisor kills this start for taking too long, the next one must not repeat the full
    // check.
    write(data, { ...last, isPartlyChecked: false })
  }
  const check = await checkTables(join(data, 'ledger'), readsAll ? Number.POSITIVE_INFINITY : msMax, last.unreadable)
  if (check.unreadable === undefined) return check.isComplete
  write(data, { unreadable: check.unreadable.path })
  throw unreadableError(check.unreadable)
}

/**
 * Checks all tables if the replica has crashed. Call it before a command opens the ledger, or the command could crash
 * in the same way.
 * @throws EtalonError `ledger/unreadable`
 */
export async function refuseUnreadable(data: string): Promise<void> {
  const last = readRunNote(data)
  if (last === undefined) return
  const { unreadable } = await checkTables(join(data, 'ledger'), Number.POSITIVE_INFINITY, last.unreadable)
  if (unreadable !== undefined) throw unreadableError(unreadable)
}

const unreadableError = ({ path, why }: NonNullable<TableCheck['unreadable']>): EtalonError =>
  new EtalonError(
    'ledger/unreadable',
    `the replica crashed, probably with SIGBUS, because the disk cannot deliver ${path}: ${why}`,
  )

function write(data: string, note: RunNote): void {
  ignoringErrors(() => writeFileSync(pathOf(data), `${JSON.stringify(note)}\n`, { mode: 0o600 }))
}

/**
 * Ignores errors such as a full disk. The note only serves `etalon doctor` and the table check after a crash, so the
 * replica can run without it.
 */
function ignoringErrors(change: () => void): void {
  try {
    change()
  } catch {
    // The replica can run without the note.
  }
}
