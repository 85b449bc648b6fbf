import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { closestMatch } from 'leven'
import Type, { type TSchema } from 'typebox'
import { Compile } from 'typebox/compile'
import type { TLocalizedValidationError } from 'typebox/error'
import { Pointer } from 'typebox/value'
import { type ErrorOptions, EtalonError } from '../../base/errors.ts'
import { newerFormat, refuseNewer, unknownFieldOptions } from '../../base/file-formats.ts'
import { parseFileJson } from '../../base/file-json.ts'
import { fileText } from '../../base/file-text.ts'
import { errorMessage } from '../../base/thrown.ts'
import { parseTime } from '../../base/time-text.ts'
import { httpPathProblem, PEER_ADDRESS, parsePeerAddress, webSocketAddress } from '../../net/peer-address.ts'
import { readBounded, reasonOf, SETUP_FILE_BYTES_MAX } from '../../platform/bounded-file.ts'
import { isFormat2, refuseFormat2 } from '../../protocol/codec/format-2.ts'
import { parseGenesis } from '../../protocol/codec/genesis.ts'
import { type Genesis, REPLICA_CLIENT } from '../../protocol/types/index.ts'
import { Allow, limitsProblem } from './token-limits.ts'

const Closed = { additionalProperties: false } as const

const RequestsPerSecond = Type.Integer({ minimum: 1, maximum: 1_000_000 })

export const isPeerAddress = (value: unknown): value is string =>
  typeof value === 'string' && value.length <= 300 && parsePeerAddress(value) !== undefined
/**
 * Maximum number of voter addresses to which an observer forwards transactions.
 * @limit addresses. Beyond the limit: `config/invalid`
 */
export const FORWARD_URLS_MAX = 100
/** Pattern for the URL of a replica's API, which may include a path prefix. */
export const API_ADDRESS = '^https?://[^/\\s?#@]+(/[^\\s?#]*)?$'

