import type { FastifyInstance } from 'fastify'
import { collectDefaultMetrics } from 'prom-client'
import type { RouteModules } from './modules.js'

/** Status, health and metrics for operators. */
export function operationRoutes(app: FastifyInstance, modules: RouteModules): void {
  const { replica, context } = modules

  app.get('/v1/status', { schema: { summary: 'Returns the state of this replica' } }, async () => {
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

  app.get(
    '/v1/health',
    {
      schema: {
        summary:
          'Returns 200 while the replica works and sees enough voting replicas to finalize blocks, otherwise 503',
      },
    },
    async (_request, reply) => {
      const { health, problem, connected } = replica.status()
      const { voting, needed, silent, ...more } = replica.network()
      const works = health === 'running' && problem === undefined
      const healthy = works && more.quorum === 'present' && more.advice === undefined
      return reply.code(healthy ? 200 : 503).send({
        healthy,
        health,
        ...(problem === undefined ? {} : { problem }),
        connected: connected.length,
        needed: needed - 1,
        voting,
        votesNeeded: needed,
        silent,
        ...more,
      })
    },
  )

  const { registry } = modules.metrics
  collectDefaultMetrics({ register: registry, prefix: 'etalon_' })
  app.get('/metrics', { schema: { summary: 'Returns metrics in the format of Prometheus' } }, async (_request, reply) =>
    reply.type(registry.contentType).send(await registry.metrics()),
  )
}
