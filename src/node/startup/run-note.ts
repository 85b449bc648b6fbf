import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../../base/errors.js'
import { checkTables, type TableCheck } from '../../ledger/index.js'
import type { Logger } from '../../protocol/ports.js'

/**
 * A replica keeps a note in its data folder while it runs. A note that the next start finds means a crash, and its cause
 * may be a read error of the disk (ledger/tables/table-check.ts). That start then looks for the error before it maps any table.
 */

/** Time for which a start after a crash reads tables. If that was not enough, the start after the next crash reads all. */
const CRASH_CHECK_MS_MAX = 5_000

interface RunNote {
  /** Address of the API. */
  readonly url?: string
  /** The last check did not reach every table. */
  readonly isPartlyChecked?: boolean
  /** Path of the table that the last check could not read. */
  readonly unreadable?: string
}

/** A run of a replica, from before it opens its ledger. */
export interface Run {
  readonly followsCrash: boolean
  /** Notes the address of the API, for `etalon doctor`. */
  serves(url: string): void
  /** Call this when the ledger is closed. */
  end(): void
}

const pathOf = (data: string): string => join(data, 'running.json')

/** Returns the note of a replica that runs or has crashed. A note that is damaged counts as an empty one. */
export function readRunNote(data: string): RunNote | undefined {
  try {
    return { ...(JSON.parse(readFileSync(pathOf(data), 'utf8')) as RunNote) }
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? undefined : {}
  }
}

/** Checks the tables if the last run crashed, and notes the new run. @throws EtalonError `ledger/unreadable` */
export async function beginRun(data: string, logger: Logger, msMax = CRASH_CHECK_MS_MAX): Promise<Run> {
  const last = readRunNote(data)
  const isPartlyChecked = last !== undefined && !(await checkAfterCrash(data, last, logger, msMax))
  // The note may belong to a process that still runs, and that will keep this one from opening the ledger.
  write(data, { ...(last?.url === undefined ? {} : { url: last.url }), isPartlyChecked })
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
    // A supervisor may end a start that takes too long. The next one must not take as long again.
    write(data, { ...last, isPartlyChecked: false })
  }
  const check = await checkTables(join(data, 'ledger'), readsAll ? Number.POSITIVE_INFINITY : msMax, last.unreadable)
  if (check.unreadable === undefined) return check.isComplete
  write(data, { unreadable: check.unreadable.path })
  throw unreadableError(check.unreadable)
}

/**
 * Reads all tables of a replica that has crashed. Call it before a command opens the ledger, which could die as well.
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

/** The disk may be full. Only a diagnosis depends on the note, so the replica goes on without it. */
function ignoringErrors(change: () => void): void {
  try {
    change()
  } catch {
    // See above.
  }
}
