import type { FastifyInstance } from 'fastify'
import { blocksBehind } from './health.js'
import { addProcessMetrics } from './metrics.js'
import type { RouteModules } from './modules.js'

/** Status and metrics for operators. */
export function operationRoutes(app: FastifyInstance, modules: RouteModules): void {
  const { replica, context } = modules

  app.get('/v1/status', { schema: { summary: "Returns this replica's status" } }, async () => {
    const { voting, needed, silent: silentMembers, ...more } = replica.network()
    return {
      ...replica.status(),
      ...replica.releases(),
      peers: replica.peers(),
      network: context.genesis.network,
      contracts: modules.runtime.contractSetHash,
      voting,
      votesNeeded: needed,
      silentMembers,
      reads: modules.reads ?? 'open',
      attestation: modules.attester?.status() ?? { enabled: false, waiting: 0 },
      behind: blocksBehind(replica),
      added: modules.added?.(),
      budget: replica.budget(),
      ...more,
    }
  })

  app.get(
    '/v1/snapshots',
    { schema: { summary: 'Lists the state snapshots that this replica holds for others, newest first' } },
    async () => {
      const { replica: id, organization } = replica.status()
      return { replica: id, organization, snapshots: await replica.snapshots() }
    },
  )

  const { registry } = modules.metrics
  addProcessMetrics(registry)
  app.get('/metrics', { schema: { summary: 'Returns metrics in Prometheus format' } }, async (_request, reply) =>
    reply.type(registry.contentType).send(await registry.metrics()),
  )
}
