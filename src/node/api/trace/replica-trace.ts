import { Counter, type Registry } from 'prom-client'
import { ERRORS, type ErrorEntry } from '../../../base/error-catalogue.ts'
import { type ApiModules, type ApiOptions, clientNamed } from '../modules.ts'
import type { TrustedProxies } from '../proxies.ts'
import { RequestTrace } from './request-trace.ts'

/** Errors with status 401 or 403 that say nothing about the caller's credential. */
const UNRELATED_CODES = ['api/foreign-host', 'identity/over-budget', 'gateway/unauthorized']

/** The codes with which a replica refuses a credential: those of its API, and those of the contract engine. */
const REFUSAL_CODES = [
  ...Object.entries<ErrorEntry>(ERRORS)
    .filter(([code, { status }]) => (status === 401 || status === 403) && !UNRELATED_CODES.includes(code))
    .map(([code]) => code),
  ...['identity/unknown-key', 'identity/wrong-organization', 'identity/not-authorized', 'identity/invalid-client'],
  ...['identity/unknown-organization', 'identity/organization-expelled'],
]

/** The routes from which the ledger's records can be copied in bulk, or with their arguments. */
const EXPORT_ROUTES = ['/v1/blocks/:height/receipts', '/v1/transactions/:id/content', '/v1/entries']

/** @throws EtalonError `api/bad-access-log` */
export function replicaTrace({ accessLog }: ApiOptions, modules: ApiModules, proxies: TrustedProxies): RequestTrace {
  return new RequestTrace(
    {
      accessLog,
      proxies,
      refusalCodes: REFUSAL_CODES,
      exportRoutes: EXPORT_ROUTES,
      holderOf({ headers }) {
        const client = clientNamed(modules, headers.authorization)
        return client === undefined ? undefined : `token:${client}`
      },
    },
    modules.logger,
  )
}

/** Registers the counters of a replica's trace. */
export function traceCounters(registry: Registry, { trace }: ApiModules): void {
  new Counter({
    name: 'etalon_credentials_refused_total',
    help: 'Requests and transactions refused for a missing or invalid credential, or for exceeding its rights, by `code`',
    labelNames: ['code'],
    registers: [registry],
    collect() {
      this.reset()
      for (const [code, count] of Object.entries(trace?.refusals.byCode ?? {})) this.inc({ code }, count)
    },
  })
  const plain = (name: string, help: string, read: () => number | undefined): Counter =>
    new Counter({
      name,
      help,
      registers: [registry],
      collect() {
        this.reset()
        this.inc(read() ?? 0)
      },
    })
  plain('etalon_credentials_missing_total', 'Refused requests that had no credential', () => trace?.refusals.missing)
  plain(
    'etalon_access_log_dropped_total',
    'Lines that could not be written to the access log',
    () => trace?.droppedLines,
  )
}
