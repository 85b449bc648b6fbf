import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { parseJson } from '../base/file-json.ts'
import { hostAndPort } from '../net/host-and-port.ts'
import { readTextFile } from '../platform/whole-file.ts'
import type { Genesis } from '../protocol/types/index.ts'
import type { NetworkOptions } from './command.ts'
import { type Context, currentContext } from './connect/contexts.ts'
import { readGenesisFile } from './files/genesis-file.ts'
import { usage } from './output.ts'

export interface Endpoint {
  /** The base URL of the replica's API, over HTTP or HTTPS, without a trailing slash. */
  readonly url: string
  /** Known only if the address comes from an `etalon up` folder. */
  readonly organization?: string
}

/** Default folder of `etalon up` and `npm start`. */
export const UP_FOLDER = '.etalon/up'

/** A replica of an `etalon up` folder. */
interface FolderEndpoint extends Endpoint {
  readonly organization: string
  /** Hashes of the tokens that its config lists. */
  readonly tokenHashes: readonly unknown[]
}

/** Where the replica addresses come from. At most one field is set. */
interface Source {
  readonly urls?: readonly string[]
  readonly folder?: string
  readonly context?: Context
}

/**
 * Returns the first of these that is set: `--url`, the `--up` folder, ETALON_URL, the current context, or the default
 * folder.
 * @throws EtalonError `cli/unreadable`
 */
export function sourceOf({ url, up }: NetworkOptions): Source {
  if (url !== undefined && url.length > 0) return { urls: url }
  if (up !== undefined) return { folder: up }
  const { ETALON_URL } = process.env
  if (ETALON_URL) return { urls: [ETALON_URL] }
  const context = currentContext()
  if (context !== undefined) return { context }
  return existsSync(join(UP_FOLDER, 'genesis.json')) ? { folder: UP_FOLDER } : {}
}

/**
 * Returns the replica addresses of `sourceOf`, followed by any further ones in `--token-url`.
 * @throws EtalonError `cli/usage`, `cli/unreadable`
 */
export function endpointsOf(options: NetworkOptions): readonly Endpoint[] {
  const listed = endpointsIn(sourceOf(options))
  const named = [...new Set(options.tokenUrl?.flatMap(readUrls))]
  const further = named.filter((url) => !listed.some((endpoint) => endpoint.url === url))
  return [...listed, ...further.map((url) => ({ url }))]
}

function endpointsIn({ urls, folder, context }: Source): readonly Endpoint[] {
  if (folder !== undefined) return endpointsOfFolder(folder).map(({ url, organization }) => ({ url, organization }))
  const texts = urls ?? context?.url
  if (texts !== undefined) return texts.flatMap(readUrls).map((url) => ({ url }))
  throw usage('no replica given', 'Use --url http://HOST:PORT, set ETALON_URL, or start a network with `etalon up`.')
}

export const urlsOf = (options: NetworkOptions): readonly string[] => endpointsOf(options).map(({ url }) => url)

/**
 * Returns the genesis document from the first of these that is set: `--genesis`, the `--up` folder, ETALON_GENESIS, the
 * current context, or the default folder.
 * @throws EtalonError `cli/usage`, `cli/unreadable`, `genesis/invalid`
 */
export function genesisOf(options: NetworkOptions): Genesis {
  const path = genesisPathOf(options)
  if (path !== undefined) return readGenesisFile(path)
  throw usage('no genesis file given', HOW_TO_GIVE_GENESIS)
}

export const HOW_TO_GIVE_GENESIS =
  'Use --genesis FILE, set ETALON_GENESIS, or use --up with a folder created by `etalon up`.'

/**
 * Returns whether the user has given a genesis for the addresses. That of a demo in the default folder, or of the
 * current context, may belong to another network than `--url`.
 */
export function namesGenesis(options: NetworkOptions): boolean {
  const isGiven = (options.genesis ?? options.up) !== undefined || Boolean(process.env.ETALON_GENESIS)
  return isGiven || sourceOf(options).urls === undefined
}

/** Returns the file that `genesisOf` reads, or `undefined` if none is given. @throws EtalonError `cli/unreadable` */
function genesisPathOf({ genesis, up }: NetworkOptions): string | undefined {
  if (genesis !== undefined) return genesis
  if (up !== undefined) return join(up, 'genesis.json')
  const path = join(UP_FOLDER, 'genesis.json')
  return process.env.ETALON_GENESIS || (currentContext()?.genesis ?? (existsSync(path) ? path : undefined))
}

/**
 * Returns the config path of the first replica in the default folder, which is also the one that commands contact
 * first.
 * @throws EtalonError `cli/usage`, `genesis/invalid`
 */
export function defaultConfig(): string {
  const genesis = join(UP_FOLDER, 'genesis.json')
  const [first] = existsSync(genesis) ? readGenesisFile(genesis).replicas : []
  if (first !== undefined) return join(UP_FOLDER, first.organization, 'config.json')
  throw usage('no config given', 'Use --config FILE, for example --config network/nmi/config.json.')
}

/** Parses a list of URLs, separated by spaces or commas. @throws EtalonError `cli/usage` */
export function readUrls(text: string): readonly string[] {
  return text
    .split(/[\s,]+/)
    .filter((part) => part !== '')
    .map(readUrl)
}

function readUrl(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined
  if (url === undefined || !['http:', 'https:'].includes(url.protocol)) {
    throw usage(`${text} is not a replica URL`, 'Use a URL such as http://127.0.0.1:8001.')
  }
  return url.href.replace(/\/+$/, '')
}

/** @throws EtalonError `cli/usage`, `cli/unreadable`, `genesis/invalid` */
export function endpointsOfFolder(folder: string): readonly FolderEndpoint[] {
  const { replicas } = readGenesisFile(join(folder, 'genesis.json'))
  const endpoints = replicas.flatMap(({ organization }) => {
    const path = join(folder, organization, 'config.json')
    const config: LooseConfig = (existsSync(path) && parseJson(readTextFile(path))) || {}
    const url = apiUrlOf(config)
    const tokenHashes = Array.isArray(config.clients) ? config.clients.map((client) => client?.tokenHash) : []
    return url === undefined ? [] : [{ url, organization, tokenHashes }]
  })
  if (endpoints.length > 0) return endpoints
  throw usage(`${folder} contains no config with a replica address`, 'Use --url http://HOST:PORT.')
}

/** The parts of a replica's config that commands look at, without validating it. */
interface LooseConfig {
  readonly api?: { readonly host?: unknown; readonly port?: unknown; readonly tls?: unknown }
  readonly clients?: unknown
}

function apiUrlOf({ api }: LooseConfig): string | undefined {
  const { host, port, tls } = api ?? {}
  if (typeof host !== 'string' || typeof port !== 'number' || port <= 0) return undefined
  return `${tls === undefined ? 'http' : 'https'}://${hostAndPort(host, port)}`
}
