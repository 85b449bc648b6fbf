import { listRegister } from '../../../src/apps/meters/browser.ts'
import type { InstrumentRecord } from '../../../src/metrology/rules/pki/key-status.ts'
import { verifyingClient } from '../proofs.ts'
import { entries, query } from '../replica.ts'
import { t } from '../texts.ts'
import { hasWords, isSame } from './match.ts'

/** Finds instruments by a part of their id or serial number, in any case. */

/**
 * Maximum number of instruments that the dashboard's search loads for a part of an id or serial number.
 * @limit instruments. Beyond the limit: The page says so, and adds those with exactly this id or serial number.
 */
const MATCHING_INSTRUMENTS_MAX = 1_000
/**
 * Maximum number of instruments that the dashboard's search examines before `pki` 2.4.0.
 * @limit instruments. Beyond the limit: The page says so, and adds those with exactly this id or indexed serial number.
 */
const SCANNED_INSTRUMENTS_MAX = 5_000
/** What an id or a serial number can consist of. The queries refuse anything else. */
const SEARCHABLE = /^[^"\\\p{Cc}\p{Bidi_Control}]{1,96}$/u

export interface FoundInstrument {
  readonly instrument: string
  readonly type: string
  readonly serial?: string | null | undefined
}

interface Found {
  readonly instruments: readonly FoundInstrument[]
  readonly gaps: readonly string[]
}

/** Whether the text is its serial number, or its id with or without the registrar's prefix. */
export const isNamed = (text: string, { instrument, serial }: FoundInstrument): boolean =>
  isSame(text, instrument, instrument.replace(/^.*?::/, ''), serial)

const spellings = (text: string): readonly string[] => [...new Set([text, text.toUpperCase(), text.toLowerCase()])]

/** Passes on errors other than the answers that there is no such instrument, or that this version has no such query. */
function unlessAbsent(error: unknown): undefined {
  const { code = '' } = error as { readonly code?: string }
  if (!/^(runtime\/(unknown-query|invalid-arguments)|pki\/unknown-instrument)$/.test(code)) throw error
  return undefined
}

async function inRegister(search: string): Promise<readonly FoundInstrument[] | undefined> {
  const selection = { search, limit: MATCHING_INSTRUMENTS_MAX + 1, timeMs: Date.now() }
  return (await listRegister(await verifyingClient(), selection).catch(unlessAbsent))?.instruments
}

/** Uses the indexes, which find an instrument however many others there are. */
async function lookUp(text: string): Promise<readonly FoundInstrument[]> {
  const found = spellings(text).flatMap((it) => [
    query<FoundInstrument>('pki', 'instrument', { instrument: it }).then(({ value }) => [value], unlessAbsent),
    query<FoundInstrument[]>('pki', 'bySerial', { serial: it }).then(
      ({ value }) => value.map((row) => ({ ...row, serial: it })),
      unlessAbsent,
    ),
  ])
  return (await Promise.all(found)).flatMap((it) => it ?? [])
}

async function scan(text: string): Promise<Found> {
  const records = await entries<InstrumentRecord>('pki/instruments/', SCANNED_INSTRUMENTS_MAX + 1)
  const instruments = records.map(({ value }) => value).filter((it) => hasWords(text, it.instrument, it.serial))
  if (records.length <= SCANNED_INSTRUMENTS_MAX) return { instruments, gaps: [] }
  const gaps = [t('searchedInstruments', { count: SCANNED_INSTRUMENTS_MAX })]
  return { instruments: [...(await lookUp(text)), ...instruments], gaps }
}

async function search(text: string): Promise<Found> {
  // The replica ignores only the case of ASCII letters.
  const lists = await Promise.all((/^[ -~]*$/.test(text) ? [text] : spellings(text)).map(inRegister))
  if (lists.includes(undefined)) return scan(text)
  const instruments = lists.flatMap((it) => it ?? [])
  if (lists.every((it = []) => it.length <= MATCHING_INSTRUMENTS_MAX)) return { instruments, gaps: [] }
  const [indexed, entered = []] = await Promise.all([lookUp(text), inRegister(`::${text}`)])
  const exact = [...indexed, ...entered.filter((it) => isNamed(text, it))]
  return { instruments: [...exact, ...instruments], gaps: [t('manyInstruments', { count: MATCHING_INSTRUMENTS_MAX })] }
}

export async function findInstruments(text: string): Promise<Found> {
  if (!SEARCHABLE.test(text)) return { instruments: [], gaps: [] }
  const { instruments, gaps } = await search(text)
  return { instruments: [...new Map(instruments.map((it) => [it.instrument, it])).values()], gaps }
}
