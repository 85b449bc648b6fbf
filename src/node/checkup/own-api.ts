import { get as getPlain, type IncomingMessage } from 'node:http'
import { get as getSecure } from 'node:https'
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
      const response = await get(`${url}/v1/status`)
      const status = (await json(response)) as NodeStatus
      if (response.statusCode === 429) return 'busy'
      if (status.replica === replica && status.network === genesisDocument.network) return status
    } catch {
      // No replica answers there.
    }
  }
  return undefined
}

/** Returns the voters of the latest view that the running replica knows. Falls back to the genesis view. */
export async function ownVoters(config: NodeConfig): Promise<readonly ReplicaInfo[]> {
  let view = { id: 0, replicas: config.genesisDocument.replicas }
  for (const url of ownUrls(config)) {
    for (;;) {
      const page = get(`${url}/v1/views?after=${view.id}`)
        .then(buffer)
        .then((bytes) => readViewsPage(nativeSuite.sha256, bytes, undefined))
      const next = (await page.catch(() => undefined))?.links.at(-1)?.view
      if (next === undefined || next.id <= view.id) break
      view = next
    }
  }
  return view.replicas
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
 * Sends a GET request without verifying the certificate, which is issued for a public name, possibly by a private CA.
 * This is safe because the request contains no secrets.
 */
function get(url: string): Promise<IncomingMessage> {
  const options = { agent: false, rejectUnauthorized: false, signal: AbortSignal.timeout(OWN_STATUS_MS_MAX) }
  return new Promise((resolve, reject) => {
    const send = url.startsWith('https:') ? getSecure : getPlain
    send(url, options, resolve).on('error', reject)
  })
}
