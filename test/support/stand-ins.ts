import { nativeSuite } from '../../src/base/crypto/native.ts'
import { HEIGHT_KEY } from '../../src/client/reads/quorum-read.ts'
import { type ClientOptions, EtalonClient } from '../../src/entries/client.ts'
import { type InProcessNetwork, testSigner } from './in-process.ts'

/** What a client finds behind its addresses: real replicas, or stand-ins that replay their earlier, signed answers. */

export type Address = (url: URL, init: RequestInit) => Response | Promise<Response>

/** The answers of a replica at one height, by path. */
export interface Recording {
  readonly height: number
  readonly answers: ReadonlyMap<string, { readonly status: number; readonly document: object }>
}

export const memberKey = (name: string): string => `identity/members/org0/${name}`
export const memberArgs = (name: string) => ({ organization: 'org0', name })

/** A write that `memberKey` and the query `identity.member` show. */
export const enroll = (client: EtalonClient, name: string) =>
  client.submit('identity', 'enroll', {
    name,
    keyType: 'ed25519',
    publicKey: testSigner(name).publicKey,
    kind: 'client',
  })

export const problem = (code: string, status: number, more: object = {}): Response =>
  Response.json({ code, detail: code, ...more }, { status })

export const live =
  (base: string): Address =>
  ({ pathname, search }, init) =>
    fetch(`${base}${pathname}${search}`, init)

export const down: Address = () => Promise.reject(new Error('down'))

export const mute: Address = (_, { signal }) =>
  new Promise((_, reject) => signal?.addEventListener('abort', () => reject(signal.reason)))

/** Records what a replica says now about the height, and about a member. */
export async function record(base: string, name: string): Promise<Recording> {
  const post = { method: 'POST', headers: { 'content-type': 'application/json' } }
  const requests: readonly [string, RequestInit?][] = [
    [`/v1/state/${encodeURIComponent(HEIGHT_KEY)}`],
    [`/v1/state/${encodeURIComponent(memberKey(name))}`],
    ['/v1/query/identity/member', { ...post, body: JSON.stringify(memberArgs(name)) }],
    ['/v1/query/identity/members', { ...post, body: '{"organization":"org0"}' }],
  ]
  const answers = new Map<string, { readonly status: number; readonly document: { readonly height?: number } }>()
  for (const [path, init] of requests) {
    const response = await fetch(base + path, init)
    answers.set(path, { status: response.status, document: (await response.json()) as object })
  }
  return { height: [...answers.values()][0]?.document.height ?? 0, answers }
}

/** Replays old answers under any number, whatever height the client demands. */
export const liar =
  ({ answers }: Recording, replica: number, changes: object = {}): Address =>
  ({ pathname }) => {
    const answer = answers.get(pathname)
    if (answer === undefined) return problem('transaction/unknown', 404)
    return Response.json({ ...answer.document, replica, ...changes }, { status: answer.status })
  }

/**
 * A correct replica that has not got past a height.
 * @param links the replica whose view links it serves
 */
export const lagging =
  (recording: Recording, replica: number, links: Address = down): Address =>
  (url, init) => {
    if (url.pathname === '/v1/views') return links(url, init)
    if (Number(url.searchParams.get('minHeight')) > recording.height) return problem('read/behind', 503)
    return liar(recording, replica)(url, init)
  }

/** Returns a client that knows only the genesis. Changing `addresses` changes who answers. */
export function clientOf(
  network: InProcessNetwork,
  addresses: readonly Address[],
  options: Partial<ClientOptions> = {},
): EtalonClient {
  return new EtalonClient({
    genesis: network.genesis,
    identity: network.identity(0, 'admin'),
    suite: nativeSuite,
    timeoutMs: 200_000,
    urls: addresses.map((_, i) => `http://replica:${1_000 + i}`),
    fetch: async (text, init) => {
      const url = new URL(text)
      return await (addresses[Number(url.port) - 1_000] ?? down)(url, init)
    },
    ...options,
  })
}
