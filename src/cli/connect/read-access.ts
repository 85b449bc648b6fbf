import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { type Ask, askReplica } from '../../client/transport/ask.ts'
import { BearerToken, TokenWithheld } from '../../client/transport/bearer-token.ts'
import { Requests } from '../../client/transport/requests.ts'
import { lightOf } from '../check.ts'
import type { NetworkOptions } from '../command.ts'
import { urlsOf } from '../network.ts'
import { sayingOnce } from '../output.ts'
import { optionalReader } from '../submit/submitter.ts'

/**
 * Returns a version of `askReplica` that authenticates as the reader given in the options. Credentials are sent only to
 * a replica that demands them, and the genesis is needed only to sign a request. It is for troubleshooting, so a stale
 * replica's answer only gets a warning.
 * @throws EtalonError `cli/usage`, `keys/unreadable`, `keys/too-open`, `keys/invalid`
 */
export function askingAs(options: NetworkOptions, reader = optionalReader(options)): Ask {
  const { identity } = reader
  const urls = urlsOf(options)
  const token = BearerToken.of({ urls, ...reader })
  const onStale = sayingOnce('warning')
  let signing: Requests | undefined
  return async (url, path, init = {}) => {
    try {
      return await askReplica(url, path, init, onStale)
    } catch (error) {
      if (!(error instanceof EtalonError && error.code === 'api/unauthorized')) throw error
      if (identity !== undefined && 'signer' in identity) {
        signing ??= new Requests({ urls, identity, onStale }, lightOf(options), nativeSuite.sha256)
        const answer = await signing.askOne(url, path, { ...init, mayBeLong: true }, (text): unknown =>
          JSON.parse(text),
        )
        signing.reportStale([{ ...answer, url }])
        if ('value' in answer) return answer.value
        throw answer.error
      }
      if (token === undefined) throw error
      if (!token.urls.includes(url)) throw new TokenWithheld(url)
      return await askReplica(url, path, token.attach(url, init), onStale)
    }
  }
}
