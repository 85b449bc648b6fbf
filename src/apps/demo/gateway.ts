import { join } from 'node:path'
import { destination, pino } from 'pino'
import { nativeSuite } from '../../base/crypto/native.ts'
import { DAY_MS } from '../../base/units.ts'
import { CoreClient } from '../../client/index.ts'
import type { LocalCluster } from '../../node/cluster/index.ts'
import { claimPorts } from '../../node/cluster/index.ts'
import { type Gateway, startGateway } from '../gateway/index.ts'
import { HOUSEHOLD_OPERATOR as organization } from './households.ts'
import { adminIdentity } from './world.ts'

/**
 * The demo gateway's port. It differs from the default port of `etalon gateway`, which stays free for the user's own
 * gateway.
 */
const PORT = 8_099

/** Starts the gateway for `etalon up` in this process. @param hasUsualPort whether to use `PORT` if it is free */
export async function startDemoGateway(cluster: LocalCluster, hasUsualPort: boolean): Promise<Gateway> {
  const urls = cluster.running().map(({ url }) => url)
  const identity = adminIdentity(cluster, organization)
  const client = new CoreClient({ genesis: cluster.genesis, urls, identity, suite: nativeSuite })
  const http = { host: '127.0.0.1', port: hasUsualPort && (await claimPorts(PORT, 1)) ? PORT : 0, tokens: {} }
  const settings = {
    mode: 'batch',
    batchSize: 10_000,
    waitMs: 10_000,
    backlogMax: 100_000,
    closeEveryMs: DAY_MS,
  } as const
  const logger = pino({ base: {} }, destination(join(cluster.folder, 'gateway.log')))
  return startGateway(
    { ...settings, data: join(cluster.folder, 'demo-gateway'), http },
    { client, organization, urls },
    logger,
  )
}
