import { type CryptoSuite, defaultSuite } from '../../base/crypto/index.ts'
import type { EtalonError } from '../../base/errors.ts'
import { refuseFormat2 } from '../../protocol/codec/format-2.ts'
import type { LightClient } from '../light-client.ts'
import { errorOf } from './attempts.ts'
import { NO_OTHER_REPLICA } from './bearer-token.ts'
import { Channel } from './channel.ts'
import { dialSocket, socketUrl, type WebSocketLike } from './dial.ts'
import { hasCause } from './dial-errors.ts'
import { HttpChannel } from './http-channel.ts'
import { type RequestOptions, Requests, readJson } from './requests.ts'

/** Opens channels, and moves on to the next replica if one fails. */

export interface DialOptions extends RequestOptions {
  readonly suite?: CryptoSuite
  readonly webSocket?: (url: string, headers: Readonly<Record<string, string>>) => WebSocketLike
}

/** Returns a function for each replica that opens a channel to it, in order of preference. */
export const dialersOf = (
  options: DialOptions,
  light: LightClient,
  requests: Requests,
): readonly (() => Promise<Channel>)[] =>
  forEachReplica(options, light, requests, (base) => openChannel(options, light, requests, base))

/** Like `dialersOf`, but falls back to HTTP for a replica that answers requests, and yet lets no WebSocket through. */
export function bulkDialersOf(
  options: DialOptions,
  light: LightClient,
): readonly (() => Promise<Channel | HttpChannel>)[] {
  const requests = new Requests(options, light, (options.suite ?? defaultSuite).sha256)
  return forEachReplica(options, light, requests, async (base) => {
    try {
      return await openChannel(options, light, requests, base)
    } catch (error) {
      if (!hasCause(error)) throw error
      await requests.valueOf(base, '/v1/status', { as: 'nobody' }, readJson)
      return new HttpChannel(base, requests, light)
    }
  })
}

function forEachReplica<T>(
  options: DialOptions,
  light: LightClient,
  requests: Requests,
  open: (base: string) => Promise<T>,
): readonly (() => Promise<T>)[] {
  // Refuse format-2 networks, because their channel encoded certificates differently.
  refuseFormat2(light.genesis)
  const { urls, token } = requests
  const keepsOrder = token !== undefined || options.webSocket !== undefined
  let ordered: Promise<readonly string[]> | undefined
  return (token?.urls ?? urls).map((preferred, i) => async () => {
    if (!keepsOrder) ordered ??= requests.ordered()
    return await open((await ordered)?.[i] ?? preferred)
  })
}

async function openChannel(
  options: DialOptions,
  light: LightClient,
  requests: Requests,
  base: string,
): Promise<Channel> {
  const { token } = requests
  const url = `${base}/v1/channel`
  const headers = token?.headersFor(base) ?? {}
  const socket = options.webSocket?.(socketUrl(url), headers) ?? (await dialSocket(url, headers))
  const { sha256 } = options.suite ?? defaultSuite
  return await Channel.connect(socket, socketUrl(url), light, sha256, requests).catch((error: EtalonError) => {
    if (token !== undefined && options.tokenUrls !== undefined) error.message += `, and ${NO_OTHER_REPLICA}`
    throw error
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
