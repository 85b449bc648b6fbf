import swagger from '@fastify/swagger'
import type { FastifyInstance } from 'fastify'
import { attestationRoutes } from './attestations.ts'
import { callRoutes } from './calls.ts'
import { chainRoutes } from './chains/route.ts'
import { dashboardRoutes } from './dashboard.ts'
import { headOf } from './description.ts'
import { eventRoutes } from './events.ts'
import { healthRoutes } from './health.ts'
import { restrictReads } from './members-only.ts'
import type { RouteModules } from './modules.ts'
import { completed, type Document } from './openapi.ts'
import { operationRoutes } from './operations.ts'
import { readRoutes } from './reads.ts'
import { replyRoutes } from './replies.ts'
import { serviceQueryRoutes } from './service-queries.ts'
import { transactionRoutes } from './transactions.ts'

/**
 * Registers all routes, and their OpenAPI description at `/openapi.json`. The replica and the ledger are not called
 * until the first request.
 */
export async function registerRoutes(app: FastifyInstance, modules: RouteModules): Promise<void> {
  await app.register(swagger, {
    openapi: headOf('etalon replica', 'See docs/reference/http-api.md.'),
    transformObject: (document) => completed('openapiObject' in document ? (document.openapiObject as Document) : {}),
  })
  transactionRoutes(app, modules)
  callRoutes(app, modules)
  attestationRoutes(app, modules)
  readRoutes(app, modules)
  chainRoutes(app, modules)
  replyRoutes(app, modules)
  serviceQueryRoutes(app, modules)
  eventRoutes(app, modules)
  operationRoutes(app, modules)
  healthRoutes(app, modules)
  const pages = dashboardRoutes(app, modules.logger)
  app.get('/openapi.json', { schema: { hide: true } }, async () => app.swagger())
  restrictReads(app, modules, pages)
}
