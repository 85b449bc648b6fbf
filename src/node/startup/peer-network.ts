import { toHex } from '../../base/bytes.ts'
import type { TransportKey } from '../../p2p/keys.ts'
import { createLibp2pTransport, type Libp2pTransport } from '../../p2p/libp2p-transport.ts'
import { Prober } from '../../p2p/view-stream.ts'
import type { Ledger } from '../../protocol/ports.ts'
import { GuardedClock } from '../../replica/index.ts'
import type { Whereabouts } from '../api/index.ts'
import { TrustedProxies, viewsAnswer } from '../api/index.ts'
import { DEFAULTS, LiveOptions } from '../config/index.ts'
import { AddressBook, LinkCertificates, VoterSearch } from '../joining/index.ts'
import { systemClock } from '../machine/index.ts'
import type { Setup } from './setup.ts'

/** The modules that connect a replica to its peers. */
export interface PeerNetwork {
  readonly live: LiveOptions
  readonly transport: Libp2pTransport
  readonly book: AddressBook
  readonly search: VoterSearch
  readonly certificates: LinkCertificates
  readonly whereabouts: () => Whereabouts
}

/** Creates the transport and the search for voters. Nothing listens or dials until the replica starts. */
export function createPeerNetwork(
  { config, context, counters, options }: Setup,
  ledger: Ledger,
  privateKey: TransportKey,
): PeerNetwork {
  const { logger, live = new LiveOptions(config) } = options
  const { security = DEFAULTS.security } = config
  const prober = { privateKey, networkId: toHex(context.networkId), security, logger }
  const whereabouts = (): Whereabouts => search.whereabouts()
  const views = (after: number): string => JSON.stringify(viewsAnswer({ context, ledger, whereabouts }, after))
  const proxies = new TrustedProxies(config.api.trustedProxies)
  const transport = createLibp2pTransport({
    ...prober,
    self: context.self,
    listen: config.listen,
    peers: [],
    views,
    // Drop hints as soon as the regular address works, or they could bypass a link that `isolate` cuts right after.
    onRoute: (): void => book.review(),
    clientOf: (request) => proxies.clientOf(request),
  })
  const book = new AddressBook(transport, config, new GuardedClock(systemClock, () => ledger.tip().header.timeMs))
  const createProber = (): Prober => new Prober(prober)
  const searching = { book, clock: systemClock, counters, createProber, ledger, live, logger, transport }
  const search = new VoterSearch(context, searching)
  const certificates = new LinkCertificates(context.self, searching)
  return { live, transport, book, search, certificates, whereabouts }
}
