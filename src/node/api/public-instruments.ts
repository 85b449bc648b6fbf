import type { FastifyRequest } from 'fastify'
import { fromUtf8 } from '../../base/bytes.ts'
import { instruments } from '../../contracts/pki/model.ts'
import type { InstrumentRecord } from '../../metrology/rules/pki/key-status.ts'
import type { RouteModules } from './modules.ts'

/** Decides which reads `api.publicInstruments` opens to anyone. */

const PREFIX = `pki/${instruments.prefix}`

/** Returns whether a stored instrument was marked public by its registrar. */
export function isPublicRecord(value: Uint8Array | undefined): boolean {
  const text = value && fromUtf8(value)
  return !!text && (JSON.parse(text) as InstrumentRecord).registration?.public === true
}

/**
 * Returns whether a request without credentials asks for the proof of a public instrument. It must not wait for a
 * height, because the places for waiting reads belong to the members.
 */
export function isPublicRead({ ledger }: RouteModules, request: FastifyRequest): boolean {
  if (request.routeOptions.url !== '/v1/state/*' || request.headers.authorization !== undefined) return false
  const { '*': key = '' } = request.params as { readonly '*'?: string }
  const waits = Object.keys(request.query as object).some((name) => name !== 'recent' && name !== 'allowStale')
  return !waits && key.startsWith(PREFIX) && isPublicRecord(ledger.get(key))
}
