import { BlockReader } from '../../apps/operations/index.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import type { ClientOptions } from '../../entries/client.ts'
import type { Genesis } from '../../protocol/types/index.ts'
import type { NetworkOptions } from '../command.ts'
import { urlsOf } from '../network.ts'
import { sayingOnce } from '../output.ts'
import { optionalReader } from '../submit/submitter.ts'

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
