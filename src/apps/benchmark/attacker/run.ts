import { once } from 'node:events'
import { readConfig } from '../../../node/config/index.ts'
import { type NodeParts, startNode } from '../../../node/index.ts'
import { createLogger } from '../../../node/monitoring/index.ts'
import type { Signer, Transport } from '../../../protocol/ports.ts'
import type { ReplicaId } from '../../../protocol/types/index.ts'
import type { ReplicaContext } from '../../../replica/index.ts'

/** The parts of its own replica that an attack may use. */
export interface Insider {
  readonly transport: Transport
  readonly context: ReplicaContext
  readonly signer: Signer
  readonly members: readonly ReplicaId[]
}

export interface Attack {
  /** The transport that the replica uses in place of its real one. */
  readonly transport: Transport
  /** Called once the replica is running. */
  started?(node: NodeParts): void
}

/** Runs a Byzantine replica in this child process, until the parent stops it or exits. */
export async function runAttacker(configPath: string, attackOf: (insider: Insider) => Attack): Promise<void> {
  const config = readConfig(configPath)
  let attack: Attack | undefined
  const node = await startNode(config, {
    logger: createLogger(config.logLevel ?? 'warn', { replica: config.replica }),
    wrapTransport: (transport, context, keys) => {
      const { replicas } = context.genesis
      const info = replicas.find(({ id }) => id === context.self)
      const signer = info && keys.signer(info.consensusKey)
      if (signer === undefined) throw new Error(`replica ${context.self} has no consensus key of the genesis`)
      attack = attackOf({ transport, context, signer, members: replicas.map(({ id }) => id) })
      return attack.transport
    },
  })
  attack?.started?.(node)
  process.send?.({ kind: 'started', url: node.url, finalized: node.replica.status().finalized })
  if (process.connected) await Promise.race([once(process, 'SIGTERM'), once(process, 'disconnect')])
  await node.stop()
  process.exit()
}
