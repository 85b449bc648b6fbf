import { type CryptoSuite, defaultSuite } from '../../base/crypto/index.js'
import type { EtalonError } from '../../base/errors.js'
import { USER_AGENT_HEADER } from '../../base/release.js'
import { refuseFormat2 } from '../../protocol/codec/format-2.js'
import type { LightClient } from '../light-client.js'
import { errorOf } from './attempts.js'
import { NO_OTHER_REPLICA } from './bearer-token.js'
import { Channel, type WebSocketLike } from './channel.js'
import { socketOptions } from './connections.js'
import { type RequestOptions, Requests } from './requests.js'

/** Opens channels, and moves on to the next replica if one fails. */

export interface DialOptions extends RequestOptions {
  readonly suite?: CryptoSuite
  readonly webSocket?: (url: string, headers: Readonly<Record<string, string>>) => WebSocketLike
}

/** Returns a function for each replica that opens a channel to it, in order of preference. */
export function dialersOf(
  options: DialOptions,
  light: LightClient,
  known?: Requests,
): readonly (() => Promise<Channel>)[] {
  // Refuse format-2 networks, because their channel encoded certificates differently.
  refuseFormat2(light.genesis)
  const { sha256 } = options.suite ?? defaultSuite
  const requests = known ?? new Requests(options, light, sha256)
  const { clock, timeoutMs, urls, token } = requests
  const bases = token?.urls ?? urls
  const keepsOrder = token !== undefined || options.webSocket !== undefined
  let ordered: Promise<readonly string[]> | undefined
  return bases.map((preferred, i) => async () => {
    if (!keepsOrder) ordered ??= requests.ordered()
    const base = (await ordered)?.[i] ?? preferred
    const url = `${base.replace(/^http/, 'ws')}/v1/channel`
    const socket = await socketOf(options, url, token?.headersFor(base) ?? {})
    return await Channel.connect(socket, url, light, sha256, { clock, timeoutMs }).catch((error: EtalonError) => {
      if (token !== undefined && options.tokenUrls !== undefined) error.message += `, and ${NO_OTHER_REPLICA}`
      throw error
    })
  })
}

/**
 * Returns a function that opens a channel, trying replicas round-robin from where its last call stopped. It throws the
 * last error once every replica has failed, or the signal has aborted.
 */
export function inTurn<T>(dialers: readonly (() => Promise<T>)[], signal?: AbortSignal): () => Promise<T> {
  let next = 0
  return async () => {
    for (let left = dialers.length; ; left--) {
      const dial = dialers[next++ % dialers.length]
      if (dial === undefined) throw errorOf([])
      try {
        return await dial()
      } catch (error) {
        if (left === 1 || signal?.aborted) throw error
      }
    }
  }
}

async function socketOf(
  options: DialOptions,
  url: string,
  headers: Readonly<Record<string, string>>,
): Promise<WebSocketLike> {
  if (options.webSocket !== undefined) return options.webSocket(url, headers)
  // This import resolves to the `ws` package in Node. package.json maps it to a replacement in browsers.
  const { default: WebSocket } = await import('#web-socket')
  // Masking only exists to protect proxies from browser scripts. A zero mask saves both sides a pass over the bytes.
  const generateMask = (mask: Uint8Array): unknown => mask.fill(0)
  const settings = {
    headers: { ...USER_AGENT_HEADER, ...headers },
    perMessageDeflate: false,
    generateMask,
    ...socketOptions(),
  }
  return new WebSocket(url, settings) as unknown as WebSocketLike
}
