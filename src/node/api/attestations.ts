import type { FastifyInstance, FastifyRequest } from 'fastify'
import Type from 'typebox'
import { RAW_DATA_BYTES_MAX, SALT_BYTES, saltedInputHash } from '../../metrology/rules/attestation.ts'
import { atLeast, MinHeight, type MinHeightQuery, type RouteModules } from './modules.ts'
import { ProblemError } from './problems.ts'
import { requireCaller } from './readers.ts'
import type { AttestationAnswer } from './responses.ts'

/** Maximum size of a request body, which is the salt followed by the raw data. */
const BODY_BYTES_MAX = SALT_BYTES + RAW_DATA_BYTES_MAX

/** The call that records an attested result. Only those who may make it get attestations. */
const ATTESTED_CALL = { contract: 'measuring', method: 'measureAttested' }

interface Route {
  readonly Reply: AttestationAnswer
  readonly Params: { readonly system: string; readonly version: string }
  readonly Querystring: MinHeightQuery & {
    readonly replica: string
    readonly inputHash: string
    readonly counter?: string
  }
}

const schema = {
  summary: "Runs a measuring program on the operator's raw data, and returns the signed result",
  consumes: ['application/octet-stream'],
  params: Type.Object({ system: Type.String({ maxLength: 96 }), version: Type.String({ maxLength: 14 }) }),
  querystring: Type.Object({
    replica: Type.String({ pattern: '^(0|[1-9][0-9]{0,8})$', description: 'id of the replica that should answer' }),
    inputHash: Type.String({ pattern: '^[0-9a-f]{64}$', description: 'salted hash of the raw data' }),
    counter: Type.Optional(
      Type.String({ pattern: '^(0|[1-9][0-9]{0,15})$', description: 'counter that the instrument signed' }),
    ),
    ...MinHeight.properties,
  }),
}

/**
 * Registers the attestation route. A caller without a bearer token signs the URL, which contains the replica's id and
 * the body's hash, so the signature cannot be reused for another replica or body.
 */
export function attestationRoutes(app: FastifyInstance, modules: RouteModules): void {
  const { context } = modules
  const senders = new WeakMap<FastifyRequest, string>()
  const attester = () => {
    if (modules.attester === undefined) throw new ProblemError('measure/not-attesting', 'this API runs no programs')
    return modules.attester
  }

  app.post<Route>(
    '/v1/attestations/:system/:version',
    {
      bodyLimit: BODY_BYTES_MAX,
      schema,
      // Reject unauthorized callers, and organizations with too many pending requests, before reading the body.
      async preParsing(request, reply) {
        const organization = await requireCaller(modules, request, ATTESTED_CALL)
        const bytes = Math.min(Number(request.headers['content-length'] ?? BODY_BYTES_MAX), BODY_BYTES_MAX)
        const release = attester().admit(organization, bytes)
        if (reply.raw.destroyed) release()
        else reply.raw.once('close', release)
        senders.set(request, organization)
      },
    },
    async (request, reply) => {
      const { params, query, body } = request
      const hangUp = new AbortController()
      reply.raw.once('close', () => hangUp.abort())
      if (Number(query.replica) !== context.self)
        throw new ProblemError('api/unauthorized', `the request is for replica ${query.replica}, not ${context.self}`)
      if (!(body instanceof Uint8Array) || body.length < SALT_BYTES)
        throw new ProblemError('api/invalid-request', 'the body must be the salt and the raw data, as octet-stream')
      const rawData = body.subarray(SALT_BYTES)
      const { inputHash } = query
      if (saltedInputHash(context, body.subarray(0, SALT_BYTES), rawData) !== inputHash)
        throw new ProblemError('api/invalid-request', 'the body does not match inputHash')
      await atLeast(modules, query)
      const counter = query.counter === undefined ? undefined : Number(query.counter)
      const organization = senders.get(request) as string
      return attester().attest({ ...params, organization, counter, inputHash, rawData, signal: hangUp.signal })
    },
  )
}