/** The contents of a config file. Relative paths are resolved against the file's folder. */
export interface NodeConfigFile {
  readonly format: 'etalon-config-1'
  /** Id of this replica, as assigned by the genesis, by the proposal that added it, or by `etalon init observer`. */
  readonly replica: number
  /** The replica's organization, if it joined later and so is not in the genesis. */
  readonly organization?: string
  /** Path of the genesis document. */
  readonly genesis: string
  /**
   * The public admin key that the organization created for the genesis, in hexadecimal. A genesis without this key is
   * rejected.
   */
  readonly foundingAdminKey?: string
  /** Path of the key file. */
  readonly keys: string
  /**
   * Folder for the key file's mutable state: its next keys and its start count. Required if the key file is in a
   * read-only folder. Defaults to the key file's folder.
   */
  readonly stateDir?: string
  /**
   * Time (ISO 8601 with zone) after which the key is assumed to have voted already. A read-only key file cannot record
   * its first start, so this prevents double voting if `stateDir` is lost along with `data`.
   */
  readonly firstStartBefore?: string
  /** Path of the folder for the ledger and the write-ahead log. */
  readonly data: string
  /** Paths of JavaScript modules that export the network's custom contracts (trusted modules). None by default. */
  readonly contracts?: readonly string[]
  /**
   * Runs each call to a trusted module several times, and fails it if its outcome depends on a clock, random numbers or
   * state outside the ledger. Built-in and deployed contracts are not checked. For development only, and must be the
   * same on all replicas. Default: `false`.
   */
  readonly checkContracts?: boolean
  /** Observer options. A voter forwards no transactions, but still uses `forwardTo` to find the other voters. */
  readonly observer?: {
    /** API URLs of the voters to forward signed transactions to. Without any, the observer only serves reads. */
    readonly forwardTo?: readonly string[]
    /** Lets the observer skip blocks by adopting a snapshot instead of executing them. Default: `false`. */
    readonly allowSnapshots?: boolean
  }
  /** Multiaddrs on which to listen for peers. A replica that only dials out needs none. */
  readonly listen: readonly string[]
  /**
   * Peer addresses by replica id. They replace those in the view, and discovered addresses are the fallback. This
   * replica announces its own entry to the others.
   */
  readonly peers?: Readonly<Record<string, readonly string[]>>
  /** Encryption protocol for peer connections. Default: `both`. */
  readonly security?: 'tls' | 'noise' | 'both'
  /** Address on which to serve the API. Port 0 selects a free one. */
  readonly api: {
    readonly host: string
    readonly port: number
    /** Paths of the certificate chain and its private key (PEM). Without them the API is plain HTTP. */
    readonly tls?: { readonly certificate: string; readonly key: string }
    /** Origins allowed to call the API from a browser (CORS). None by default. */
    readonly origins?: readonly string[]
    /** Rate limit per address for requests without a token, and the default for each entry in `clients`. */
    readonly requestsPerSecond?: number
    /**
     * Addresses or ranges of reverse proxies whose `X-Forwarded-For` header is trusted to identify the client. None by
     * default.
     */
    readonly trustedProxies?: readonly string[]
    /** Path of a file that gets one JSON line per request. None by default. */
    readonly accessLog?: string
    /** Who may read receipts, state, blocks and events: only members and token holders (default), or everyone. */
    readonly reads?: 'open' | 'members'
    /** Lets anyone read the proofs of the instruments that their registrar marked public. Default: `false`. */
    readonly publicInstruments?: boolean
  }
  /** The organization's clients that this replica vouches for, with the SHA-256 hashes of their bearer tokens. */
  readonly clients?: readonly {
    readonly name: string
    readonly tokenHash: string
    readonly requestsPerSecond?: number
    /**
     * The calls that the token may make: jobs (`reader`, `gateway`, `inspector`), `CONTRACT.METHOD`, `CONTRACT.*` or
     * `*`. An empty list makes it read-only. By default, it may make every call.
     */
    readonly allow?: readonly string[]
  }[]
  /** Number of threads that verify client signatures and run contract tasks. With 0, both run on the event loop. */
  readonly verifyWorkers?: number
  /** The service that runs measuring programs in child processes, and signs their results. */
  readonly attestation?: {
    /** Whether the replica runs measuring programs. Default: `true`. */
    readonly enabled?: boolean
    /** Maximum number of programs running at once, each for a different organization. Default: 2. */
    readonly processes?: number
    /** Time limit for compiling and running one program, in ms. Default: 10 s. */
    readonly timeMsMax?: number
    /**
     * Resident memory limit per process, in bytes. Default: 512 MiB, or less (down to 128 MiB) if the processes
     * together would exceed half of the available memory.
     */
    readonly memoryBytesMax?: number
  }
  /** `false` disables durability, so a machine crash may lose final transactions. For benchmarks only. */
  readonly sync?: boolean
  /**
   * Number of recent blocks to keep. By default, all are kept. Blocks needed for exactly-once execution and for
   * snapshots are never pruned.
   */
  readonly retainBlocks?: number
  /** How long pruning keeps blocks that a replica without `retainBlocks` still lacks, in ms. 0 disables the wait. */
  readonly pruneWaitMs?: number
  /**
   * Snapshot interval in blocks. A snapshot is taken whenever the ledger reaches or passes a multiple of it, and only
   * recent ones are kept.
   */
  readonly snapshotEveryBlocks?: number
  /** Minimum free space on the data folder's disk, in bytes. Below it, new transactions are refused. */
  readonly diskFreeBytesMin?: number
  readonly logLevel?: 'debug' | 'info' | 'warn' | 'error' | 'silent'
  /** Writes OpenTelemetry spans for a fraction (0 to 1) of all transactions. Off by default. */
  readonly tracing?: { readonly share: number }
}

/**
 * The lowest memory limit for a measuring program's process. The process uses about half of this before it loads a
 * program.
 */
export const PROGRAM_MEMORY_BYTES_MIN = 128 * 1024 ** 2

