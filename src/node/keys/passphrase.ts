import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../../base/errors.js'
import { readHiddenLine } from '../../platform/processes.js'
import { readBounded, SETUP_FILE_BYTES_MAX, TooLarge } from '../files/bounded-file.js'

/** By the value of ETALON_PASSPHRASE_FILE, which a program may change between two replicas. */
const known = new Map<string | undefined, string>()

/**
 * Returns the passphrase of encrypted key files: from the file that ETALON_PASSPHRASE_FILE names, from the systemd
 * credential `etalon-passphrase`, or typed at the terminal, once for each process.
 * @throws EtalonError `keys/no-passphrase`
 */
export function readPassphrase(): string {
  const source = process.env.ETALON_PASSPHRASE_FILE
  const passphrase = known.get(source) ?? fromFile() ?? fromTerminal()
  if (passphrase !== undefined) known.set(source, passphrase)
  if (passphrase !== undefined && passphrase !== '') return passphrase
  throw new EtalonError('keys/no-passphrase', 'a key file is encrypted, but no passphrase was given')
}

function fromFile(): string | undefined {
  const { ETALON_PASSPHRASE_FILE: named, CREDENTIALS_DIRECTORY: credentials } = process.env
  const path = named ?? (credentials === undefined ? undefined : join(credentials, 'etalon-passphrase'))
  if (path === undefined || (named === undefined && !existsSync(path))) return undefined
  try {
    return readBounded(path, SETUP_FILE_BYTES_MAX)
      .toString('utf8')
      .replace(/\r?\n$/, '')
  } catch (cause) {
    if (!(cause instanceof TooLarge)) throw cause
    throw new EtalonError('keys/unreadable', `cannot read ${path}: ${cause.message}`, { cause })
  }
}

function fromTerminal(): string | undefined {
  return process.stdin.isTTY ? readHiddenLine('Passphrase for the key file: ') : undefined
}
