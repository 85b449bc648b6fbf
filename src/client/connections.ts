import { nodeProcess } from '../base/node-process.js'
import { inForeground, names } from '../net/names.js'

/** In Node, requests to a name use `names`, so that a silent name delays no other. Browsers look names up themselves. */

interface Dispatcher {
  dispatch(options: object, handler: unknown): unknown
  readonly constructor: new (options?: object) => Dispatcher
}

/** For each global dispatcher of `fetch`, the one to use instead. */
const replacements = new WeakMap<Dispatcher, Dispatcher | undefined>()

export const socketOptions = (): object => names.socketOptions()

/** Returns the DNS name in an address, or nothing if it names this machine or an IP address. */
function nameOf(url: string): string | undefined {
  if (nodeProcess === undefined || !URL.canParse(url)) return undefined
  const { hostname } = new URL(url)
  return /^(localhost|[\d.]*|\[.*)$/.test(hostname) ? undefined : hostname
}

function globalDispatcher(): Dispatcher | undefined {
  // Node creates the global dispatcher when it loads this class.
  void Response.name
  const version = Number.parseInt(nodeProcess?.versions.undici ?? '', 10) >= 8 ? 2 : 1
  return Reflect.get(globalThis, Symbol.for(`undici.globalDispatcher.${version}`))
}

/** Returns nothing if the program has given `fetch` a dispatcher of its own, for example with a proxy or a certificate. */
function dispatcher(): Dispatcher | undefined {
  const global = globalDispatcher()
  if (global?.constructor.name !== 'Agent') return undefined
  if (!replacements.has(global))
    replacements.set(global, isDefault(global) ? new global.constructor({ connect: socketOptions() }) : undefined)
  return replacements.get(global)
}

/** Returns whether `fetch` has a proxy or other settings of its own, which a plain socket would ignore. */
export const hasCustomDispatcher = (): boolean => dispatcher() === undefined

/** An agent keeps its settings under symbols. One that hides them counts as the program's own. */
function isDefault(agent: Dispatcher): boolean {
  const fresh = new agent.constructor()
  const isEqual = nodeProcess?.getBuiltinModule('node:util').isDeepStrictEqual
  const isUnchanged = (setting: string): boolean | undefined => {
    const key = Object.getOwnPropertySymbols(agent).find(({ description }) => description === setting)
    return key && isEqual?.(Reflect.get(agent, key), Reflect.get(fresh, key))
  }
  return agent.dispatch === fresh.dispatch && ['options', 'factory'].every(isUnchanged)
}

/** Node's `fetch` waits five minutes for an answer, but a measuring program may run for ten. The caller's signal ends the wait. */
const withoutTimeout = (inner: Dispatcher | undefined): Pick<Dispatcher, 'dispatch'> | undefined =>
  inner && { dispatch: (options, handler) => inner.dispatch({ ...options, headersTimeout: 0 }, handler) }

/** The global `fetch`, for the address of a replica. */
export function fetchReplica(url: string, init: RequestInit): Promise<Response> {
  const own = nameOf(url) === undefined ? undefined : dispatcher()
  const chosen = url.includes('/v1/attestations/') ? withoutTimeout(own ?? globalDispatcher()) : own
  const response = fetch(url, chosen === undefined ? init : ({ ...init, dispatcher: chosen } as object))
  return own === undefined ? response : inForeground(response)
}

/** Returns the addresses in their order, but those last whose names do not resolve. It looks new names up all at once. */
export async function resolvedFirst(urls: readonly string[]): Promise<readonly string[]> {
  const hosts = urls.map(nameOf)
  if (urls.length < 2 || hosts.every((name) => name === undefined) || dispatcher() === undefined) return urls
  const resolves = await inForeground(Promise.all(hosts.map((name) => name === undefined || names.hasAddresses(name))))
  return [...urls.filter((_, i) => resolves[i]), ...urls.filter((_, i) => !resolves[i])]
}

/** Returns an address as an error shows it, which says whether its name is to blame. */
export function shownAddress(url: string): string {
  const name = nameOf(url)
  return name !== undefined && names.known(name)?.length === 0 ? `${url} (its name does not resolve)` : url
}
