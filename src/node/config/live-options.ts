import { isDeepStrictEqual } from 'node:util'
import { EtalonError } from '../../base/errors.ts'
import type { LogFields, Logger } from '../../protocol/ports.ts'
import { TlsCertificate, type TlsFiles } from '../api/index.ts'
import type { AdjustableLogger } from '../monitoring/index.ts'
import { type NodeConfig, readConfig } from './config.ts'
import { withDefaults } from './config-defaults.ts'
import { tokenHash } from './network-files.ts'

/** Options that can change without a restart. So can `observer.forwardTo`, which `optionsOf` handles separately. */
const LIVE = ['clients', 'logLevel', 'peers', 'api.requestsPerSecond', 'api.tls.certificate', 'api.tls.key']

/** The options that a running replica looks up whenever it needs them, so that a reload can replace them. */
export class LiveOptions {
  readonly #started: NodeConfig
  readonly #tls: TlsFiles | undefined
  readonly #listeners: (() => void)[] = []
  #latest: NodeConfig
  #names = new Map<string, string>()
  #quotas = new Map<string, number | undefined>()
  #requestsPerSecond = 0

  constructor(config: NodeConfig) {
    this.#started = config
    this.#latest = config
    this.#tls = config.api.tls && { ...config.api.tls }
    this.#useClients(config)
  }

  /** Paths of the certificate files. A reload updates this object in place. */
  get tls(): TlsFiles | undefined {
    return this.#tls
  }

  get peers(): NodeConfig['peers'] {
    return this.#latest.peers
  }

  get forwardTo(): readonly string[] {
    return this.#latest.observer?.forwardTo ?? []
  }

  /** Returns the name of the client that a bearer token belongs to. */
  authenticate(token: string): string | undefined {
    return this.#names.get(tokenHash(token))
  }

  /** Returns a client's rate limit, in requests per second. Unknown clients get the default limit. */
  quotaOf(client: string): number {
    return this.#quotas.get(client) ?? this.#requestsPerSecond
  }

  /** Calls a listener after each successful reload. */
  onReload(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** Reloads the config file, and logs the result. If the new values are invalid, the old ones stay in effect. */
  reload(path: string, logger: AdjustableLogger): void {
    let config: NodeConfig
    try {
      config = readConfig(path)
    } catch (error) {
      logger.error(problemFields(error), 'cannot reload the config; the old options stay in force')
      return
    }
    this.#latest = config
    logger.level = withDefaults(config).logLevel
    this.#useClients(config)
    this.#useCertificate(config.api.tls, logger)
    for (const listener of this.#listeners) listener()
    logger.info({ clients: this.#names.size, logLevel: logger.level }, 'reloaded the config')
    const options = needingRestart(this.#started, config).join(', ')
    if (options !== '') logger.warn({ options }, 'these changed options need a restart')
  }

  #useClients(config: NodeConfig): void {
    const { clients = [] } = config
    this.#names = new Map(clients.map(({ name, tokenHash }) => [tokenHash, name]))
    this.#quotas = new Map(clients.map(({ name, requestsPerSecond }) => [name, requestsPerSecond]))
    this.#requestsPerSecond = withDefaults(config).api.requestsPerSecond
  }

  /**
   * Switches to a new certificate. If it is invalid, the error is logged and the rest of the reload still takes effect,
   * because it may be revoking a token.
   */
  #useCertificate(files: TlsFiles | undefined, logger: Logger): void {
    if (files === undefined || this.#tls === undefined) return
    try {
      new TlsCertificate(files, () => undefined)
      Object.assign(this.#tls, files)
    } catch (error) {
      logger.error(problemFields(error), 'cannot reload the certificate; the old one stays in use')
    }
  }
}

const problemFields = (error: unknown): LogFields =>
  error instanceof EtalonError ? { code: error.code, problem: error.message } : { problem: String(error) }

/**
 * Returns the names of changed options that need a restart. Options are compared with their defaults filled in, so
 * spelling out a default is not a change.
 */
function needingRestart(started: NodeConfig, next: NodeConfig): readonly string[] {
  const [before, after] = [optionsOf(started), optionsOf(next)]
  return Object.keys({ ...before, ...after }).filter(
    (name) => !LIVE.includes(name) && !isDeepStrictEqual(before[name], after[name]),
  )
}

function optionsOf(config: NodeConfig): Readonly<Record<string, unknown>> {
  const { api, ...rest } = withDefaults(config)
  const ofApi = Object.entries({ ...api, tls: api.tls !== null }).map(([name, value]) => [`api.${name}`, value])
  // Compare only `allowSnapshots`, because `observer.forwardTo` can change without a restart.
  const observer = config.observer?.allowSnapshots === true
  return { ...rest, ...Object.fromEntries(ofApi), observer, genesis: config.genesisDocument }
}
