import { resolve } from 'node:path'
import { utf8 } from '../../../../src/base/bytes.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { encodeBytes } from '../../../../src/client/calls/transaction.ts'
import { callsOf } from '../../../../src/contracts/identity/model.ts'
import { type ClientSigner, EtalonClient, type Identity } from '../../../../src/entries/client.ts'
import { generateMemberKey, tokenHash } from '../../../../src/node/config/network-files.ts'
import { createSigner } from '../../../../src/node/keys/signer.ts'
import { WAIT_MS_MAX } from '../../../support/eventually.ts'
import { LONG_VALIDITY, RealNetwork } from '../../../support/real-network.ts'
import type { RealNode } from '../../../support/real-node.ts'

export const NOTE = { category: 'note', subject: 'scale-1', payload: 'checked' }

/** Returns the config entry of a token. Unless `name` is given, the token is its own name. */
export const entry = (token: string, allow?: readonly string[], name = token) => ({
  name,
  tokenHash: tokenHash(token),
  allow,
})

export const bearer = (token: string) => ({ authorization: `Bearer ${token}` })

/** Starts one voter that runs the log `orders`. */
export const startVoter = (): Promise<RealNetwork> =>
  RealNetwork.start(1, { ...LONG_VALIDITY, modules: [resolve('test/support/orders-log.mjs')] })

/** Changes a running node's tokens and options of `api`. */
export function reloadWith(node: RealNode, clients: readonly object[], api: object = {}): void {
  node.configure({ clients, api: { ...node.config().api, ...api } }).reload()
}

export type Member = Identity & { readonly signer: ClientSigner }

/** Enrolls an operator in the node's organization. */
export async function enroll(node: RealNode, name: string, allow: readonly string[] | undefined): Promise<Member> {
  const { publicKey, seed } = generateMemberKey(node.organization, name)
  const { sign } = createSigner(Buffer.from(seed, 'hex'))
  const key = { keyType: 'ed25519', publicKey } as const
  const calls = callsOf(allow)
  const args = { name, kind: 'operator', ...key, ...(calls === undefined ? {} : { allow: calls }) } as const
  const { code, detail } = await node.client().submit('identity', 'enroll', args)
  if (code !== '') throw new Error(`${code}: ${detail}`)
  return { organization: node.organization, signer: { ...key, sign } }
}

/** Returns the identity of a client whose token is its name. */
export const holderOf = ({ organization }: RealNode, client: string): Identity => ({ organization, client })

export function clientAt({ network, url }: RealNode, identity: Identity): EtalonClient {
  const options = { genesis: network.genesis, urls: [url], identity, suite: nativeSuite, timeoutMs: WAIT_MS_MAX }
  return new EtalonClient('client' in identity ? { ...options, token: identity.client } : options)
}

/** Encodes a call of `CONTRACT.METHOD`, with JSON arguments or a log's packed commands. */
export async function encoded(node: RealNode, identity: Identity, call: string, args: unknown, validForMs = 300_000) {
  const [contract = '', method = ''] = call.split('.')
  const bytes = args instanceof Uint8Array ? args : utf8(JSON.stringify(args))
  return encodeBytes(node.parts.context, identity, { contract, method, validUntilMs: Date.now() + validForMs }, bytes)
}
