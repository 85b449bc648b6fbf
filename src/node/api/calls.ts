import type { FastifyInstance } from 'fastify'
import Type from 'typebox'
import { toHex, utf8 } from '../../base/bytes.js'
import { validityMs } from '../../protocol/codec/genesis.js'
import { argumentsText } from '../../protocol/codec/nesting.js'
import { transactionId } from '../../protocol/codec/statements.js'
import { encodeTransaction, encodeTransactionBody } from '../../protocol/codec/transaction.js'
import type { Digest, TimeMs } from '../../protocol/types/index.js'
import type { Outcome } from '../../replica/index.js'
import { clientOf, type RouteModules } from './modules.js'
import { ProblemError } from './problems.js'
import type { AcceptedCall } from './responses.js'
import { receiptFile } from './transactions.js'

const NONCE_BYTES = 12
const VALIDITY_MS = 45_000
/**
 * Length of an `Idempotency-Key`.
 * @limit characters: `api/invalid-request`
 */
export const IDEMPOTENCY_KEY_MAX = 255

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
})

interface CallRequest {
  readonly Params: { readonly contract: string; readonly method: string }
  readonly Querystring: { readonly wait?: 'final' | 'accepted'; readonly validUntil?: string }
  readonly Body: unknown
}

/** A body that was parsed can still be too deep to write again. @throws ProblemError `api/invalid-request` */
function textOf(args: unknown): string {
  try {
    return argumentsText(args)
  } catch (error) {
    throw new ProblemError('api/invalid-request', (error as Error).message)
  }
}

/** Calls as JSON, for clients without the SDK. The replica encodes the transaction and vouches for the client. */
export function callRoutes(app: FastifyInstance, modules: RouteModules): void {
  const { context, replica } = modules

  /**
   * The key determines the nonce, so equal requests are one transaction. Without a key, every request is a new one.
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
    return context.sha256(utf8(JSON.stringify(['etalon idempotency key', client, key]))).slice(0, NONCE_BYTES)
  }

  const encode = (
    client: string,
    { contract, method }: CallRequest['Params'],
    args: unknown,
    validUntilMs: TimeMs,
    nonce: Uint8Array,
  ): { readonly id: Digest; readonly bytes: Uint8Array } => {
    const { networkId, organization, sha256 } = context
    const body = encodeTransactionBody(networkId, {
      organization,
      authentication: { mode: 'vouched', client },
      contract,
      method,
      args: utf8(textOf(args)),
      validUntilMs,
      nonce,
    })
    return { id: toHex(transactionId(sha256, networkId, body)), bytes: encodeTransaction(body, new Uint8Array(0)) }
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
            Type.String({ description: 'requests with the same key, call and `validUntil` are executed once' }),
          ),
        }),
      },
    },
    async ({ params, query, body, headers, ip }, reply) => {
      const { client } = clientOf(modules, headers.authorization)
      if (client === undefined) {
        throw new ProblemError('api/unauthorized', 'a call needs the bearer token of a client of this organization')
      }
      const { validUntil, wait = 'final' } = query
      const validUntilMs =
        validUntil === undefined
          ? replica.status().timeMs + validityMs(context.genesis.parameters, VALIDITY_MS)
          : Number(validUntil)
      const key = headers['idempotency-key'] as string | undefined
      const { id, bytes } = encode(
        client,
        params,
        body ?? {},
        validUntilMs,
        nonceOf(client, key, validUntil !== undefined),
      )
      let outcome: Outcome | undefined
      const settled = new Promise<Outcome>((resolve) => {
        replica.submitAll([bytes], wait === 'accepted' ? { client } : { client, address: ip }, (of) => {
          outcome = of
          resolve(of)
        })
      })
      // A call without an address is not queued, so the replica has accepted or refused it by now.
      if (wait === 'accepted' && outcome === undefined) {
        return reply.code(202).send({ transaction: id, validUntil: validUntilMs } satisfies AcceptedCall)
      }
      const known = await settled
      if (known.kind === 'refused') throw ProblemError.reported(known)
      return reply.type('application/json').send(receiptFile(modules, known.block, known.index))
    },
  )
}
