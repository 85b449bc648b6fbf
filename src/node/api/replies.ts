import {
  createCipheriv,
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  hkdfSync,
  type KeyObject,
} from 'node:crypto'
import type { FastifyInstance } from 'fastify'
import Type from 'typebox'
import { REPLY_KEY_BYTES, REPLY_NONCE, replyKeyInfo } from '../../protocol/codec/encrypted-reply.ts'
import { parseSignedRead } from '../../protocol/codec/signed-read.ts'
import { observerMark, type RouteModules } from './modules.ts'
import { ProblemError } from './problems.ts'
import { requireReader } from './readers.ts'
import type { CommandReply } from './responses.ts'

interface Route {
  readonly Reply: CommandReply
  readonly Params: { readonly log: string; readonly id: string }
  readonly Querystring: { readonly minHeight: string; readonly recipient: string; readonly command?: string }
}

const schema = {
  summary: "Returns a service's reply to a signed command, encrypted, to the key that signed the command",
  params: Type.Object({
    log: Type.String({ maxLength: 64 }),
    id: Type.String({ pattern: '^[0-9a-f]{64}$', description: 'transaction id' }),
  }),
  querystring: Type.Object({
    minHeight: Type.String({ pattern: '^[1-9][0-9]{0,14}$', description: "height in the transaction's receipt" }),
    recipient: Type.String({ pattern: '^[0-9a-f]{64}$', description: 'X25519 public key to encrypt the reply to' }),
    command: Type.Optional(
      Type.String({ pattern: '^[0-9]{1,4}$', description: 'index of the command in its transaction; defaults to 0' }),
    ),
  }),
}

/**
 * Registers the route for replies. The signer signs the URL, which names the key that the reply is encrypted to. Binding
 * the signature to a replica's id would not do, because a faulty replica can claim another's id.
 */
export function replyRoutes(app: FastifyInstance, modules: RouteModules): void {
  app.get<Route>('/v1/logs/:log/replies/:id', { schema }, async (request, response) => {
    const { params, query, headers } = request
    const hangUp = new AbortController()
    response.raw.once('close', () => hangUp.abort())
    response.header('cache-control', 'no-store')
    const signer = parseSignedRead(headers.authorization ?? '')?.publicKey
    if (signer === undefined) throw new ProblemError('api/unauthorized', "a reply needs its command's signer to sign")
    const height = Number(query.minHeight)
    // This also waits until the replica has the block, in case it is behind.
    const organization = await requireReader(modules, request)
    if (modules.replies === undefined) throw new ProblemError('reply/no-service', 'this API runs no services')
    const command = Number(query.command ?? 0)
    const wanted = { log: params.log, transaction: params.id, command, height, organization, signer }
    const reply = await modules.replies.get(wanted, hangUp.signal)
    return { height, ...encrypted(reply, Buffer.from(query.recipient, 'hex')), ...observerMark(modules) }
  })
}

/** @throws ProblemError `api/invalid-request` */
function encrypted(reply: Uint8Array, recipient: Buffer): Pick<CommandReply, 'ephemeral' | 'ciphertext'> {
  const { publicKey, privateKey } = generateKeyPairSync('x25519')
  const ephemeral = publicKey.export({ format: 'der', type: 'spki' }).subarray(-REPLY_KEY_BYTES)
  const info = replyKeyInfo(ephemeral, recipient)
  const key = new Uint8Array(hkdfSync('sha256', sharedSecret(privateKey, recipient), '', info, REPLY_KEY_BYTES))
  const cipher = createCipheriv('chacha20-poly1305', key, REPLY_NONCE)
  const ciphertext = Buffer.concat([cipher.update(reply), cipher.final(), cipher.getAuthTag()])
  return { ephemeral: ephemeral.toString('hex'), ciphertext: ciphertext.toString('base64') }
}

function sharedSecret(privateKey: KeyObject, recipient: Buffer): Buffer {
  try {
    const key = { kty: 'OKP', crv: 'X25519', x: recipient.toString('base64url') }
    return diffieHellman({ privateKey, publicKey: createPublicKey({ key, format: 'jwk' }) })
  } catch {
    throw new ProblemError('api/invalid-request', '`recipient` is not a usable X25519 public key')
  }
}
