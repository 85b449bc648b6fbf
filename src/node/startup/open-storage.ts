import { chmodSync, statSync } from 'node:fs'
import { join } from 'node:path'
import {
  type LogFile,
  type LogFileSystem,
  nodeLogFileSystem,
  openWriteAheadLog,
  type StoreLock,
} from '../../ledger/index.ts'
import { createPrivateFolder } from '../../platform/private-files.ts'
import type { Ledger, WriteAheadLog } from '../../protocol/ports.ts'
import { areVotesLost, knowsOfOthers } from '../identity/index.ts'
import type { Run } from '../storage/index.ts'
import { addedVersions, noteContracts, openConfiguredLedger, reserveBytesOf } from '../storage/index.ts'
import type { Closable, Setup } from './setup.ts'

const VOTES_LOST =
  "the data folder lacks this key's latest votes: it is new, or a copy. The replica abstains until they no longer matter"

/** The open data folder. */
export interface Storage {
  readonly ledger: Ledger
  readonly wal: WriteAheadLog
  /** Whether the folder lacks the latest votes of the replica's key. */
  readonly votesLost: boolean
}

/** Opens the ledger and the write-ahead log, and adds each to `opened`. */
export async function openStorage(setup: Setup, lock: StoreLock, run: Run, opened: Closable[]): Promise<Storage> {
  const { config, keyFile, openFiles, runtime } = setup
  const { logger } = setup.options
  const votesLost = areVotesLost(config, keyFile)
  if (votesLost && config.observer === undefined) logger.warn({ data: config.data }, VOTES_LOST)
  const options = { runtime, logger, lock, openFilesMax: openFiles.ledger, canRefetch: knowsOfOthers(config) }
  const ledger = await openConfiguredLedger(config, options)
  opened.push(ledger)
  if (run.followsCrash) logger.warn({}, 'this replica was not shut down cleanly')
  noteContracts(config.data, addedVersions(runtime))
  const fileSystem = config.sync === false ? unsynced(nodeLogFileSystem) : nodeLogFileSystem
  const wal = await openWriteAheadLog({
    path: join(config.data, 'wal'),
    fileSystem,
    logger,
    reserveBytes: reserveBytesOf(config.genesisDocument),
  })
  opened.push(wal)
  return { ledger, wal, votesLost }
}

/**
 * Creates the data folder, or restricts an existing one, so that only its owner has access. The modes of the files in
 * it are not enough, because they depend on the umask, which an embedding application controls.
 */
export function createDataFolder(path: string): void {
  createPrivateFolder(path)
  try {
    if ((statSync(path).mode & 0o077) !== 0) chmodSync(path, 0o700)
  } catch {
    // Ignore the failure. A mounted folder may belong to another user, and only its owner can change its mode.
  }
}

/** Wraps a file system to skip `datasync`. For benchmarks only: a machine crash loses data. */
function unsynced(fileSystem: LogFileSystem): LogFileSystem {
  const withoutSync = async (file: Promise<LogFile>): Promise<LogFile> => ({
    ...(await file),
    datasync: async () => undefined,
  })
  return {
    ...fileSystem,
    open: (path) => withoutSync(fileSystem.open(path)),
    create: (path) => withoutSync(fileSystem.create(path)),
  }
}
