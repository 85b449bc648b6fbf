import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { toHex } from '../../base/bytes.js'
import { EtalonError } from '../../base/errors.js'
import { networkIdOf } from '../../codec/genesis.js'
import { nativeSuite } from '../../crypto/native.js'
import { type NodeConfig, readConfig } from '../../node/config.js'
import { configuredRuntime } from '../../node/configured-ledger.js'
import { backUpLedger } from '../../node/ledger-backup.js'
import { addedVersions } from '../../node/missing-contracts.js'
import { markerOf } from '../../node/starts.js'
import { keyFileOf } from '../../node/writable-keys.js'
import type { SealedHeader } from '../../types/index.js'
import { BACKUP, copySecret, describeFiles, type Manifest, requireLedger } from '../backup-files.js'
import { command } from '../command.js'
import { refuseExisting } from '../files.js'
import { printResult, say } from '../output.js'
import { card } from '../table.js'

/** Copies what is safe to restore: key file, its marker and the ledger, never the write-ahead log. */
export const backup = command('backup')
  .requiredOption('--config <file>', 'config file of the replica')
  .requiredOption('--out <folder>', 'folder to create')
  .addHelpText(
    'after',
    `
The folder contains the key file, its marker \`.used\`, the ledger, and a manifest with sizes and SHA-256 hashes. It
contains secrets. The write-ahead log is left out, because a replica must never vote with an old one.
The replica may run meanwhile. The command only reads its files.`,
  )
  .action(async (options) => {
    refuseExisting(options.out)
    const config = readConfig(options.config)
    requireLedger(config)
    mkdirSync(options.out, { recursive: true, mode: 0o700 })
    const { header, hash } = await copyReplica(config, options.out).catch((error: unknown) => {
      rmSync(options.out, { recursive: true, force: true })
      throw error
    })
    const manifest: Manifest = {
      format: 'etalon-backup-1',
      network: toHex(networkIdOf(nativeSuite.sha256, config.genesisDocument)),
      replica: config.replica,
      height: header.height,
      hash,
      time: new Date().toISOString(),
      contracts: addedVersions(await configuredRuntime(config)),
      files: describeFiles(options.out),
    }
    // Written last: a folder without a manifest is not a backup.
    const text = `${JSON.stringify(manifest, undefined, 2)}\n`
    writeFileSync(join(options.out, BACKUP.manifest), text, { mode: 0o600, flush: true })
    const { files, ...summary } = manifest
    const bytes = files.reduce((sum, file) => sum + file.bytes, 0)
    const rows = [
      ['newest block', `${header.height}, header ${hash}`],
      ['files', `${files.length}, ${bytes} bytes`],
    ] as const
    const result = { ...summary, folder: options.out, files: files.length, bytes }
    printResult(options.json, result, card(`backup of replica ${config.replica} in ${options.out}`, rows))
    say('the backup contains the secret keys of the replica: keep it as safe as the key file')
  })

/** Returns the newest block of the copy. @throws EtalonError `keys/unreadable`, and as `backUpLedger` */
async function copyReplica(config: NodeConfig, out: string): Promise<SealedHeader> {
  const keys = keyFileOf(config)
  const marker = markerOf({ keys })
  if (!existsSync(marker)) {
    throw new EtalonError('keys/unreadable', `${marker} is missing, so a restored replica would not abstain`, {
      remedy: 'Start the replica once, which creates the file, then repeat the backup.',
    })
  }
  const tip = await backUpLedger(config, join(out, BACKUP.ledger))
  // After the ledger, so that the file has the key of every view that the copy has reached.
  copySecret(keys, join(out, BACKUP.keys))
  copySecret(marker, join(out, BACKUP.marker))
  return tip
}
