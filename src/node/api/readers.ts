import type { FastifyRequest } from 'fastify'
import { fromHex } from '../../base/bytes.ts'
import { allows, type KeyRecord } from '../../contracts/identity/model.ts'
import { isValidSignature } from '../../protocol/chain/index.ts'
import { ALL_BLOCKS, parseSignedRead, readStatement, type SignedRead } from '../../protocol/codec/signed-read.ts'
import { beyondTokenLimits, expulsionOf } from '../../replica/index.ts'
import { atLeast, clientOf, type RouteModules } from './modules.ts'
import { ProblemError } from './problems.ts'
import { keyRecord, memberName } from './trace/member-names.ts'

/**
 * Maximum time for which the signature on a read request may remain valid.
 * @limit ms. Beyond the limit: `api/unauthorized`
 */
export const SIGNED_READ_MS_MAX = 120_000

/** The requests that `requireReader` has accepted. */
const accepted = new WeakSet<FastifyRequest>()

/**
 * Identifies a reader by its bearer token, or by its signature of the request.
 * @param paths the request paths over which a signature is accepted
 * @returns the reader's organization
 * @throws ProblemError `api/unauthorized`, `read/behind` or `replica/busy`
 */
export async function requireReader(
  modules: RouteModules,
  request: FastifyRequest,
  paths = signedPaths(request),
): Promise<string> {
  const { authorization = '' } = request.headers
  const read = parseSignedRead(authorization)
  if (read !== undefined) {
    verify(modules, read, paths)
    request.caller = () => memberName(modules, read.publicKey)
    // Wait for `minHeight` before looking up the key, because the member may have been enrolled in that very block.
    const { minHeight = '' } = request.query as { readonly minHeight?: string }
    await atLeast(modules, /^[0-9]{1,15}$/.test(minHeight) ? { minHeight } : {})
  }
  const organization = organizationOf(modules, authorization)
  accepted.add(request)
  return organization
}

/**
 * Like `requireReader`, for a request that is a step of a call. The token or key must be allowed to make that call.
 * @throws ProblemError `identity/not-authorized`, or as `requireReader`
 */
export async function requireCaller(
  modules: RouteModules,
  request: FastifyRequest,
  call: { readonly contract: string; readonly method: string },
): Promise<string> {
  const organization = await requireReader(modules, request)
  const { authorization = '' } = request.headers
  const read = parseSignedRead(authorization)
  if (read === undefined) {
    const limit = beyondTokenLimits(clientOf(modules, authorization) ?? {}, call)
    if (limit !== undefined) throw ProblemError.reported(limit)
    return organization
  }
  const { name, allow } = memberOf(modules, read)
  if (allows(allow, call.contract, call.method)) return organization
  const detail = `${name} of ${organization} is not allowed to call ${call.contract}.${call.method}`
  throw ProblemError.reported({ code: 'identity/not-authorized', detail })
}

/**
 * Verifies a request's signature, but not whose key made it.
 * @throws ProblemError `api/unauthorized`
 */
export function requireSignature(modules: RouteModules, request: FastifyRequest): SignedRead {
  const read = parseSignedRead(request.headers.authorization ?? '')
  if (read === undefined) throw refusal('this read needs the signature of a member, and a token does not suffice')
  verify(modules, read, signedPaths(request))
  request.caller = () => memberName(modules, read.publicKey)
  return read
}

/**
 * Requires the reader to be a member or client of this replica's own organization.
 * @throws ProblemError `api/unauthorized`
 */
export async function requireOwnReader(modules: RouteModules, request: FastifyRequest, path: string): Promise<void> {
  const { organization } = modules.context
  if ((await requireReader(modules, request, [path, ...signedPaths(request)])) !== organization) {
    throw refusal(`the key does not belong to ${organization}, which runs this replica`)
  }
}

/** Returns whether `requireReader` has accepted a request, and its token or key is still valid. */
export function isStillReader(modules: RouteModules, request: FastifyRequest): boolean {
  // While reads were open, nobody verified the signature.
  if (!accepted.has(request)) return false
  try {
    organizationOf(modules, request.headers.authorization ?? '')
    return true
  } catch {
    return false
  }
}

/** Returns the organization that a token or key belongs to now. It does not verify the signature. */
function organizationOf(modules: RouteModules, authorization: string): string {
  const read = parseSignedRead(authorization)
  if (read !== undefined) return memberOf(modules, read).organization
  if (/^Bearer /i.test(authorization) && clientOf(modules, authorization) !== undefined) {
    return modules.context.organization
  }
  throw refusal('this read needs a bearer token or the signature of a member')
}

/** Returns the member that a key belongs to now. @throws ProblemError `api/unauthorized` */
export function memberOf(modules: RouteModules, read: SignedRead): KeyRecord {
  const { context, ledger } = modules
  const key = keyRecord(modules, read.publicKey)
  if (key === undefined || key.keyType !== read.keyType) throw refusal('the key does not belong to a member')
  if (key.retired) throw refusal('the key is retired')
  // Members of an expelled organization may still read from that organization's own replica.
  if (key.organization !== context.organization && expulsionOf(ledger, key.organization) !== undefined) {
    throw refusal("the key's organization was expelled")
  }
  return key
}

function verify({ context, replica }: RouteModules, read: SignedRead, paths: readonly string[]): void {
  const { keyType, signature, validUntilMs } = read
  const leftMs = validUntilMs - replica.status().timeMs
  if (leftMs <= 0 || leftMs > SIGNED_READ_MS_MAX) {
    throw refusal(`the signature is not valid at this time, or for longer than ${SIGNED_READ_MS_MAX / 1_000} s`)
  }
  const publicKey = fromHex(read.publicKey) ?? new Uint8Array()
  const isSigned = (path: string): boolean => {
    const message = readStatement(context.networkId, path, validUntilMs)
    return isValidSignature(context.suite, { keyType, publicKey, message, signature })
  }
  if (![...new Set(paths)].some(isSigned)) throw refusal(`the signature does not match the key and ${paths[0]}`)
}

/**
 * Returns the paths that a reader may have signed: the URL as received, and as the SDK would encode it. They can differ
 * because a proxy that strips a prefix may also decode the path, such as `%2F` in a state key. For block receipts, the
 * wildcard path is accepted too.
 */
function signedPaths({ url, params, routeOptions }: FastifyRequest): readonly string[] {
  const values = params as Readonly<Record<string, string>>
  const path = (routeOptions.url ?? '').replace(/:(\w+)|\*/g, (_, name = '*') => encodeURIComponent(values[name] ?? ''))
  const own = [url, url.includes('?') ? `${path}${url.slice(url.indexOf('?'))}` : path]
  return routeOptions.url === '/v1/blocks/:height/receipts' ? [...own, ALL_BLOCKS] : own
}

const refusal = (detail: string): ProblemError => new ProblemError('api/unauthorized', detail)
