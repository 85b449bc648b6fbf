import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import send from '@fastify/send'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { compiledFile } from '../../base/compiled-file.ts'
import { portablePath } from '../../platform/files.ts'
import type { Logger } from '../../protocol/ports.ts'
import { compressedFile, encodingFor } from './compressed-files.ts'
import { ProblemError } from './problems.ts'

/** The folder with the dashboard's built files. */
const FOLDER = fileURLToPath(compiledFile('dashboard'))
/**
 * Files that identify the folder as etalon's dashboard. If etalon is bundled into another program, the path may lead to
 * that program's files, which must not be served.
 */
const OWN_FILES = ['assets', 'verify.html']

/** The sandbox engine, which the dashboard loads to recompute the results of deployed code. */
const ENGINE_FILE = 'engine-1.wasm'
const ENGINE_FOLDER = fileURLToPath(compiledFile('sandbox'))

/** Content security policy for the dashboard. Its pages load nothing from other origins and cannot be framed. */
const POLICY = [
  "default-src 'none'",
  // The sandbox needs WebAssembly. This setting does not allow `eval` of JavaScript.
  "script-src 'self' 'wasm-unsafe-eval'",
  "style-src 'self' 'unsafe-inline'",
  "img-src 'self' data:",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ')

/** Content security policy for the verification page, a self-contained file that makes no network requests. */
const POLICY_ALONE =
  "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:; worker-src blob:"

/**
 * Serves the dashboard under `/`, and returns its routes. It uses relative URLs, so it also works behind a proxy that
 * adds a path prefix.
 */
export function dashboardRoutes(app: FastifyInstance, logger: Logger): readonly string[] {
  if (!OWN_FILES.every((name) => existsSync(join(FOLDER, name)))) {
    logger.info(
      { folder: FOLDER },
      'found no dashboard to serve. A bundled program must leave etalon outside the bundle',
    )
    return []
  }
  const hidden = { schema: { hide: true } }
  app.get('/docs', hidden, (_, reply) => reply.redirect('./#/api'))
  const files = new Map([['/', 'index.html']])
  for (const entry of readdirSync(FOLDER, { recursive: true, withFileTypes: true })) {
    const path = portablePath(FOLDER, join(entry.parentPath, entry.name))
    if (entry.isFile()) files.set(`/${path}`, path)
  }
  files.set(`/${ENGINE_FILE}`, ENGINE_FILE)
  // Register one route per file, so that a request's path never reaches the file system.
  for (const [url, path] of files) {
    app.route({ ...hidden, method: ['HEAD', 'GET'], url, handler: (request, reply) => sendFile(path, request, reply) })
  }
  return ['/docs', ...files.keys()]
}

async function sendFile(path: string, request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
  const root = path === ENGINE_FILE ? ENGINE_FOLDER : FOLDER
  const file = await send(request.raw, path, { root, cacheControl: false })
  if (file.type === 'error')
    throw file.statusCode === 404 ? new ProblemError('api/not-found', `GET /${path}`) : file.metadata.error
  reply.code(file.statusCode).headers({
    ...file.headers,
    // Only assets have content-hashed names, so only they can be cached indefinitely.
    'cache-control': path.startsWith('assets/') ? 'public, max-age=31536000, immutable' : 'no-cache',
    'content-security-policy': path === 'verify.html' ? POLICY_ALONE : POLICY,
    'x-content-type-options': 'nosniff',
    'referrer-policy': 'no-referrer',
    vary: [reply.getHeader('vary') ?? [], 'accept-encoding'].flat().join(', '),
  })
  // A range refers to the file as it is.
  const encoding = file.statusCode === 200 ? encodingFor(request.headers['accept-encoding']) : undefined
  if (encoding === undefined) return reply.send(file.stream)
  file.stream.destroy()
  const body = await compressedFile(join(root, path), `${file.headers.ETag}`, encoding)
  return reply.headers({ 'content-encoding': encoding, 'content-length': body.length }).send(body)
}
