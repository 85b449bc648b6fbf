import { listRegister, type RegisterList, type RegisterSelection } from '../../../src/apps/meters/browser.js'
import type { LegalStanding } from '../../../src/metrology/rules/pki/legal-status.js'
import type { RegisterRow } from '../../../src/metrology/rules/pki/register-row.js'
import { verifyingClient } from '../proofs.js'
import { query } from '../replica.js'
import type { InstrumentRow } from './columns.js'

/** Reads legal statuses for lists, without proofs. Before pki 2.4.0, the replica cannot give them. */

/** How often a selection is read again. Each read examines all instruments. */
export const REGISTER_MS = 30_000

function unlessOlder(error: unknown): undefined {
  if ((error as { readonly code?: string }).code !== 'runtime/unknown-query') throw error
  return undefined
}

export const readRegister = async (selection: Omit<RegisterSelection, 'timeMs'>): Promise<RegisterList | undefined> =>
  listRegister(await verifyingClient(), { ...selection, timeMs: Date.now() }).catch(unlessOlder)

export const readStanding = async (instrument: string): Promise<LegalStanding | undefined> =>
  (await verifyingClient()).query('pki', 'legalStatus', { instrument, timeMs: Date.now() }).catch(unlessOlder)

export const byInstrument = (rows: readonly RegisterRow[] = []): ReadonlyMap<string, RegisterRow> =>
  new Map(rows.map((row) => [row.instrument, row]))

/** Reads a page of all instruments. */
export async function readInstruments(page: { readonly limit: number }): Promise<readonly InstrumentRow[]> {
  const client = await verifyingClient()
  const [{ value }, register] = await Promise.all([
    query<readonly InstrumentRow[]>('pki', 'instruments', page),
    client.query('pki', 'register', { ...page, timeMs: Date.now() }).catch(unlessOlder),
  ])
  const standings = byInstrument(register?.instruments)
  return value.map((row) => ({ ...row, standing: standings.get(row.instrument) }))
}
