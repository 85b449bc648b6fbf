import type { FastifyInstance } from 'fastify'
import { addProcessMetrics } from './metrics.ts'
import type { RouteModules } from './modules.ts'
import { nodeStatus } from './node-status.ts'
import type { Snapshots } from './responses.ts'

/** Registers the routes for operators: status, snapshots and metrics. */
export function operationRoutes(app: FastifyInstance, modules: RouteModules): void {
  const { replica } = modules

  app.get('/v1/status', { schema: { summary: "Returns this replica's status" } }, async () => nodeStatus(modules))

  app.get(
    '/v1/snapshots',
    { schema: { summary: 'Lists the state snapshots that this replica holds for others, newest first' } },
    async (): Promise<Snapshots> => {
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
