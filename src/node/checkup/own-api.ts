import { get as getPlain, type IncomingMessage } from 'node:http'
import { get as getSecure } from 'node:https'
import { isIPv6 } from 'node:net'
import { json } from 'node:stream/consumers'
import type { NodeStatus } from '../api/responses.js'
import type { NodeConfig } from '../config/config.js'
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
  const { api, data, genesisDocument, replica } = config
  const host = LOOPBACK[api.host] ?? api.host
  const configured = `http${api.tls === undefined ? '' : 's'}://${isIPv6(host) ? `[${host}]` : host}:${api.port}`
  // The config may leave the port open, or may have changed since the start.
  for (const url of new Set([api.port === 0 ? undefined : configured, readRunNote(data)?.url])) {
    if (url === undefined) continue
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

/** The certificate is for a public name, and its issuer may be private. The request has no secret, so any is accepted. */
function get(url: string): Promise<IncomingMessage> {
  const options = { agent: false, rejectUnauthorized: false, signal: AbortSignal.timeout(OWN_STATUS_MS_MAX) }
  return new Promise((resolve, reject) => {
    const send = url.startsWith('https:') ? getSecure : getPlain
    send(url, options, resolve).on('error', reject)
  })
}
