import swagger from '@fastify/swagger'
import type { FastifyInstance } from 'fastify'
import { attestationRoutes } from './attestations.js'
import { callRoutes } from './calls.js'
import { chainRoutes } from './chains/route.js'
import { dashboardRoutes } from './dashboard.js'
import { headOf } from './description.js'
import { eventRoutes } from './events.js'
import { healthRoutes } from './health.js'
import { restrictReads } from './members-only.js'
import type { RouteModules } from './modules.js'
import { completed, type Document } from './openapi.js'
import { operationRoutes } from './operations.js'
import { readRoutes } from './reads.js'
import { replyRoutes } from './replies/route.js'
import { transactionRoutes } from './transactions.js'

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
  eventRoutes(app, modules)
  operationRoutes(app, modules)
  healthRoutes(app, modules)
  const pages = dashboardRoutes(app, modules.logger)
  app.get('/openapi.json', { schema: { hide: true } }, async () => app.swagger())
  if (modules.reads !== 'open') restrictReads(app, modules, pages)
}