const ConfigSchema = Type.Object(
  {
    format: Type.Literal('etalon-config-1'),
    replica: Type.Integer({ minimum: 0 }),
    organization: Type.Optional(Type.String({ pattern: '^[a-z0-9][a-z0-9._-]*$', maxLength: 64 })),
    genesis: Type.String({ minLength: 1 }),
    foundingAdminKey: Type.Optional(Type.String({ pattern: '^([0-9a-f]{2}){32,65}$' })),
    keys: Type.String({ minLength: 1 }),
    stateDir: Type.Optional(Type.String({ minLength: 1 })),
    firstStartBefore: Type.Optional(Type.String({ maxLength: 64 })),
    data: Type.String({ minLength: 1 }),
    contracts: Type.Optional(Type.Array(Type.String({ minLength: 1 }), { maxItems: 64 })),
    checkContracts: Type.Optional(Type.Boolean()),
    observer: Type.Optional(
      Type.Object(
        {
          forwardTo: Type.Optional(Type.Array(Type.String({ pattern: API_ADDRESS }), { maxItems: FORWARD_URLS_MAX })),
          allowSnapshots: Type.Optional(Type.Boolean()),
        },
        Closed,
      ),
    ),
    listen: Type.Array(Type.String({ minLength: 1 }), { maxItems: 8 }),
    peers: Type.Optional(
      Type.Record(
        Type.String({ pattern: '^[0-9]{1,9}$' }),
        Type.Array(Type.String({ pattern: PEER_ADDRESS }), { minItems: 1, maxItems: 8 }),
      ),
    ),
    security: Type.Optional(Type.Union([Type.Literal('tls'), Type.Literal('noise'), Type.Literal('both')])),
    api: Type.Object(
      {
        host: Type.String({ minLength: 1 }),
        port: Type.Integer({ minimum: 0, maximum: 65_535 }),
        tls: Type.Optional(
          Type.Object({ certificate: Type.String({ minLength: 1 }), key: Type.String({ minLength: 1 }) }, Closed),
        ),
        origins: Type.Optional(Type.Array(Type.String({ pattern: '^https?://[^/\\s]+$' }), { maxItems: 64 })),
        requestsPerSecond: Type.Optional(RequestsPerSecond),
        trustedProxies: Type.Optional(Type.Array(Type.String({ maxLength: 64 }), { maxItems: 64 })),
        accessLog: Type.Optional(Type.String({ minLength: 1 })),
        reads: Type.Optional(Type.Enum(['open', 'members'])),
        publicInstruments: Type.Optional(Type.Boolean()),
      },
      Closed,
    ),
    clients: Type.Optional(
      Type.Array(
        Type.Object(
          {
            name: Type.String({ pattern: '^[a-z0-9][a-z0-9._-]*$', maxLength: 64 }),
            tokenHash: Type.String({ pattern: '^[0-9a-f]{64}$' }),
            requestsPerSecond: Type.Optional(RequestsPerSecond),
            allow: Type.Optional(Allow),
          },
          Closed,
        ),
        { maxItems: 100_000 },
      ),
    ),
    verifyWorkers: Type.Optional(Type.Integer({ minimum: 0, maximum: 64 })),
    attestation: Type.Optional(
      Type.Object(
        {
          enabled: Type.Optional(Type.Boolean()),
          processes: Type.Optional(Type.Integer({ minimum: 1, maximum: 64 })),
          timeMsMax: Type.Optional(Type.Integer({ minimum: 100, maximum: 600_000 })),
          memoryBytesMax: Type.Optional(Type.Integer({ minimum: PROGRAM_MEMORY_BYTES_MIN, maximum: 8 * 1024 ** 3 })),
        },
        Closed,
      ),
    ),
    sync: Type.Optional(Type.Boolean()),
    retainBlocks: Type.Optional(Type.Integer({ minimum: 1, maximum: Number.MAX_SAFE_INTEGER })),
    pruneWaitMs: Type.Optional(Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER })),
    snapshotEveryBlocks: Type.Optional(Type.Integer({ minimum: 1, maximum: 1_000_000 })),
    diskFreeBytesMin: Type.Optional(Type.Integer({ minimum: 1024 * 1024, maximum: 1024 ** 5 })),
    logLevel: Type.Optional(
      Type.Union([
        Type.Literal('debug'),
        Type.Literal('info'),
        Type.Literal('warn'),
        Type.Literal('error'),
        Type.Literal('silent'),
      ]),
    ),
    tracing: Type.Optional(Type.Object({ share: Type.Number({ minimum: 0, maximum: 1 }) }, Closed)),
  } satisfies Record<keyof NodeConfigFile, TSchema>,
  Closed,
)

/**
 * The names of the top-level config fields. The schema itself is not exported, because every program that imports the
 * package would then have to compile its types. @internal
 */
export const CONFIG_FIELDS: readonly string[] = Object.keys(ConfigSchema.properties)

/** A loaded config, with absolute paths and its genesis document. */
export interface NodeConfig extends NodeConfigFile {
  readonly genesisDocument: Genesis
}

/** The maximum edit distance at which a correction is suggested for an unknown field. */
const MISSPELT_LETTERS = 3

const check = Compile(ConfigSchema)

function fail(path: string, detail: string, options?: ErrorOptions): EtalonError {
  return new EtalonError('config/invalid', `${path}: ${detail}`, options)
}

/**
 * Reads a config file and its genesis.
 * @throws EtalonError `config/unreadable`, `config/invalid`, `genesis/invalid`, `release/newer`, `release/old-protocol`
 * @example
 * const config = readConfig('/etc/etalon/config.json')
 */
export function readConfig(path: string): NodeConfig {
  const config = readStoredConfig(path)
  refuseFormat2(config.genesisDocument)
  return config
}

