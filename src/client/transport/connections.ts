import { nodeProcess } from '../../base/node-process.ts'
import { inForeground, names } from '../../net/names.ts'

/**
 * Chooses the undici dispatcher through which Node connects. Host names are resolved through `names` where possible, so
 * that one hanging DNS lookup does not delay the others. Browsers do all this themselves.
 */

export interface DispatchOptions {
  readonly origin: string
  readonly path: string
  readonly upgrade?: string | undefined
  readonly [option: string]: unknown
}

interface Controller {
  abort(reason: Error): void
}

type ResponseHeaders = Readonly<Record<string, string | undefined>>

export interface DispatchHandler {
  onRequestStart?(controller: Controller): void
  onRequestUpgrade?(controller: Controller, status: number, headers: ResponseHeaders, socket: { destroy(): void }): void
  onResponseStart?(controller: Controller, status: number, headers: ResponseHeaders): void
  onResponseError?(controller: Controller, error: Error): void
}

interface Dispatcher {
  dispatch(options: DispatchOptions, handler: DispatchHandler): unknown
  readonly constructor: new (options?: object) => Dispatcher
}

/** Caches the replacement for each global dispatcher, or `undefined` if that one is customized and must be kept. */
const replacements = new WeakMap<Dispatcher, Dispatcher | undefined>()

/**
 * Returns a URL's DNS name. Returns `undefined` in a browser, or if the URL is invalid or its host is `localhost` or an
 * IP address.
 */
export function nameOf(url: string): string | undefined {
  if (nodeProcess === undefined || !URL.canParse(url)) return undefined
  const { hostname } = new URL(url)
  return /^(localhost|[\d.]*|\[.*)$/.test(hostname) ? undefined : hostname
}

function globalDispatcher(): Dispatcher | undefined {
  if (nodeProcess === undefined) return undefined
  // Accessing `Response` makes Node load its `fetch` implementation, which creates the global dispatcher.
  void Response.name
  return Reflect.get(globalThis, Symbol.for('undici.globalDispatcher.2'))
}

/**
 * Returns a dispatcher that uses our DNS resolver. Returns `undefined` if there is no global undici agent, as in a
 * browser, or if the application has configured its own, for example with a proxy or a certificate.
 */
function resolvingDispatcher(): Dispatcher | undefined {
  const global = globalDispatcher()
  if (global?.constructor.name !== 'Agent') return undefined
  if (!replacements.has(global))
    replacements.set(global, isDefault(global) ? new global.constructor({ connect: names.socketOptions() }) : undefined)
  return replacements.get(global)
}

/**
 * Returns a dispatcher with the proxies of NODE_USE_ENV_PROXY that always opens a tunnel, or `undefined` if `fetch` has
 * other settings. Node's own gives a plain `http` request to the proxy itself, which then drops a WebSocket's upgrade.
 */
function tunnellingDispatcher(): Dispatcher | undefined {
  const global = globalDispatcher()
  if (global?.constructor.name !== 'EnvHttpProxyAgent') return undefined
  if (nodeProcess?.getBuiltinModule('node:http').globalAgent.options?.proxyEnv !== nodeProcess?.env) return undefined
  if (!replacements.has(global)) replacements.set(global, new global.constructor({ proxyTunnel: true }))
  return replacements.get(global)
}

/** Returns the dispatcher for a request, which has the settings of `fetch`. Returns `undefined` outside Node. */
export function dispatcherFor({
  origin,
  upgrade,
}: Pick<DispatchOptions, 'origin' | 'upgrade'>): Dispatcher | undefined {
  const resolving = nameOf(origin) === undefined ? undefined : resolvingDispatcher()
  return resolving ?? (upgrade === undefined ? undefined : tunnellingDispatcher()) ?? globalDispatcher()
}

/**
 * Returns whether an undici agent has default settings. They are stored under symbol keys. If those cannot be found,
 * the agent is assumed to be customized.
 */
function isDefault(agent: Dispatcher): boolean {
  const fresh = new agent.constructor()
  const isEqual = nodeProcess?.getBuiltinModule('node:util').isDeepStrictEqual
  const isUnchanged = (setting: string): boolean | undefined => {
    const key = Object.getOwnPropertySymbols(agent).find(({ description }) => description === setting)
    return key && isEqual?.(Reflect.get(agent, key), Reflect.get(fresh, key))
  }
  return agent.dispatch === fresh.dispatch && ['options', 'factory'].every(isUnchanged)
}

/** Moves URLs whose host names do not resolve to the end of the list. New names are looked up in parallel. */
export async function resolvedFirst(urls: readonly string[]): Promise<readonly string[]> {
  const hosts = urls.map(nameOf)
  if (urls.length < 2 || hosts.every((name) => name === undefined) || resolvingDispatcher() === undefined) return urls
  const resolves = await inForeground(Promise.all(hosts.map((name) => name === undefined || names.hasAddresses(name))))
  return [...urls.filter((_, i) => resolves[i]), ...urls.filter((_, i) => !resolves[i])]
}

/** Formats a URL for an error message, with a note if its host name does not resolve. */
export function shownAddress(url: string): string {
  const name = nameOf(url)
  return name !== undefined && names.known(name)?.length === 0 ? `${url} (its name does not resolve)` : url
}
