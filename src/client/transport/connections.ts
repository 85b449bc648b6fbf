import { nodeProcess } from '../../base/node-process.js'
import { inForeground, names } from '../../net/names.js'

/**
 * In Node, host names are resolved through `names`, so that one hanging DNS lookup does not delay the others. Browsers
 * do their own lookups.
 */

interface Dispatcher {
  dispatch(options: object, handler: unknown): unknown
  readonly constructor: new (options?: object) => Dispatcher
}

/**
 * Caches the replacement for each global `fetch` dispatcher, or `undefined` if that dispatcher is customized and must
 * be kept.
 */
const replacements = new WeakMap<Dispatcher, Dispatcher | undefined>()

export const socketOptions = (): object => names.socketOptions()

/**
 * Returns a URL's DNS name. Returns `undefined` in a browser, or if the URL is invalid or its host is `localhost` or an
 * IP address.
 */
function nameOf(url: string): string | undefined {
  if (nodeProcess === undefined || !URL.canParse(url)) return undefined
  const { hostname } = new URL(url)
  return /^(localhost|[\d.]*|\[.*)$/.test(hostname) ? undefined : hostname
}

function globalDispatcher(): Dispatcher | undefined {
  // Accessing `Response` makes Node load its `fetch` implementation, which creates the global dispatcher.
  void Response.name
  return Reflect.get(globalThis, Symbol.for('undici.globalDispatcher.2'))
}

/**
 * Returns a dispatcher that uses our DNS resolver. Returns `undefined` if there is no global undici agent, as in a
 * browser, or if the application has configured its own, for example with a proxy or a certificate.
 */
function dispatcher(): Dispatcher | undefined {
  const global = globalDispatcher()
  if (global?.constructor.name !== 'Agent') return undefined
  if (!replacements.has(global))
    replacements.set(global, isDefault(global) ? new global.constructor({ connect: socketOptions() }) : undefined)
  return replacements.get(global)
}

/** Returns whether `fetch` has a proxy or other settings of its own, which a plain socket would ignore. */
export const hasCustomDispatcher = (): boolean => dispatcher() === undefined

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

/**
 * Disables the five-minute header timeout of Node's `fetch`, because a measuring program may run for ten minutes. The
 * caller's signal limits the wait instead.
 */
const withoutTimeout = (inner: Dispatcher | undefined): Pick<Dispatcher, 'dispatch'> | undefined =>
  inner && { dispatch: (options, handler) => inner.dispatch({ ...options, headersTimeout: 0 }, handler) }

/** Calls the global `fetch` for a replica's URL, with etalon's own DNS resolver where possible. */
export function fetchReplica(url: string, init: RequestInit): Promise<Response> {
  const own = nameOf(url) === undefined ? undefined : dispatcher()
  const chosen = url.includes('/v1/attestations/') ? withoutTimeout(own ?? globalDispatcher()) : own
  const response = fetch(url, chosen === undefined ? init : ({ ...init, dispatcher: chosen } as object))
  return own === undefined ? response : inForeground(response)
}

/** Moves URLs whose host names do not resolve to the end of the list. New names are looked up in parallel. */
export async function resolvedFirst(urls: readonly string[]): Promise<readonly string[]> {
  const hosts = urls.map(nameOf)
  if (urls.length < 2 || hosts.every((name) => name === undefined) || dispatcher() === undefined) return urls
  const resolves = await inForeground(Promise.all(hosts.map((name) => name === undefined || names.hasAddresses(name))))
  return [...urls.filter((_, i) => resolves[i]), ...urls.filter((_, i) => !resolves[i])]
}

/** Formats a URL for an error message, with a note if its host name does not resolve. */
export function shownAddress(url: string): string {
  const name = nameOf(url)
  return name !== undefined && names.known(name)?.length === 0 ? `${url} (its name does not resolve)` : url
}
