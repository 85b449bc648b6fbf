import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { ProblemError } from './problems.ts'

/** Answers requests without a route: 405 if the path has routes for other methods, and 404 otherwise. */
export function answerUnknownRoutes(app: FastifyInstance): void {
  const routes: { readonly url: string; readonly path: RegExp; readonly method: string }[] = []
  app.addHook('onRoute', ({ url, method }) => {
    // Skip the CORS preflight route, which matches every path.
    if (url === '*') return
    const path = new RegExp(`^${url.replace(/:[^/]+/g, '[^/]+').replace('*', '.+')}$`)
    for (const name of [method].flat()) routes.push({ url, path, method: name })
  })
  const refuse = (request: FastifyRequest, reply: FastifyReply): never => {
    const path = pathOf(request)
    const fixed = routes.filter(({ url }) => url === path)
    const matching = fixed.length > 0 ? fixed : routes.filter((route) => route.path.test(path))
    const allowed = matching.map(({ method }) => method)
    if (allowed.length === 0) throw new ProblemError('api/not-found', `${request.method} ${request.url}`)
    reply.header('allow', allowed.join(', '))
    throw new ProblemError('api/wrong-method', `${request.method} ${path}; allowed: ${allowed.join(', ')}`)
  }
  // Reject early, so that an unknown route is not reported as an invalid body.
  app.addHook('onRequest', async (request, reply) => {
    if (request.is404 || isTakenForParameter(request)) refuse(request, reply)
  })
  app.setNotFoundHandler(refuse)

  /**
   * Returns whether a fixed path was mistaken for a parameter, as when `GET /v1/transactions/batch` matches
   * `/v1/transactions/:id`.
   */
  function isTakenForParameter(request: FastifyRequest): boolean {
    const { url = '' } = request.routeOptions
    return url.includes(':') && routes.some((route) => route.url === pathOf(request))
  }
}

const pathOf = ({ url }: FastifyRequest): string => url.split('?')[0] ?? ''
