import '../src/base/polyfill.js'
import { readConfig } from '../src/node/config/config.js'
import { startNode } from '../src/node/create-node.js'
import { systemClock } from '../src/node/machine/system-clock.js'
import { createLogger } from '../src/node/monitoring/logger.js'
import { Adversary } from '../src/sim/adversary/adversary.js'
import { STRATEGIES, type Strategy } from '../src/sim/adversary/strategies.js'
import { FLOODS, type Flood, isFlood } from './flood-names.js'
import { Flooder } from './floods.js'

/**
 * A Byzantine replica process. It floods its peers, or its outgoing messages pass through a strategy of the simulator.
 * Both have the key of the replica.
 */
async function run(strategy: Strategy | Flood, configPath: string): Promise<void> {
  const config = readConfig(configPath)
  const logger = createLogger(config.logLevel ?? 'warn', { replica: config.replica })
  const node = await startNode(config, {
    logger,
    wrapTransport: (transport, context, keys) => {
      const { genesis, self } = context
      const info = genesis.replicas.find(({ id }) => id === self)
      const signer = info && keys.signer(info.consensusKey)
      if (signer === undefined) throw new Error(`replica ${self} has no consensus key of the genesis`)
      if (isFlood(strategy)) {
        void new Flooder(transport, context, signer).run(strategy)
        return transport
      }
      const members = genesis.replicas.map(({ id }) => id)
      const adversary = new Adversary({
        strategy,
        seed: 1,
        self,
        members,
        signer,
        codec: context,
        count: () => undefined,
      })
      return adversary.wrap(transport, systemClock)
    },
  })
  process.send?.({ kind: 'started', url: node.url, finalized: node.replica.status().finalized })
  await new Promise<void>((resolve) => {
    process.once('SIGTERM', () => resolve())
    process.once('disconnect', () => resolve())
  })
  await node.stop()
  process.disconnect?.()
}

const [strategy, configPath] = process.argv.slice(2)
const known = [...STRATEGIES, ...FLOODS].find((name) => name === strategy)
if (known === undefined || configPath === undefined) process.exit(2)
await run(known, configPath)
