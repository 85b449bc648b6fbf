import { createHash, randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { toHex } from '../../base/bytes.ts'
import { ed25519PublicKey } from '../../base/crypto/native-keys.ts'
import { EtalonError } from '../../base/errors.ts'
import { type Contract, foundingVersions } from '../../contracts/index.ts'
import { DEVELOPMENT_ORGANIZATIONS } from '../../metrology/rules/development-organizations.ts'
import { decodeTransportKey, peerIdOf } from '../../p2p/keys.ts'
import { createPrivateFolder } from '../../platform/private-files.ts'
import { DEFAULT_PARAMETERS } from '../../protocol/codec/genesis.ts'
import type { Genesis, Member, NetworkParameters, ReplicaInfo, Role } from '../../protocol/types/index.ts'
import {
  generateReplicaKeys,
  type ReplicaKeys,
  writeReplicaKeys,
  writeSecretFile,
  writeSecretText,
} from '../keys/index.ts'
import type { NodeConfigFile } from './config.ts'

/** A member key that signs transactions, as stored in a file. */
export interface MemberKeyFile {
  readonly format: 'etalon-member-key-1'
  readonly organization: string
  readonly name: string
  readonly keyType: 'ed25519'
  /** The secret Ed25519 seed: 32 bytes in hexadecimal. */
  readonly seed: string
  readonly publicKey: string
}

export interface DevelopmentNetwork {
  readonly genesis: string
  readonly replicas: readonly DevelopmentReplica[]
}

export interface DevelopmentReplica {
  readonly organization: string
  readonly folder: string
  readonly config: string
  readonly adminKey: string
  readonly tokenFile: string
}

export interface DevelopmentOptions {
  readonly folder: string
  readonly replicas: number
  /**
   * Number of organizations. Defaults to the number of replicas. Extra ones get files for a replica that can join
   * later.
   */
  readonly organizations?: number
  /** Each replica's peer port and API port. With 0, a free port is chosen at startup. */
  readonly ports: readonly { readonly p2p: number; readonly api: number }[]
  readonly parameters?: Partial<NetworkParameters>
  /** Additional member keys to register in the genesis, by organization id. */
  readonly members?: Readonly<Record<string, readonly Member[]>>
  readonly createdMs: number
  /** The contracts whose newest versions the genesis lists. Defaults to the built-in ones. */
  readonly contracts?: readonly Contract[]
}

/** Returns the organization of the n-th replica in a development network. */
export function developmentOrganization(index: number) {
  const { length } = DEVELOPMENT_ORGANIZATIONS
  const template = DEVELOPMENT_ORGANIZATIONS[index % length] as (typeof DEVELOPMENT_ORGANIZATIONS)[number]
  if (index < length) return template
  const number = Math.floor(index / length) + 1
  return { id: `${template.id}-${number}`, name: `${template.name} ${number}`, roles: template.roles }
}

/**
 * Writes the files of a network whose keys are all created here, for trials, tests and benchmarks. In a real network
 * each organization creates its own keys with `etalon keys replica` and publishes only the public part.
 * @throws EtalonError `init/exists`, `config/contract-module`
 */
export async function createDevelopmentNetwork(options: DevelopmentOptions): Promise<DevelopmentNetwork> {
  const genesisPath = join(options.folder, 'genesis.json')
  if (existsSync(genesisPath)) {
    throw new EtalonError('init/exists', `${genesisPath} already exists`)
  }
  const contracts = foundingVersions(options.contracts)
  createPrivateFolder(options.folder)
  const made = []
  const organizations = Math.max(options.replicas, options.organizations ?? 0)
  for (let index = 0; index < organizations; index++) made.push(await makeReplica(options, index))
  const genesis: Genesis = {
    format: 'etalon-genesis-1',
    network: `dev-${toHex(randomBytes(4))}`,
    createdMs: options.createdMs,
    organizations: made.map(({ organization, admin }) => ({
      ...organization,
      members: [memberOf(admin), ...(options.members?.[organization.id] ?? [])],
    })),
    replicas: made.slice(0, options.replicas).map(({ info }) => info),
    parameters: { ...DEFAULT_PARAMETERS, ...options.parameters },
    contracts,
  }
  writeFileSync(genesisPath, `${JSON.stringify(genesis, undefined, 2)}\n`)
  return { genesis: genesisPath, replicas: made.map((replica) => writeReplica(options, replica)) }
}

interface MadeReplica {
  readonly index: number
  readonly organization: { readonly id: string; readonly name: string; readonly roles: readonly Role[] }
  readonly keys: ReplicaKeys
  readonly admin: MemberKeyFile
  readonly info: ReplicaInfo
}

async function makeReplica(options: DevelopmentOptions, index: number): Promise<MadeReplica> {
  const organization = developmentOrganization(index)
  const keys = generateReplicaKeys()
  const port = options.ports[index]?.p2p ?? 0
  const info: ReplicaInfo = {
    id: index,
    organization: organization.id,
    consensusKey: toHex(ed25519PublicKey(keys.consensusSeeds[0] as Uint8Array)),
    peerId: peerIdOf(await decodeTransportKey(keys.transportSeed)),
    addresses: [`/ip4/127.0.0.1/tcp/${port}`],
  }
  return { index, organization, keys, admin: generateMemberKey(organization.id, 'admin'), info }
}

export function generateMemberKey(organization: string, name: string): MemberKeyFile {
  const seed = randomBytes(32)
  return {
    format: 'etalon-member-key-1',
    organization,
    name,
    keyType: 'ed25519',
    seed: toHex(seed),
    publicKey: toHex(ed25519PublicKey(seed)),
  }
}

const memberOf = (key: MemberKeyFile): Member => ({
  name: key.name,
  keyType: key.keyType,
  publicKey: key.publicKey,
  kind: 'admin',
})

function writeReplica(options: DevelopmentOptions, replica: MadeReplica): DevelopmentReplica {
  const { organization, keys, admin, index } = replica
  const folder = join(options.folder, organization.id)
  mkdirSync(folder, { mode: 0o700 })
  writeReplicaKeys(join(folder, 'keys.json'), keys)
  const adminKey = join(folder, 'admin.key.json')
  writeSecretFile(adminKey, admin)
  const token = toHex(randomBytes(24))
  const tokenFile = join(folder, 'client.token')
  writeSecretText(tokenFile, `${token}\n`)
  const config: NodeConfigFile = {
    format: 'etalon-config-1',
    replica: index,
    ...(index < options.replicas ? {} : { organization: organization.id }),
    genesis: '../genesis.json',
    keys: 'keys.json',
    data: 'data',
    listen: [`/ip4/127.0.0.1/tcp/${options.ports[index]?.p2p ?? 0}`],
    api: { host: '127.0.0.1', port: options.ports[index]?.api ?? 0, reads: 'open' },
    clients: [{ name: 'client', tokenHash: tokenHash(token) }],
  }
  const path = join(folder, 'config.json')
  writeFileSync(path, `${JSON.stringify(config, undefined, 2)}\n`)
  return { organization: organization.id, folder, config: path, adminKey, tokenFile }
}

/** The hash of a client's bearer token that a config stores: SHA-256, hexadecimal. */
export function tokenHash(token: string): string {
  return createHash('sha256').update(token).digest('hex')
}
