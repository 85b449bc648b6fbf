import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { parseJson } from '../metrology/formats/containers/json-span.js'
import { hostAndPort } from '../net/host-and-port.js'
import { readGenesisFile, readTextFile } from '../node/files/whole-file.js'
import type { Genesis } from '../protocol/types/index.js'
import type { NetworkOptions } from './command.js'
import { currentContext } from './connect/contexts.js'
import { usage } from './output.js'

export interface Endpoint {
  /** The base URL of the replica's API, over HTTP or HTTPS, without a trailing slash. */
  readonly url: string
  /** Known only if the address comes from an `etalon up` folder. */
  readonly organization?: string
}

/** Default folder of `etalon up` and `npm start`. */
export const UP_FOLDER = '.etalon/up'

/**
 * Returns the replica addresses from the first of these that is set: `--url`, the `--up` folder, ETALON_URL, the
 * current context, or the default folder.
 * @throws EtalonError `cli/usage`, `cli/unreadable`
 */
export function endpointsOf({ url, up }: NetworkOptions): readonly Endpoint[] {
  if (url !== undefined && url.length > 0) return url.flatMap(readUrls)
  if (up !== undefined) return endpointsOfFolder(up)
  const { ETALON_URL } = process.env
  if (ETALON_URL) return readUrls(ETALON_URL)
  const context = currentContext()
  if (context !== undefined) return context.url.flatMap(readUrls)
  if (existsSync(join(UP_FOLDER, 'genesis.json'))) return endpointsOfFolder(UP_FOLDER)
  throw usage('no replica given', 'Use --url http://HOST:PORT, set ETALON_URL, or start a network with `etalon up`.')
}

export const urlsOf = (options: NetworkOptions): readonly string[] => endpointsOf(options).map(({ url }) => url)

/**
 * Returns the genesis document from the first of these that is set: `--genesis`, the `--up` folder, ETALON_GENESIS, the
 * current context, or the default folder.
 * @throws EtalonError `cli/usage`, `cli/unreadable`, `genesis/invalid`
 */
export function genesisOf({ genesis, up }: NetworkOptions): Genesis {
  if (genesis !== undefined) return readGenesisFile(genesis)
  if (up !== undefined) return readGenesisFile(join(up, 'genesis.json'))
  const { ETALON_GENESIS } = process.env
  if (ETALON_GENESIS) return readGenesisFile(ETALON_GENESIS)
  const context = currentContext()
  if (context !== undefined) return readGenesisFile(context.genesis)
  const path = join(UP_FOLDER, 'genesis.json')
  if (existsSync(path)) return readGenesisFile(path)
  throw usage(
    'no genesis file given',
    'Use --genesis FILE, set ETALON_GENESIS, or use --up with a folder created by `etalon up`.',
  )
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

function readUrls(text: string): readonly Endpoint[] {
  return text
    .split(/[\s,]+/)
    .filter((part) => part !== '')
    .map((part) => ({ url: readUrl(part) }))
}

function readUrl(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined
  if (url === undefined || !['http:', 'https:'].includes(url.protocol)) {
    throw usage(`${text} is not a replica URL`, 'Use a URL such as http://127.0.0.1:8001.')
  }
  return url.href.replace(/\/+$/, '')
}

function endpointsOfFolder(folder: string): readonly Endpoint[] {
  const { replicas } = readGenesisFile(join(folder, 'genesis.json'))
  const endpoints = replicas.flatMap(({ organization }) => {
    const path = join(folder, organization, 'config.json')
    const api = existsSync(path) ? apiOf(readTextFile(path)) : undefined
    return api === undefined ? [] : [{ url: `${api.scheme}://${hostAndPort(api.host, api.port)}`, organization }]
  })
  if (endpoints.length > 0) return endpoints
  throw usage(`${folder} contains no config with a replica address`, 'Use --url http://HOST:PORT.')
}

function apiOf(text: string): { readonly scheme: string; readonly host: string; readonly port: number } | undefined {
  const { api } = (parseJson(text) ?? {}) as { api?: { host?: unknown; port?: unknown; tls?: unknown } }
  const { host, port, tls } = api ?? {}
  return typeof host === 'string' && typeof port === 'number' && port > 0
    ? { scheme: tls === undefined ? 'http' : 'https', host, port }
    : undefined
}
