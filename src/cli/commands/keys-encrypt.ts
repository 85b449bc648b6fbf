import { realpathSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../../base/errors.ts'
import { isLedgerOpen } from '../../ledger/index.ts'
import { lastDataFolder } from '../../node/identity/index.ts'
import {
  asksForPassphrase,
  encryptSecret,
  isEncrypted,
  parseSecret,
  readNewPassphrase,
  readSecretFile,
  replaceSecretFile,
} from '../../node/keys/index.ts'
import { command } from '../command.ts'
import { printResult, say } from '../output.ts'

export const encrypt = command('encrypt')
  .description('encrypt a key file with a passphrase (scrypt, AES-256-GCM), or change its passphrase')
  .argument('<file>', 'key file of a member, or of a stopped replica')
  .option('--new-passphrase-file <file>', 'read the new passphrase from a file, instead of asking twice')
  .action(async (path, { json, newPassphraseFile }) => {
    const stored = parseSecret(path)
    const isChange = isEncrypted(stored)
    if (isChange && newPassphraseFile === undefined && !asksForPassphrase())
      throw new EtalonError('keys/encrypted', `${path} is already encrypted`)
    refuseRunning(path)
    if (isChange) say(`${path} is encrypted; changing its passphrase`)
    const encrypted = encryptSecret(JSON.stringify(readSecretFile(path)), readNewPassphrase(newPassphraseFile))
    // Check again, because the passphrase prompts may have been open for a long time.
    refuseRunning(path)
    if (JSON.stringify(parseSecret(path)) !== JSON.stringify(stored))
      throw new EtalonError('keys/invalid', `${path} was changed in the meantime`, { remedy: 'Run the command again.' })
    // Resolve the path first, because replacing a symbolic link itself would leave its target unencrypted.
    replaceSecretFile(realpathSync(path), encrypted)
    printResult(json, { file: path }, `${path} is encrypted`)
    say('store the passphrase separately from the file; without it, the keys are lost')
    if (isChange) say('earlier copies and backups still need the old passphrase')
  })

/**
 * Refuses to continue if the replica is running, because the replica does not know the new passphrase, and so could no
 * longer rewrite its key file.
 */
function refuseRunning(path: string): void {
  const data = lastDataFolder(path)
  if (data === undefined || !isLedgerOpen(join(data, 'ledger'))) return
  throw new EtalonError('ledger/locked', `the replica that uses ${path} is running`, {
    remedy: 'Stop the replica, run this command again, and start it with the new passphrase.',
  })
}
