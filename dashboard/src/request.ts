import { errorMessage } from '../../src/base/thrown.ts'
import { LightClient } from '../../src/client/light-client.ts'
import type { NodeStatus } from '../../src/node/api/responses.ts'
import { parseGenesis } from '../../src/protocol/codec/genesis.ts'
import { formatSignedRead, readStatement } from '../../src/protocol/codec/signed-read.ts'
import { allowingStale } from '../../src/protocol/codec/stale-header.ts'
import { BASE, dropSecret, READER, type Reader } from './session.ts'

/** How long a read's signature and the measured clock offset stay valid, in ms. */
const VALIDITY_MS = 45_000

interface Network {
  readonly id: Uint8Array
  /** How far the network's time is ahead of this machine's clock, in ms. */
  readonly aheadMs: number
}

let known: { readonly network: Promise<Network>; readonly atMs: number } | undefined

async function loadNetwork(): Promise<Network> {
  const { networkId } = new LightClient(parseGenesis(await (await send('/v1/genesis')).text()))
  const { timeMs } = (await (await send('/v1/status')).json()) as NodeStatus
  return { id: networkId, aheadMs: timeMs - Date.now() }
}

function network(): Promise<Network> {
  if (known === undefined || Math.abs(Date.now() - known.atMs) > VALIDITY_MS) {
    known = { network: loadNetwork(), atMs: Date.now() }
    known.network.catch(() => {
      known = undefined
    })
  }
  return known.network
}

async function authorization(reader: Reader, path: string): Promise<string> {
  if ('token' in reader) return `Bearer ${reader.token}`
  const { id, aheadMs } = await network()
  const { signer } = reader.identity
  const validUntilMs = Date.now() + aheadMs + VALIDITY_MS
  // Normalize the path as the browser will, because the signature must cover exactly what is sent.
  const { pathname, search } = new URL(path, BASE)
  const signature = await signer.sign(readStatement(id, `${pathname}${search}`, validUntilMs))
  return formatSignedRead({ keyType: signer.keyType, publicKey: signer.publicKey, validUntilMs, signature })
}

/** Sends a request to the replica that serves the page. @throws Error with the problem that it reports */
async function send(path: string, init: RequestInit = {}): Promise<Response> {
  const response = await fetch(`${BASE}${path}`, init)
  if (response.ok) return response
  // A proxy does not answer with a problem document.
  const { detail = `HTTP ${response.status}`, remedy, code } = await response.json().catch(() => ({}))
  // Omit the remedy for a 401, because it is written for SDK and CLI users.
  const message = remedy === undefined || response.status === 401 ? detail : `${detail}. ${remedy}`
  throw Object.assign(new Error(message), { code })
}

async function sendAs(reader: Reader, path: string, init: RequestInit = {}): Promise<Response> {
  const headers = new Headers(init.headers)
  headers.set('authorization', await authorization(reader, path))
  return send(path, { ...init, headers })
}

const READS_STATE = /^\/v1\/(entries|query|state)\b/

const isUnauthorized = (error: unknown): boolean => (error as { readonly code?: unknown }).code === 'api/unauthorized'

/**
 * Returns why the replica does not let this reader read, or `undefined` if it does. It measures the clocks anew, so that
 * a signature that expired while the computer slept is not taken for a retired key.
 */
export async function refusalOf(reader: Reader): Promise<string | undefined> {
  known = undefined
  try {
    await sendAs(reader, allowingStale('/v1/entries?prefix=identity/&limit=1'))
    return undefined
  } catch (error) {
    if (!isUnauthorized(error)) throw error
    return errorMessage(error)
  }
}

/**
 * Sends a request on behalf of the signed-in user. If the replica no longer accepts the user, the tab signs out.
 * @throws Error with the problem that the replica reports, and its `code`
 */
export async function request(wanted: string, init: RequestInit = {}): Promise<Response> {
  // An operator needs the dashboard most while the replica is behind, and every page then says so.
  const path = READS_STATE.test(wanted) ? allowingStale(wanted) : wanted
  if (READER === undefined || path === '/v1/status') return send(path, init)
  try {
    return await sendAs(READER, path, init)
  } catch (error) {
    const refusal = isUnauthorized(error) ? await refusalOf(READER) : undefined
    if (refusal !== undefined) dropSecret(refusal)
    throw error
  }
}
