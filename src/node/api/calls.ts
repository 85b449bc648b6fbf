import type { FastifyInstance } from 'fastify'
import Type from 'typebox'
import { utf8 } from '../../base/bytes.ts'
import { EtalonError } from '../../base/errors.ts'
import { errorMessage } from '../../base/thrown.ts'
import { refusePersonalData } from '../../metrology/formats/personal-data.ts'
import { validityMs } from '../../protocol/codec/genesis.ts'
import { IDEMPOTENCY_KEY_MAX, keyedNonce, NONCE_BYTES, withSortedKeys } from '../../protocol/codec/idempotency.ts'
import { argumentsText } from '../../protocol/codec/nesting.ts'
import type { TransactionFields } from '../../protocol/codec/transaction.ts'
import type { Digest } from '../../protocol/types/index.ts'
import type { Refusal } from '../../replica/index.ts'
import { clientOf, type RouteModules } from './modules.ts'
import { ProblemError } from './problems.ts'
import type { AcceptedCall } from './responses.ts'
import { JsonCalls } from './retries/json-calls.ts'
import { receiptFile } from './transactions.ts'

const VALIDITY_MS = 45_000
const RETRY_ADVICE = 'An earlier attempt may have executed, so retry only with the same Idempotency-Key and validUntil.'

const Name = Type.String({ pattern: '^[a-z0-9][a-zA-Z0-9._-]{0,63}$' })

const CallQuery = Type.Object({
  wait: Type.Optional(
    Type.Union([Type.Literal('final'), Type.Literal('accepted')], {
      description: '`final` returns the receipt; `accepted` immediately returns 202 and the transaction id',
    }),
  ),
  validUntil: Type.Optional(
    Type.String({
      pattern: '^[0-9]{1,15}$',
      description: 'deadline for executing the call, in ms since 1970; defaults to 45 s from now',
    }),
  ),
  publishPersonalData: Type.Optional(
    Type.Union([Type.Literal('true'), Type.Literal('false')], {
      description:
        '`true` allows user ids and load profiles on the ledger, where every organization keeps them for ever',
    }),
  ),
})

interface CallRequest {
  readonly Params: { readonly contract: string; readonly method: string }
  readonly Querystring: {
    readonly wait?: 'final' | 'accepted'
    readonly validUntil?: string
    readonly publishPersonalData?: 'true' | 'false'
  }
  readonly Body: unknown
}

/**
 * Serializes call arguments as JSON. This can fail even though the body was parsed, if it is nested too deeply.
 * @throws ProblemError `api/invalid-request`
 */
function textOf(args: unknown): string {
  try {
    return argumentsText(args)
  } catch (error) {
    throw new ProblemError('api/invalid-request', errorMessage(error))
  }
}

/** @throws ProblemError `cli/personal-data` */
function checkPersonalData(call: Parameters<typeof refusePersonalData>[0], isKeyed: boolean): void {
  try {
    refusePersonalData(call, '?publishPersonalData=true')
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    const { code, message: detail, remedy } = error
    // An earlier attempt with this key may have had the parameter.
    throw ProblemError.reported({ code, detail, remedy, ...(isKeyed ? { caution: RETRY_ADVICE } : {}) })
  }
}

/**
 * Registers the route for JSON calls, for clients without the SDK. The replica encodes the transaction and vouches for
 * the client.
 */
export function callRoutes(app: FastifyInstance, modules: RouteModules): void {
  const { context, replica } = modules
  const calls = new JsonCalls(modules)

  /**
   * Derives the nonce from the idempotency key, so that identical requests become the same transaction. Without a key,
   * the nonce is random.
   * @throws ProblemError `api/invalid-request`
   */
  const nonceOf = (client: string, key: string | undefined, hasValidity: boolean): Uint8Array => {
    if (key === undefined) return globalThis.crypto.getRandomValues(new Uint8Array(NONCE_BYTES))
    if (!hasValidity) {
      throw new ProblemError('api/invalid-request', 'Idempotency-Key needs validUntil, which a retry must repeat')
    }
    if (key === '' || key.length > IDEMPOTENCY_KEY_MAX) {
      throw new ProblemError('api/invalid-request', `Idempotency-Key must have 1 to ${IDEMPOTENCY_KEY_MAX} characters`)
    }
    return keyedNonce(context.sha256, client, key)
  }

  app.post<CallRequest>(
    '/v1/calls/:contract/:method',
    {
      schema: {
        summary: "Submits a call for one of this organization's clients, with JSON arguments in the body",
        params: Type.Object({ contract: Name, method: Name }),
        querystring: CallQuery,
        headers: Type.Object({
          'idempotency-key': Type.Optional(
            Type.String({ description: 'requests with the same key, call and `validUntil` are executed at most once' }),
          ),
        }),
      },
    },
    async ({ params, query, body, headers, ip }, reply) => {
      const holder = clientOf(modules, headers.authorization)
      if (holder === undefined) {
        throw new ProblemError('api/unauthorized', 'a call needs the bearer token of a client of this organization')
      }
      const { client } = holder
      const { validUntil, wait = 'final' } = query
      const validUntilMs =
        validUntil === undefined
          ? replica.status().timeMs + validityMs(context.genesis.parameters, VALIDITY_MS)
          : Number(validUntil)
      const key = headers['idempotency-key'] as string | undefined
      const isKeyed = key !== undefined
      const args = textOf(body ?? {})
      if (query.publishPersonalData !== 'true') checkPersonalData({ ...params, args: body }, isKeyed)
      const fields: TransactionFields = {
        ...params,
        organization: context.organization,
        authentication: { mode: 'vouched', client },
        // A keyed call is encoded as the SDKs encode it, so that a retry is the same transaction wherever it is made.
        args: utf8(isKeyed ? withSortedKeys(args) : args),
        validUntilMs,
        nonce: nonceOf(client, key, validUntil !== undefined),
      }
      const { id, outcome, isInvalid } = await calls.submit({ fields, holder, address: ip, isKeyed, wait })
      if (outcome === undefined) {
        return reply.code(202).send({ transaction: id, validUntil: validUntilMs } satisfies AcceptedCall)
      }
      // A response that names the transaction tells the client to repeat the request.
      if (outcome.kind === 'refused')
        throw isInvalid ? ProblemError.reported(outcome) : refusedCall(outcome, id, isKeyed)
      return reply.type('application/json').send(receiptFile(modules, outcome.block, outcome.index))
    },
  )
}

/**
 * Converts a refusal into an error. If the call has an idempotency key, the error warns that an earlier attempt may
 * have executed. The exception is `transaction/expired`, which proves that none did.
 */
function refusedCall(refusal: Refusal, transaction: Digest, isKeyed: boolean): ProblemError {
  const problem = { ...refusal, transaction }
  if (!isKeyed || refusal.code === 'transaction/expired') return ProblemError.reported(problem)
  const isUnknown = refusal.code === 'transaction/outcome-unknown'
  return ProblemError.reported({ ...problem, ...(isUnknown ? { remedy: RETRY_ADVICE } : { caution: RETRY_ADVICE }) })
}
