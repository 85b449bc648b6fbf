import { EtalonError } from '../../base/errors.ts'
import { findKeyOwner } from '../../p2p/key-owner.ts'
import type { TransportKey } from '../../p2p/keys.ts'
import type { Logger } from '../../protocol/ports.ts'
import type { ReplicaContext } from '../../replica/index.ts'
import type { NodeConfig } from '../config/index.ts'
import { DEFAULTS } from '../config/index.ts'

/**
 * Refuses to start if another process with this replica's key is listening at the address that its peers dial. Two
 * processes with one key would interrupt each other's connections (rule T5).
 * @throws EtalonError `node/key-in-use`
 */
export async function refuseSecondProcess(
  config: NodeConfig,
  { self, views }: ReplicaContext,
  search: { readonly logger: Logger; readonly privateKey: TransportKey },
): Promise<void> {
  const known = views.peers().find(({ id }) => id === self)?.addresses ?? []
  const addresses = config.peers?.[self] ?? known
  const address = await findKeyOwner({ ...search, addresses, security: config.security ?? DEFAULTS.security })
  if (address === undefined) return
  throw new EtalonError(
    'node/key-in-use',
    `another process is using the key of replica ${self}, and answers at ${address}`,
  )
}
