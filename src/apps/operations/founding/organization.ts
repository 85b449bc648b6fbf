import { join } from 'node:path'
import { toHex, utf8 } from '../../../base/bytes.ts'
import { type MemberKey, readMemberKey } from '../../../client/keys.ts'
import type { NodeConfigFile } from '../../../node/config/index.ts'
import { generateMemberKey } from '../../../node/config/index.ts'
import {
  generateReplicaKeys,
  publicPartOfReplica,
  writeReplicaKeys,
  writeSecretFile,
} from '../../../node/keys/index.ts'
import { refuseExisting, writeNewJson } from '../../../platform/new-file.ts'
import { createPrivateFolder } from '../../../platform/private-files.ts'
import { admissionStatement } from '../../../protocol/codec/key-statement.ts'
import type { Member, Role } from '../../../protocol/types/index.ts'
import type { Founder } from './founder.ts'
import { listenAddresses } from './listen-addresses.ts'

interface Options extends Readonly<Record<'id' | 'name' | 'admin' | 'out', string>> {
  readonly address?: readonly string[]
  readonly listen?: readonly string[]
}

export type FounderFiles = Readonly<Record<'keys' | 'adminKey' | 'config' | 'public', string>>

export interface Settings {
  readonly id: number
  readonly api: NodeConfigFile['api']
}

/** Writes an organization's keys and files. @param settings its replica's settings, if it runs one */
export async function createOrganization(options: Options, roles: Role[], settings?: Settings): Promise<FounderFiles> {
  const at = (name: string) => join(options.out, name)
  const files = {
    keys: at('keys.json'),
    adminKey: at('admin.key.json'),
    config: at('config.json'),
    public: at('public.json'),
  }
  refuseExisting(...Object.values(files))
  createPrivateFolder(options.out)
  const admin = generateMemberKey(options.id, options.admin)
  writeSecretFile(files.adminKey, admin)
  const { name, keyType, publicKey } = admin
  const member: Member = { name, keyType, publicKey, kind: 'admin' }
  const replica = settings && (await makeReplica(options, { ...settings, foundingAdminKey: publicKey }, files))
  const { signer } = readMemberKey(JSON.stringify(admin)) as MemberKey
  const founder: Founder = {
    format: 'etalon-founder-1',
    organization: { id: options.id, name: options.name, roles, members: [member] },
    possession: toHex(await signer.sign(utf8(admissionStatement(options.id, publicKey)))),
    ...(replica === undefined ? {} : { replica }),
  }
  writeNewJson(files.public, founder)
  return files
}

async function makeReplica(
  options: Options,
  { id, api, foundingAdminKey }: Settings & { readonly foundingAdminKey: string },
  files: { readonly keys: string; readonly config: string },
): Promise<Founder['replica']> {
  const { address = [], listen = [] } = options
  const keys = generateReplicaKeys()
  writeReplicaKeys(files.keys, keys)
  const config: NodeConfigFile = {
    format: 'etalon-config-1',
    replica: id,
    organization: options.id,
    genesis: 'genesis.json',
    foundingAdminKey,
    keys: 'keys.json',
    data: 'data',
    listen: listen.length > 0 ? [...listen] : listenAddresses(address),
    api,
    clients: [],
  }
  writeNewJson(files.config, config)
  return { id, ...(await publicPartOfReplica(keys)), addresses: [...address] }
}
