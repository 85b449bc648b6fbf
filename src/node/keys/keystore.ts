import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import Type from 'typebox'
import { Compile } from 'typebox/compile'
import { fromHex, toHex } from '../../base/bytes.ts'
import { EtalonError } from '../../base/errors.ts'
import { newerFormat, newerText, refuseNewer } from '../../base/file-formats.ts'
import { parseFileJson } from '../../base/file-json.ts'
import { fileText } from '../../base/file-text.ts'
import { errorCode } from '../../base/thrown.ts'
import { readBounded, reasonOf, SETUP_FILE_BYTES_MAX } from '../../platform/bounded-file.ts'
import { createFile } from '../../platform/create-file.ts'
import { OWNER_ONLY, remedyIfShared } from '../../platform/private-files.ts'
import { replaceFile } from '../../platform/replace-file.ts'
import { decryptSecret, encryptSecret, isEncrypted } from './encrypted-secret.ts'
import { readPassphrase } from './passphrase.ts'

/** The secrets of a replica: the keys that sign its votes, and the key that identifies it to peers. */
export interface ReplicaKeys {
  /**
   * Ed25519 seeds, 32 bytes each, oldest first: for the current view, for scheduled views, and the next one to
   * announce.
   */
  readonly consensusSeeds: readonly Uint8Array[]
  /** Number of keys erased because their views had ended. */
  readonly erased: number
  /**
   * Public keys that were created for a recovery or an urgent rotation, and have not been used in any view that this
   * replica entered.
   */
  readonly unused?: readonly string[]
  /** Whether a replica has started with this file. Unlike the marker file next to it, this flag survives copying. */
  readonly started?: boolean
  /** Ed25519 seed of the libp2p key, 32 bytes. */
  readonly transportSeed: Uint8Array
}

/**
 * Maximum number of consensus keys in a key file, not counting the oldest one.
 * @limit keys. Beyond the limit: `keys/invalid`
 */
const CONSENSUS_KEYS_MAX = 64

const Hex32 = Type.String({ pattern: '^[0-9a-f]{64}$' })
const check = Compile(
  Type.Object(
    {
      format: Type.Literal('etalon-keys-1'),
      consensusSeed: Hex32,
      laterConsensusSeeds: Type.Optional(Type.Array(Hex32, { maxItems: CONSENSUS_KEYS_MAX })),
      transportSeed: Hex32,
      erased: Type.Optional(Type.Integer({ minimum: 0 })),
      unused: Type.Optional(Type.Array(Hex32, { maxItems: CONSENSUS_KEYS_MAX })),
      started: Type.Optional(Type.Boolean()),
    },
    { additionalProperties: false },
  ),
)

export function generateReplicaKeys(): ReplicaKeys {
  return { consensusSeeds: [randomBytes(32)], erased: 0, transportSeed: randomBytes(32) }
}

/** Writes a key file that only its owner can read. */
export function writeReplicaKeys(path: string, keys: ReplicaKeys): void {
  writeSecretFile(path, keyDocument(keys))
}

/** Replaces a key file durably. Keys that only the old file contained are gone. An encrypted file stays encrypted. */
export function replaceReplicaKeys(path: string, keys: ReplicaKeys): void {
  const before = existsSync(path) ? parseSecret(path) : undefined
  const document = keyDocument(keys)
  // Check that the passphrase still decrypts the file. If it was changed in the meantime, writing with the old one
  // would lock out whoever knows only the new one.
  if (isEncrypted(before)) decryptSecret(before, readPassphrase())
  const salt = isEncrypted(before) ? before.salt : undefined
  replaceSecretFile(
    path,
    salt === undefined ? document : encryptSecret(JSON.stringify(document), readPassphrase(), salt),
  )
}

/** Replaces a secret file atomically and durably. */
export function replaceSecretFile(path: string, document: unknown): void {
  replaceFile(path, `${JSON.stringify(document, undefined, 2)}\n`)
}

function keyDocument({ consensusSeeds, transportSeed, erased, unused = [], started = false }: ReplicaKeys) {
  const [first, ...later] = consensusSeeds.map(toHex)
  return {
    format: 'etalon-keys-1',
    consensusSeed: first,
    ...(later.length === 0 ? {} : { laterConsensusSeeds: later }),
    transportSeed: toHex(transportSeed),
    ...(erased === 0 ? {} : { erased }),
    ...(unused.length === 0 ? {} : { unused }),
    ...(started ? { started } : {}),
  }
}

/** Writes JSON that only its owner can read. Never overwrites a file. @throws EtalonError `keys/exists` */
export function writeSecretFile(path: string, document: unknown): void {
  writeSecretText(path, `${JSON.stringify(document, undefined, 2)}\n`)
}

/** Writes a text that only its owner can read. Never overwrites a file. @throws EtalonError `keys/exists` */
export function writeSecretText(path: string, text: string): void {
  try {
    createFile(path, text, OWNER_ONLY)
  } catch (error) {
    if (errorCode(error) !== 'EEXIST') throw error
    throw new EtalonError('keys/exists', `${path} already exists`, { cause: error })
  }
}

/**
 * Reads a key file.
 * @throws EtalonError `keys/unreadable`, `keys/invalid`, `keys/too-open` (other users can read it)
 */
export function readReplicaKeys(path: string): ReplicaKeys {
  const document = readSecretFile(path)
  if (!check.Check(document)) {
    throw new EtalonError('keys/invalid', `${path} is not a replica's key file`, {
      remedy: 'Create one with `etalon keys replica`.',
    })
  }
  return {
    consensusSeeds: [document.consensusSeed, ...(document.laterConsensusSeeds ?? [])].map(
      (seed) => fromHex(seed, 32) as Uint8Array,
    ),
    erased: document.erased ?? 0,
    unused: document.unused ?? [],
    started: document.started ?? false,
    transportSeed: fromHex(document.transportSeed, 32) as Uint8Array,
  }
}

/**
 * Reads JSON from a file that only its owner can read, and decrypts it if necessary.
 * @throws EtalonError as `readReplicaKeys`, `keys/no-passphrase`, `keys/wrong-passphrase`
 */
export function readSecretFile(path: string): unknown {
  const document = parseSecret(path)
  if (!isEncrypted(document)) return document
  const secret: unknown = JSON.parse(decryptSecret(document, readPassphrase()))
  refuseNewer(newerFormat(secret, path))
  return secret
}

/** Parses a secret file without decrypting it. @throws EtalonError `release/newer` */
export function parseSecret(path: string): unknown {
  const text = readSecretText(path)
  refuseNewer(newerText(text, path))
  try {
    return parseFileJson(text)
  } catch {
    throw new EtalonError('keys/invalid', `${path} is not JSON`, { remedy: 'Restore the key file from its backup.' })
  }
}

/** Reads a text file that other users cannot read. @throws EtalonError `keys/unreadable`, `keys/too-open` */
export function readSecretText(path: string): string {
  try {
    const remedy = remedyIfShared(path)
    if (remedy !== undefined) throw new EtalonError('keys/too-open', `${path} can be read by others`, { remedy })
    return fileText(readBounded(path, SETUP_FILE_BYTES_MAX))
  } catch (error) {
    if (error instanceof EtalonError) throw error
    throw new EtalonError('keys/unreadable', `cannot read ${path}: ${reasonOf(error)}`, { cause: error })
  }
}
