// Exits with 0 if the replica of a config answers /v1/live or /v1/ready with 200. The image has no curl.
// Usage: node healthcheck.mjs CONFIG live|ready
import { readFileSync } from 'node:fs'
import http from 'node:http'
import https from 'node:https'

const TIMEOUT_MS = 5_000
/** @type {Record<string, string | undefined>} */
const LOOPBACK = { '0.0.0.0': '127.0.0.1', '::': '::1' }

/** @param {unknown} problem @returns {never} */
function fail(problem) {
  process.stderr.write(`${problem}\n`)
  // Docker reserves all other codes.
  process.exit(1)
}

process.on('uncaughtException', fail)
const [path, probe] = process.argv.slice(2)
if (path === undefined || (probe !== 'live' && probe !== 'ready')) fail('usage: node healthcheck.mjs CONFIG live|ready')

/** @type {{ api: { host: string, port: number, tls?: object } }} */
const { api } = JSON.parse(readFileSync(path, 'utf8').replace(/^\uFEFF/, ''))
const request = {
  host: LOOPBACK[api.host] ?? api.host,
  port: api.port,
  path: `/v1/${probe}`,
  agent: false,
  signal: AbortSignal.timeout(TIMEOUT_MS),
  // The certificate names the public host. This request stays on the machine, and carries no secret.
  rejectUnauthorized: false,
}
const client = api.tls === undefined ? http : https
const sent = client.get(request, (response) => {
  process.exitCode = response.statusCode === 200 ? 0 : 1
  response.pipe(process.stdout)
})
sent.on('error', fail)
