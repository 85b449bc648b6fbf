import { join } from 'node:path'
import type { NodeConfigFile } from '../../../node/config/config.js'
import { refuseExisting, writeNewJson } from '../../../node/files/new-file.js'
import { generateReplicaKeys, writeReplicaKeys } from '../../../node/keys/keystore.js'
import { createPrivateFolder } from '../../../platform/private-files.js'
import { observerId } from '../../../protocol/types/observer.js'
import { publicPartOfReplica, type ReplicaPart } from './public-part.js'

type ObserverSettings = Required<Pick<NodeConfigFile, 'organization' | 'api' | 'observer'>>

/** Writes the keys, the config and the public part of an observer. Its consensus key stays unused until a promotion. */
export async function createObserver(folder: string, settings: ObserverSettings) {
  const files = {
    keys: join(folder, 'keys.json'),
    config: join(folder, 'config.json'),
    public: join(folder, 'public.json'),
  }
  refuseExisting(...Object.values(files))
  createPrivateFolder(folder)
  const keys = generateReplicaKeys()
  const { organization, api, observer } = settings
  const part: ReplicaPart = { organization, ...(await publicPartOfReplica(keys)) }
  const replica = observerId(part.peerId)
  const config: NodeConfigFile = {
    format: 'etalon-config-1',
    replica,
    organization,
    genesis: 'genesis.json',
    keys: 'keys.json',
    data: 'data',
    observer,
    listen: [],
    api,
  }
  writeReplicaKeys(files.keys, keys)
  writeNewJson(files.config, config)
  writeNewJson(files.public, part)
  return { organization, replica, peerId: part.peerId, ...files }
}
