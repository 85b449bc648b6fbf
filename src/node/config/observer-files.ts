import { join } from 'node:path'
import { refuseExisting, writeNewJson } from '../../platform/new-file.ts'
import { createPrivateFolder } from '../../platform/private-files.ts'
import { observerId } from '../../protocol/types/observer.ts'
import { generateReplicaKeys, publicPartOfReplica, writeReplicaKeys } from '../keys/index.ts'
import type { NodeConfigFile } from './config.ts'

type ObserverSettings = Required<Pick<NodeConfigFile, 'organization' | 'api' | 'observer'>> &
  Partial<Pick<NodeConfigFile, 'genesis' | 'clients'>>

/**
 * Writes an observer's keys, config and public details. Its consensus key stays unused unless it is promoted to voter.
 */
export async function createObserver(folder: string, settings: ObserverSettings) {
  const files = {
    keys: join(folder, 'keys.json'),
    config: join(folder, 'config.json'),
    public: join(folder, 'public.json'),
  }
  refuseExisting(...Object.values(files))
  createPrivateFolder(folder)
  const keys = generateReplicaKeys()
  const { organization, ...rest } = settings
  const part = { organization, ...(await publicPartOfReplica(keys)) }
  const replica = observerId(part.peerId)
  const config: NodeConfigFile = {
    format: 'etalon-config-1',
    replica,
    organization,
    genesis: 'genesis.json',
    keys: 'keys.json',
    data: 'data',
    listen: [],
    ...rest,
  }
  writeReplicaKeys(files.keys, keys)
  writeNewJson(files.config, config)
  writeNewJson(files.public, part)
  return { organization, replica, peerId: part.peerId, ...files }
}
