import { EtalonError } from './errors.ts'

/** Returns whether a read of the ledger failed because stored data is damaged. */
export const isDamage = (error: unknown): error is EtalonError =>
  error instanceof EtalonError && error.code === 'ledger/corrupt'

/** Runs a ledger read, and returns `undefined` if the data is damaged. The ledger starts the repair itself. */
export function unlessDamaged<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (isDamage(error)) return undefined
    throw error
  }
}

/**
 * Returns a damage error's message for a remote client. It strips the file paths in LevelDB's I/O errors, which belong
 * only in the log.
 */
export const damageText = ({ message }: EtalonError): string => message.replace(/IO error: .*: /s, '')
