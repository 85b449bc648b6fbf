import { decodeTransportKey, peerIdOf, type TransportKey } from '../../p2p/keys.ts'
import { checkIdentity, countStart, isFirstStart, loadViews } from '../identity/index.ts'
import type { Storage } from './open-storage.ts'
import { refuseSecondProcess } from './second-process.ts'
import type { Setup } from './setup.ts'

/** This process's right to act as the replica. */
export interface Claim {
  readonly privateKey: TransportKey
  readonly firstStart: boolean
  /** The number of this start. */
  readonly start: number
}

/** Checks that the keys belong to this replica and that no other process is using them, and then counts the start. */
export async function claimIdentity(
  { config, context, keyFile, options }: Setup,
  { ledger, votesLost }: Storage,
): Promise<Claim> {
  const privateKey = await decodeTransportKey(keyFile.transportSeed)
  loadViews(context.views, ledger)
  checkIdentity(config, context.views, peerIdOf(privateKey))
  await refuseSecondProcess(config, context, { logger: options.logger, privateKey })
  const firstStart = isFirstStart(config, keyFile)
  const start = countStart(config, keyFile, votesLost)
  return { privateKey, firstStart, start }
}