/** Like `readConfig`, but also reads the config of a network that can no longer run. */
export function readStoredConfig(path: string): NodeConfig {
  const document = withoutOldPeers(path, readJson(path))
  refuseNewer(newerFormat(document, path))
  if (!check.Check(document)) throw schemaError(path, check.Errors(document))
  if (document.clients?.some(({ name }) => name === REPLICA_CLIENT) === true) {
    throw fail(path, `the client name ${REPLICA_CLIENT} is reserved for the replica itself`)
  }
  const wrongLimits = limitsProblem(document.clients ?? [])
  if (wrongLimits !== undefined) throw fail(path, wrongLimits)
  if (document.listen.some((address) => webSocketAddress(address)?.scheme === 'wss')) {
    throw fail(path, 'invalid value at /listen: listen on a /ws address, and let a reverse proxy add TLS')
  }
  for (const [replica, addresses] of Object.entries(document.peers ?? {})) {
    const problem = addresses.map(httpPathProblem).find((it) => it !== undefined)
    if (problem !== undefined) throw fail(path, `invalid value at /peers/${replica}: ${problem}`)
  }
  if (document.firstStartBefore !== undefined && parseTime(document.firstStartBefore) === undefined) {
    throw fail(
      path,
      'invalid value at /firstStartBefore: must be a time with a time zone, such as 2026-07-01T12:00:00Z',
    )
  }
  const base = dirname(resolve(path))
  const genesisPath = resolve(base, document.genesis)
  const genesisDocument = parseGenesis(readText(genesisPath, existsSync(genesisPath) ? undefined : NO_GENESIS))
  const { tls: files, accessLog } = document.api
  const tls = files && { certificate: resolve(base, files.certificate), key: resolve(base, files.key) }
  return {
    ...document,
    genesis: genesisPath,
    keys: resolve(base, document.keys),
    ...(document.stateDir === undefined ? {} : { stateDir: resolve(base, document.stateDir) }),
    data: resolve(base, document.data),
    ...(document.contracts === undefined ? {} : { contracts: document.contracts.map((path) => resolve(base, path)) }),
    api: {
      ...document.api,
      ...(tls === undefined ? {} : { tls }),
      ...(accessLog === undefined ? {} : { accessLog: resolve(base, accessLog) }),
    },
    genesisDocument,
  }
}

/**
 * Drops `peers` from an invalid config whose genesis has format 2. Releases that used this format accepted any text as
 * a peer address, and the addresses are not needed because such a network can no longer start.
 */
function withoutOldPeers(path: string, document: unknown): unknown {
  if (check.Check(document)) return document
  try {
    const { peers: _, ...rest } = document as NodeConfigFile
    return isFormat2(readJson(resolve(dirname(path), rest.genesis))) ? rest : document
  } catch {
    // The caller reports what is wrong with the config.
    return document
  }
}

/**
 * Describes the most useful validation error. Unknown fields are reported first, because a missing field may just be
 * misspelt.
 */
function schemaError(path: string, errors: readonly TLocalizedValidationError[]): EtalonError {
  for (const { instancePath, keyword, params, schemaPath } of errors) {
    if (keyword !== 'additionalProperties') continue
    const [name = ''] = params.additionalProperties
    const schema = Pointer.Get(ConfigSchema, schemaPath.slice('#'.length)) as { readonly properties: object }
    const meant = closestMatch(name, Object.keys(schema.properties), { maxDistance: MISSPELT_LETTERS })
    const unknown = `unknown field ${instancePath.slice(1)}${instancePath === '' ? '' : '/'}${name}`
    const detail = meant === undefined ? unknown : `${unknown}; did you mean ${meant}?`
    return fail(path, detail, unknownFieldOptions('config/invalid'))
  }
  const [first] = errors
  return fail(path, `invalid value at ${first?.instancePath || '/'}: ${first?.message ?? 'unknown'}`)
}

const NO_GENESIS = "Copy the network's genesis file to that path. You can get it from any other organization."

function readText(path: string, remedy?: string): string {
  try {
    return fileText(readBounded(path, SETUP_FILE_BYTES_MAX))
  } catch (error) {
    const more = remedy === undefined ? {} : { remedy }
    throw new EtalonError('config/unreadable', `cannot read ${path}: ${reasonOf(error)}`, { cause: error, ...more })
  }
}

function readJson(path: string): unknown {
  // Users often pass the folder that `etalon init organization` created, instead of the config file in it.
  const inside = join(path, 'config.json')
  try {
    return parseFileJson(readText(path, existsSync(inside) ? `Use ${inside}.` : undefined))
  } catch (error) {
    if (error instanceof EtalonError) throw error
    throw fail(path, `not JSON: ${errorMessage(error)}`)
  }
}
