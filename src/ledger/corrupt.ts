import { EtalonError } from '../base/errors.ts'

/** Returns the error for damaged data that was detected before it was used. */
export function corrupt(what: string, cause?: unknown): EtalonError {
  return new EtalonError('ledger/corrupt', `The ledger is damaged: ${what}`, { cause })
}

/** Matches I/O errors caused by resource limits or permissions, which do not indicate damaged data. */
const ENVIRONMENT = /too many open files|no file descriptors|denied|not permitted|memory|no space|quota|read-only/i

/**
 * Returns whether a LevelDB read error indicates damage. These errors have no code, so the message is parsed. For an
 * I/O error, only the last part is matched against `ENVIRONMENT`, because the file path before it could contain any
 * word.
 */
function isLevelDamage({ message }: Error): boolean {
  if (message.startsWith('Corruption: ')) return true
  return message.startsWith('IO error: ') && !ENVIRONMENT.test(message.slice(message.lastIndexOf(': ')))
}

/** Converts a LevelDB read error into `ledger/corrupt` if it shows damage. Returns other errors unchanged. */
export const asDamage = (error: unknown, what = 'its files'): unknown =>
  error instanceof Error && isLevelDamage(error)
    ? corrupt(`LevelDB cannot read ${what}: ${error.message}.`, error)
    : error

/** Returns whether LevelDB refuses all writes because a compaction met a damaged, truncated or missing table. */
export function isFailedCompaction(error: unknown): boolean {
  if (!(error instanceof Error)) return false
  return (
    /^Corruption: |^IO error: .*\.(ldb|sst): (No such file|Invalid argument)/.test(error.message) ||
    isFailedCompaction(error.cause)
  )
}
