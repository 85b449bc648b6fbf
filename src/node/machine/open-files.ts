import { EtalonError } from '../../base/errors.ts'

/** How the process's file descriptor limit is divided. Sockets and files count against the same limit. */
export interface OpenFiles {
  /** Maximum number of open LevelDB table files. */
  readonly ledger: number
  /** Maximum number of client connections. */
  readonly api: number
}

/** Descriptors reserved for peers, the write-ahead log, checkpoints, worker threads and Node itself. */
const RESERVED = 320
/** Minimum descriptors for the ledger. LevelDB's lowest open-file limit is 74, and there are two databases. */
const LEDGER_MIN = 148
/** The maximum number of open LevelDB table files. */
const LEDGER_MAX = 1_000
/** A replica only starts if it has descriptors for at least this many client connections. */
const API_MIN = 64
/**
 * Maximum number of client connections. A low `ulimit -n` reduces it. One address may use half.
 * @limit connections. Beyond the limit: The connection is closed. Behind a trusted proxy: `replica/busy`
 */
const API_MAX = 8_192
/**
 * Minimum open-file limit (`ulimit -n`).
 * @limit files. Beyond the limit: `system/too-few-files`
 */
export const OPEN_FILES_MIN = RESERVED + LEDGER_MIN + API_MIN

/**
 * Divides the process's file descriptors between the ledger and the API, so that idle clients cannot use up those that
 * the ledger needs.
 * @throws EtalonError `system/too-few-files`
 */
export function divideOpenFiles(limit = openFilesLimit()): OpenFiles {
  if (limit < OPEN_FILES_MIN) {
    throw new EtalonError('system/too-few-files', `this process may open ${limit} files; it needs ${OPEN_FILES_MIN}`)
  }
  const free = limit - RESERVED
  const ledger = Math.min(LEDGER_MAX, Math.max(LEDGER_MIN, Math.floor(free / 3)))
  return { ledger, api: Math.min(API_MAX, free - ledger) }
}

/** Returns the soft limit on open files. Node raises it to the hard limit at startup. */
function openFilesLimit(): number {
  const { userLimits } = process.report.getReport() as {
    readonly userLimits?: { readonly open_files?: { soft?: unknown } }
  }
  const limit = Number(userLimits?.open_files?.soft)
  return Number.isFinite(limit) ? limit : Number.MAX_SAFE_INTEGER
}
