import { get as getPlain, type IncomingMessage } from 'node:http'
import { get as getSecure } from 'node:https'
import { isIPv6 } from 'node:net'
import { buffer, json } from 'node:stream/consumers'
import { nativeSuite } from '../../base/crypto/native.js'
import type { ReplicaInfo } from '../../protocol/types/index.js'
import type { NodeStatus } from '../api/responses.js'
import type { NodeConfig } from '../config/config.js'
import { readViewsPage } from '../joining/views-page.js'
import { readRunNote } from '../startup/run-note.js'

/** Time after which `etalon doctor` counts the local replica as not answering, ms. */
const OWN_STATUS_MS_MAX = 8_000

/** Addresses at which a server is reached that listens on all of them. */
const LOOPBACK: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' }

/**
 * Returns the status of the replica of a config, if it runs on this machine.
 * @returns `'busy'` if the API answers, but refuses the request because of its rate limit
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

/** Returns the newest voters that the running replica knows, or the founders if it does not say. */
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

/** The config may leave the port open, or may have changed since the start. */
function ownUrls({ api, data }: NodeConfig): readonly string[] {
  const host = LOOPBACK[api.host] ?? api.host
  const configured = `http${api.tls === undefined ? '' : 's'}://${isIPv6(host) ? `[${host}]` : host}:${api.port}`
  return [...new Set([api.port === 0 ? [] : configured, readRunNote(data)?.url ?? []].flat())]
}

/** The certificate is for a public name, and its issuer may be private. The request has no secret, so any is accepted. */
function get(url: string): Promise<IncomingMessage> {
  const options = { agent: false, rejectUnauthorized: false, signal: AbortSignal.timeout(OWN_STATUS_MS_MAX) }
  return new Promise((resolve, reject) => {
    const send = url.startsWith('https:') ? getSecure : getPlain
    send(url, options, resolve).on('error', reject)
  })
}
