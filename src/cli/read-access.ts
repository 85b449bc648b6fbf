import { nativeSuite } from '../base/crypto/native.js'
import { EtalonError } from '../base/errors.js'
import { type Ask, askReplica } from '../client/ask.js'
import { Requests } from '../client/requests.js'
import { lightOf } from './check.js'
import type { NetworkOptions } from './command.js'
import { urlsOf } from './network.js'
import { optionalReader } from './submitter.js'

/**
 * Returns `askReplica` for the reader that the options name. Only a replica that demands it learns who reads, and only
 * a signature needs the genesis.
 * @throws EtalonError `cli/usage`, `keys/unreadable`, `keys/too-open`, `keys/invalid`
 */
export function askingAs(options: NetworkOptions, { identity, token } = optionalReader(options)): Ask {
  const urls = urlsOf(options)
  let signing: Requests | undefined
  return async (url, path, init = {}) => {
    try {
      return await askReplica(url, path, init)
    } catch (error) {
      if (!(error instanceof EtalonError && error.code === 'api/unauthorized')) throw error
      if (identity !== undefined && 'signer' in identity) {
        signing ??= new Requests({ urls, identity }, lightOf(options), nativeSuite.sha256)
        return await signing.valueOf(url, path, init, (text): unknown => JSON.parse(text))
      }
      // Any replica can demand a token, and could then use it.
      if (token === undefined || url !== urls[0]) throw error
      return await askReplica(url, path, { ...init, headers: { ...init.headers, authorization: `Bearer ${token}` } })
    }
  }
}
