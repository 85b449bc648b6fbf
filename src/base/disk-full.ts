/** LevelDB's error messages for a full disk. It has no error code for this. */
const NO_ROOM = /No space left on device|Disk quota exceeded/
const NO_ROOM_CODES: readonly unknown[] = ['ENOSPC', 'EDQUOT']

/** Returns whether an error, or any error in its cause chain, indicates a full disk. */
export function isDiskFull(error: unknown): boolean {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if (NO_ROOM.test(cause.message) || ('code' in cause && NO_ROOM_CODES.includes(cause.code))) return true
  }
  return false
}
