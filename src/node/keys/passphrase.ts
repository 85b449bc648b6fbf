import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../../base/errors.ts'
import { readBounded, SETUP_FILE_BYTES_MAX, TooLarge } from '../../platform/bounded-file.ts'
import { readHiddenLine } from '../../platform/processes.ts'

/**
 * Minimum length of a new passphrase. A file that was encrypted with a shorter one still opens.
 * @limit characters. Beyond the limit: `keys/short-passphrase`
 */
const PASSPHRASE_LENGTH_MIN = 12

/**
 * Cached passphrases, keyed by the value of ETALON_PASSPHRASE_FILE, because a program may change it between starting
 * two replicas.
 */
const known = new Map<string | undefined, string>()

/**
 * Returns the passphrase for encrypted key files. It comes from the file in ETALON_PASSPHRASE_FILE, the systemd
 * credential `etalon-passphrase`, or a terminal prompt, and is cached for the life of the process.
 * @throws EtalonError `keys/no-passphrase`
 */
export function readPassphrase(): string {
  const source = process.env.ETALON_PASSPHRASE_FILE
  const passphrase = known.get(source) ?? fromFile(configuredFile()) ?? fromTerminal('Passphrase for the key file: ')
  if (passphrase !== undefined) known.set(source, passphrase)
  if (passphrase !== undefined && passphrase !== '') return passphrase
  throw new EtalonError('keys/no-passphrase', 'a key file is encrypted, but no passphrase was given')
}

/** Returns whether passphrases are typed at the terminal. */
export const asksForPassphrase = (): boolean => process.stdin.isTTY && configuredFile() === undefined

/**
 * Returns a passphrase to encrypt with. At a terminal it must be typed twice, because a typo would make the key
 * unrecoverable.
 * @throws EtalonError `keys/no-passphrase`, `keys/short-passphrase`, `keys/wrong-passphrase`
 */
export function readNewPassphrase(file = configuredFile()): string {
  const passphrase = fromFile(file) ?? fromTerminal('New passphrase: ') ?? ''
  if (passphrase === '')
    throw new EtalonError('keys/no-passphrase', 'no passphrase was given, so the file is unchanged')
  // Count what the key is derived from, so that an accent or an emoji is not two characters.
  if ([...passphrase.normalize('NFC')].length < PASSPHRASE_LENGTH_MIN) {
    const message = `a new passphrase needs at least ${PASSPHRASE_LENGTH_MIN} characters, so the file is unchanged`
    throw new EtalonError('keys/short-passphrase', message)
  }
  if (file !== undefined || fromTerminal('Repeat the passphrase: ') === passphrase) return passphrase
  throw new EtalonError('keys/wrong-passphrase', 'the two passphrases differ, so the file is unchanged', {
    remedy: 'Run the command again.',
  })
}

function configuredFile(): string | undefined {
  const { ETALON_PASSPHRASE_FILE: named, CREDENTIALS_DIRECTORY: credentials } = process.env
  const credential = credentials === undefined ? undefined : join(credentials, 'etalon-passphrase')
  return named ?? (credential !== undefined && existsSync(credential) ? credential : undefined)
}

function fromFile(path: string | undefined): string | undefined {
  if (path === undefined) return undefined
  try {
    return readBounded(path, SETUP_FILE_BYTES_MAX)
      .toString('utf8')
      .replace(/\r?\n$/, '')
  } catch (cause) {
    if (!(cause instanceof TooLarge)) throw cause
    throw new EtalonError('keys/unreadable', `cannot read ${path}: ${cause.message}`, { cause })
  }
}

function fromTerminal(prompt: string): string | undefined {
  return process.stdin.isTTY ? readHiddenLine(prompt) : undefined
}
