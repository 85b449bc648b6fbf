import { dirname, join } from 'node:path'
import Type, { type Static, type TSchema } from 'typebox'
import { Value } from 'typebox/value'
import { EtalonError } from '../../base/errors.ts'
import { parseFileJson } from '../../base/file-json.ts'
import { fileText } from '../../base/file-text.ts'
import { readBounded, SETUP_FILE_BYTES_MAX } from '../../platform/bounded-file.ts'
import type { Logger } from '../../protocol/ports.ts'
import type { Genesis } from '../../protocol/types/index.ts'
import type { NodeConfig } from '../config/index.ts'
import type { Finding } from './finding.ts'

/**
 * Checks that the genesis lists the member keys that an organization actually created. Comparing network ids is not
 * enough: all founders could agree on a genesis that makes someone else the admin of one of them.
 */

export interface KeyComparison {
  readonly organization: string
  /** `doubtful`: the keys differ, but a rotation or an agreed change can explain it. */
  readonly verdict: 'same' | 'doubtful' | 'wrong'
  readonly text: string
}

/** An organization's own record of its keys. */
interface Founder {
  readonly organization: string
  /** The folder created by `etalon init organization`. Some files may be missing. */
  readonly folder: string
  /** The original admin key, from the config. Unlike the key file, it does not change when the key is rotated. */
  readonly foundingAdminKey?: string | undefined
  /** The verdict to use if the genesis differs from `public.json` and the config has no `foundingAdminKey`. */
  readonly otherwise: 'doubtful' | 'wrong'
}

const PublicFile = Type.Object({
  organization: Type.Object({ id: Type.String(), members: Type.Array(Type.Object({ publicKey: Type.String() })) }),
})
const AdminFile = Type.Object({ organization: Type.String(), publicKey: Type.String() })
const ConfigFile = Type.Object({
  replica: Type.Number(),
  foundingAdminKey: Type.Optional(Type.String()),
})

const DOUBT_REMEDY =
  'If your organization has rotated this key or agreed to it, nothing is wrong. Otherwise tell the other founders at once.'

/**
 * Compares a genesis with a folder created by `etalon init organization`. Returns `undefined` if the folder does not
 * belong to a founder.
 */
export function compareFolder(genesis: Genesis, folder: string): KeyComparison | undefined {
  const config = readIfValid(ConfigFile, join(folder, 'config.json'))
  if (config !== undefined) return compareReplica(genesis, config, folder)
  const organization =
    readIfValid(PublicFile, join(folder, 'public.json'))?.organization.id ??
    readIfValid(AdminFile, join(folder, 'admin.key.json'))?.organization
  return organization === undefined ? undefined : compare(genesis, { organization, folder, otherwise: 'wrong' })
}

/** Checks the founding keys at startup. @throws EtalonError `genesis/wrong-admin-key` */
export function checkFoundingKeys(config: NodeConfig, logger: Logger): void {
  const comparison = compareReplica(config.genesisDocument, config, dirname(config.keys))
  refuseWrongKeys(comparison)
  if (comparison?.verdict === 'doubtful') logger.warn({ remedy: DOUBT_REMEDY }, comparison.text)
}

/** Checks the founding keys for `etalon doctor`. Reports nothing if they match. */
export function foundingKeyFindings(config: NodeConfig): readonly Finding[] {
  const comparison = compareReplica(config.genesisDocument, config, dirname(config.keys))
  if (comparison === undefined || comparison.verdict === 'same') return []
  const what = 'genesis'
  if (comparison.verdict === 'doubtful') {
    return [{ what, isGood: true, isWarning: true, text: comparison.text, remedy: DOUBT_REMEDY }]
  }
  const { code, message, remedy } = wrongKeys(comparison)
  return [{ what, isGood: false, text: `${code}: ${message}`, remedy }]
}

/** @throws EtalonError `genesis/wrong-admin-key` */
export function refuseWrongKeys(comparison: KeyComparison | undefined): void {
  if (comparison?.verdict === 'wrong') throw wrongKeys(comparison)
}

const wrongKeys = ({ text }: KeyComparison): EtalonError => new EtalonError('genesis/wrong-admin-key', text)

/**
 * Compares the keys of a founding replica. Replicas that joined later are skipped, because their folder has a new admin
 * key even if their organization is a founder.
 */
function compareReplica(
  genesis: Genesis,
  { replica, foundingAdminKey }: Static<typeof ConfigFile>,
  folder: string,
): KeyComparison | undefined {
  const organization = genesis.replicas.find(({ id }) => id === replica)?.organization
  if (organization === undefined) return undefined
  return compare(genesis, { organization, folder, foundingAdminKey, otherwise: 'doubtful' })
}

function compare(genesis: Genesis, founder: Founder): KeyComparison | undefined {
  const { organization, folder, foundingAdminKey } = founder
  const members = genesis.organizations.find(({ id }) => id === organization)?.members
  if (members === undefined) return undefined
  const sent = readIfValid(PublicFile, join(folder, 'public.json'))?.organization
  const sentKeys = sent?.id === organization ? sent.members.map(({ publicKey }) => publicKey) : undefined
  const admins = members.filter(({ kind }) => kind === 'admin').map(({ publicKey }) => publicKey)
  const result = (verdict: KeyComparison['verdict'], text: string): KeyComparison => ({ organization, verdict, text })
  const lacks = (key: string, source: string): string =>
    `the genesis gives ${organization} the admin key ${admins.join(', ') || '(none)'}, but ${source} has ${key}`

  if (foundingAdminKey !== undefined && !admins.includes(foundingAdminKey)) {
    return result('wrong', lacks(foundingAdminKey, '`foundingAdminKey` in its config'))
  }
  const own = sentKeys ?? (foundingAdminKey === undefined ? undefined : [foundingAdminKey])
  const foreign = own && members.find(({ publicKey }) => !own.includes(publicKey))
  if (foreign !== undefined) {
    // Without public.json, an unknown key may be one that the founder added itself, so it is only doubtful.
    const verdict = sentKeys === undefined ? 'doubtful' : foundingAdminKey === undefined ? founder.otherwise : 'wrong'
    const { kind, name, publicKey } = foreign
    const source = sentKeys === undefined ? 'its config' : join(folder, 'public.json')
    return result(
      verdict,
      `the genesis gives ${organization} the ${kind} ${name} with key ${publicKey}, which ${source} lacks`,
    )
  }
  const path = join(folder, 'admin.key.json')
  const current = foundingAdminKey === undefined ? readIfValid(AdminFile, path) : undefined
  const isOwn = current?.organization === organization
  if (isOwn && !admins.includes(current.publicKey)) return result('doubtful', lacks(current.publicKey, path))
  if (own === undefined && !isOwn) return undefined
  return result('same', `the genesis holds the admin key that ${organization} created`)
}

/**
 * Reads a JSON file that matches a schema. Returns `undefined` if it is missing, unreadable, invalid or encrypted,
 * because a replica can run without these files.
 */
function readIfValid<T extends TSchema>(schema: T, path: string): Static<T> | undefined {
  try {
    const document = parseFileJson(fileText(readBounded(path, SETUP_FILE_BYTES_MAX)))
    return Value.Check(schema, document) ? document : undefined
  } catch {
    return undefined
  }
}
