import { type IncomingMessage, request as requestPlain } from 'node:http'
import { request as requestSecure } from 'node:https'
import { buffer, json } from 'node:stream/consumers'
import { nativeSuite } from '../../base/crypto/native.ts'
import { hostAndPort } from '../../net/host-and-port.ts'
import type { ReplicaInfo } from '../../protocol/types/index.ts'
import type { NodeStatus } from '../api/index.ts'
import type { NodeConfig } from '../config/index.ts'
import { readViewsPage } from '../joining/index.ts'
import { readRunNote } from '../storage/index.ts'

/** How long `etalon doctor` waits for the local replica to respond, in ms. */
const OWN_STATUS_MS_MAX = 8_000

/** Maps each wildcard listen address to its loopback address. */
const LOOPBACK: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' }

/**
 * Returns the status of the configured replica, if it is running on this machine.
 * @returns `'busy'` if the API responds, but rate-limits the request
 */
export async function ownStatus(config: NodeConfig): Promise<NodeStatus | 'busy' | undefined> {
  const { genesisDocument, replica } = config
  for (const url of ownUrls(config)) {
    try {
      const response = await send(`${url}/v1/status`)
      const status = (await json(response)) as NodeStatus
      if (response.statusCode === 429) return 'busy'
      if (status.replica === replica && status.network === genesisDocument.network) return status
    } catch {
      // No replica answers there.
    }
  }
  return undefined
}

/** Returns the status of the replica that uses a data folder, if it is running. This needs no config. */
export async function statusAtFolder(data: string): Promise<NodeStatus | undefined> {
  try {
    const url = readRunNote(data)?.url
    return url === undefined ? undefined : ((await json(await send(`${url}/v1/status`))) as NodeStatus)
  } catch {
    // No replica answers there.
    return undefined
  }
}

/** Returns the voters of the latest view that the running replica knows. Falls back to the genesis view. */
export async function ownVoters(config: NodeConfig): Promise<readonly ReplicaInfo[]> {
  let view = { id: 0, replicas: config.genesisDocument.replicas }
  for (const url of ownUrls(config)) {
    for (;;) {
      const page = send(`${url}/v1/views?after=${view.id}`)
        .then(buffer)
        .then((bytes) => readViewsPage(nativeSuite.sha256, bytes, undefined))
      const next = (await page.catch(() => undefined))?.links.at(-1)?.view
      if (next === undefined || next.id <= view.id) break
      view = next
    }
  }
  return view.replicas
}

/** Runs a query on the running replica, without a credential. Returns `undefined` if it is refused or fails. */
export async function ownQuery(config: NodeConfig, contract: string, name: string, args: object): Promise<unknown> {
  for (const url of ownUrls(config)) {
    const answer = await send(`${url}/v1/query/${contract}/${name}`, JSON.stringify(args))
      .then(json)
      .catch(() => undefined)
    if (answer !== undefined) return (answer as { readonly value?: unknown } | null)?.value
  }
  return undefined
}

/**
 * Returns the URLs at which the local API may be listening. The config alone is not enough, because it may specify port
 * 0, or may have changed since startup.
 */
function ownUrls({ api, data }: NodeConfig): readonly string[] {
  const host = LOOPBACK[api.host] ?? api.host
  const configured = `http${api.tls === undefined ? '' : 's'}://${hostAndPort(host, api.port)}`
  return [...new Set([api.port === 0 ? [] : configured, readRunNote(data)?.url ?? []].flat())]
}

/**
 * Sends a GET request, or a POST if there is a JSON body. It does not verify the certificate, which is issued for a
 * public name, possibly by a private CA. This is safe because the request contains no secrets.
 */
function send(url: string, body?: string): Promise<IncomingMessage> {
  const options = { agent: false, rejectUnauthorized: false, signal: AbortSignal.timeout(OWN_STATUS_MS_MAX) }
  return new Promise((resolve, reject) => {
    const request = url.startsWith('https:') ? requestSecure : requestPlain
    const post = body === undefined ? {} : { method: 'POST', headers: { 'content-type': 'application/json' } }
    request(url, { ...options, ...post }, resolve)
      .on('error', reject)
      .end(body)
  })
}
