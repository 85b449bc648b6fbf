import { BlockReader } from '../../apps/operations/index.js'
import { nativeSuite } from '../../base/crypto/native.js'
import type { ClientOptions } from '../../entries/client.js'
import type { Genesis } from '../../protocol/types/index.js'
import type { NetworkOptions } from '../command.js'
import { urlsOf } from '../network.js'
import { sayingOnce } from '../output.js'
import { optionalReader } from '../submit/submitter.js'

type ReadPolicy = Required<Pick<ClientOptions, 'suite' | 'rejectStale' | 'onStale' | 'onUnconfirmed'>>

/** Returns the options with which every command reads: it refuses stale answers, and marks unconfirmed ones. */
export const readPolicy = ({ allowStale }: NetworkOptions): ReadPolicy => ({
  suite: nativeSuite,
  rejectStale: allowStale !== true,
  onStale: sayingOnce('warning'),
  onUnconfirmed: sayingOnce('unconfirmed'),
})

/** @throws EtalonError `cli/usage`, `keys/unreadable`, `keys/too-open`, `keys/invalid` */
export function blockReaderOf(genesis: Genesis, options: NetworkOptions): BlockReader {
  // Otherwise the command reports a stale replica itself, as an error or an outage.
  const stale = options.allowStale === true ? readPolicy(options) : {}
  return new BlockReader(genesis, urlsOf(options), { ...stale, ...optionalReader(options) })
}
