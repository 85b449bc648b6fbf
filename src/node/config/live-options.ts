import { isDeepStrictEqual } from 'node:util'
import { EtalonError } from '../../base/errors.ts'
import { callsOf } from '../../contracts/identity/model.ts'
import type { LogFields, Logger } from '../../protocol/ports.ts'
import { type Readers, TlsCertificate, type TlsFiles, type TokenHolder } from '../api/index.ts'
import type { AdjustableLogger } from '../monitoring/index.ts'
import { type NodeConfig, readConfig } from './config.ts'
import { withDefaults } from './config-defaults.ts'
import { configText, hashesIn } from './invalid-config.ts'
import { tokenHash } from './network-files.ts'

/** Options that can change without a restart. So can `observer.forwardTo`, which `optionsOf` handles separately. */
const LIVE = [
  'clients',
  'logLevel',
  'peers',
  'api.reads',
  'api.requestsPerSecond',
  'api.tls.certificate',
  'api.tls.key',
]

/** Time between two reads of an invalid config, in ms. If they differ, the file was still being written. */
const REREAD_MS = 1_000
/**
 * Maximum number of times that one reload reads an invalid config that keeps changing.
 * @limit reads. Beyond the limit: All tokens stay valid until the next reload.
 */
const RELOAD_READS_MAX = 30

/** The options that a running replica looks up whenever it needs them, so that a reload can replace them. */
export class LiveOptions {
  readonly #started: NodeConfig
  readonly #tls: TlsFiles | undefined
  readonly #listeners = new Set<() => void>()
  #latest: NodeConfig
  /** The clients, by the hashes of their tokens. */
  #holders = new Map<string, TokenHolder>()
  #quotas = new Map<string, number | undefined>()
  #requestsPerSecond = 0
  /** Why the last reload failed. */
  #failure: string | undefined
  /** Number of tokens that invalid configs have revoked since the last valid one. */
  #revoked = 0
  #reread: NodeJS.Timeout | undefined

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

  get reads(): Readers {
    return this.#latest.api.reads ?? 'members'
  }

  /** A warning that the last reload failed. Anyone may read it, so it quotes nothing from the file. */
  get problem(): string | undefined {
    if (this.#failure === undefined) return undefined
    const tokens =
      this.#revoked === 1 ? '1 token that the file lacked is' : `${this.#revoked} tokens that the file lacked are`
    const exception = this.#revoked === 0 ? '' : `, but ${tokens} refused`
    return `the last reload of the config failed (${this.#failure}); the old options stay in force${exception}`
  }

  /** Returns the client that a bearer token belongs to. */
  authenticate(token: string): TokenHolder | undefined {
    return this.#holders.get(tokenHash(token))
  }

  /** Returns a client's rate limit, in requests per second. Unknown clients get the default limit. */
  quotaOf(client: string): number {
    return this.#quotas.get(client) ?? this.#requestsPerSecond
  }

  /** Calls a listener whenever a reload has taken effect. Returns a function that removes it. */
  onReload(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /**
   * Reloads the config file, and logs the result. If it is invalid, the old options stay in effect, except for the
   * tokens that it lacks: a slip while deleting a leaked token must not keep that token valid.
   */
  reload(path: string, logger: AdjustableLogger): void {
    clearTimeout(this.#reread)
    this.#read(path, logger, RELOAD_READS_MAX)
  }

  /** @param previous the invalid text that the previous read found */
  #read(path: string, logger: AdjustableLogger, readsLeft: number, previous?: string): void {
    const text = configText(path)
    let config: NodeConfig
    try {
      config = readConfig(path)
    } catch (error) {
      this.#failure = error instanceof EtalonError ? error.code : 'config/invalid'
      if (previous === undefined)
        logger.error(problemFields(error), 'cannot reload the config; the old options stay in force')
      // A missing or empty file says nothing about the tokens.
      if (text === undefined) return
      if (text === previous) this.#keepOnly(hashesIn(text), logger)
      else if (readsLeft > 1)
        this.#reread = setTimeout(() => this.#read(path, logger, readsLeft - 1, text), REREAD_MS).unref()
      return
    }
    this.#use(config, logger)
  }

  #use(config: NodeConfig, logger: AdjustableLogger): void {
    this.#latest = config
    this.#failure = undefined
    this.#revoked = 0
    logger.level = withDefaults(config).logLevel
    this.#useClients(config)
    this.#useCertificate(config.api.tls, logger)
    for (const listener of this.#listeners) listener()
    logger.info({ clients: this.#holders.size, reads: this.reads, logLevel: logger.level }, 'reloaded the config')
    const options = needingRestart(this.#started, config).join(', ')
    if (options !== '') logger.warn({ options }, 'these changed options need a restart')
  }

  /** Revokes all tokens with other hashes. */
  #keepOnly(hashes: ReadonlySet<string>, logger: Logger): void {
    const kept = new Map([...this.#holders].filter(([hash]) => hashes.has(hash)))
    const revoked = this.#holders.size - kept.size
    if (revoked === 0) return
    this.#holders = kept
    this.#revoked += revoked
    for (const listener of this.#listeners) listener()
    logger.warn({ revoked, clients: kept.size }, 'revoked the tokens that the invalid config lacks')
  }

  #useClients(config: NodeConfig): void {
    const { clients = [] } = config
    this.#holders = new Map(
      clients.map(({ name, tokenHash, allow }) => [tokenHash, { client: name, allow: callsOf(allow) }]),
    )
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
