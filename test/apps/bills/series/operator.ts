import { hash, stateFile, type TreeProof, treeOf, u64, ZEROS } from './ledger.ts'
import { DAY_MS, HOUR_MS, type Meter, OPERATOR, type Signed } from './meter.ts'

export { GENESIS, newLight, stateFile } from './ledger.ts'
export { DAY_MS, HOUR_MS, Meter, START_MS } from './meter.ts'

/**
 * An operator who keeps an archive and writes series, from docs/reference/proofs.md and without the code of the gateway.
 * @example
 * const meter = new Meter().readAll(START_MS - DAY_MS, START_MS + 3 * DAY_MS)
 * const text = seriesText(meter, START_MS, START_MS + 2 * DAY_MS)
 * await readSeries(newLight(), nativeSuite, text) // complete, 19.2 kWh. GENESIS is the text of the genesis file.
 */

/** The records that one closing adds to the chain of the instrument. */
export interface Closing {
  timeMs: number
  records: Signed[]
  /** The chain begins anew with this closing, as if the earlier ones had added nothing. */
  isRewritten?: boolean
}

export type Entry = [number, number, string | Signed['record']] | [number, string] | string

export interface SeriesDocument {
  format: string
  instrument: string
  fromMs: number
  toMs: number
  states: { instrument: string; closing: string }
  start?: { digest: string; link: string }
  closings: { root: string; timeMs: number; proof: TreeProof; entries: Entry[] }[]
}

export interface SeriesPlan {
  /** By default, the daily closings of all records of the meter. */
  readonly closings?: readonly Closing[]
  /** Index of the closing at which the file starts, without its entries. 'empty' starts with the empty archive. */
  readonly start?: number | 'empty'
  /** Chooses the form of an entry. By default, the period and the nearest records of each stream are shown. */
  readonly form?: (it: Signed, usual: Form) => Form
  /** Members that replace those in the state of the last closing. */
  readonly archive?: { readonly organization?: string; readonly archive?: number; readonly openedMs?: number }
  /** Height of the state of the instrument. The last closing has `CLOSING_HEIGHT`. */
  readonly height?: number
  /** Other instruments in each tree. */
  readonly neighbours?: number
}

export type Form = 'shown' | 'timed' | 'hidden'
export const CLOSING_HEIGHT = 1_000

/** Closes at 00:30 UTC of each day what has arrived, from the day before the first record until all have. */
export function closeDaily(
  records: readonly Signed[],
  arrivalOf = (it: Signed) => it.arrivalMs ?? it.timeMs,
): Closing[] {
  const dayOf = (it: Signed) => Math.ceil((arrivalOf(it) - HOUR_MS / 2) / DAY_MS)
  const days = records.map(dayOf).toSorted((a, b) => a - b)
  const first = (days[0] ?? 1) - 1
  return Array.from({ length: (days.at(-1) ?? 0) - first + 1 }, (_, at) => ({
    timeMs: (first + at) * DAY_MS + HOUR_MS / 2,
    records: records.filter((it) => dayOf(it) === first + at),
  }))
}

function leafOf(instrument: string, { key, record }: Signed): Buffer {
  const { format, counter, timeMs, clock, signature, message } = record
  return hash(
    ['\0etalon pki fleet leaf 1', instrument, key, format, counter, timeMs, clock, signature, message].join('\n'),
  )
}

/** Returns the entry of a record in one of its three forms. */
export function entryOf(instrument: string, it: Signed, form: Form): Entry {
  const isText = it.record.format === 'ocmf' && Object.keys(it.record).length === 2
  if (form === 'shown') return [it.timeMs, it.key, isText ? it.record.message : it.record]
  const leaf = leafOf(instrument, it)
  if (form === 'timed') return [it.timeMs, leaf.toString('hex')]
  return hash('etalon/chain-entry/1\0', u64(it.timeMs), leaf).toString('hex')
}

/** Returns all records from the nearest ones of the streams at or before the begin to those at or after the end. */
function needed(records: readonly Signed[], fromMs: number, toMs: number): Set<Signed> {
  const sorted = records
    .filter((it) => it.timeMs > 0 || it.arrivalMs === undefined)
    .toSorted((a, b) => a.timeMs - b.timeMs)
  const nearest = ['T', 'F', undefined].flatMap((name) => {
    const stream = sorted.filter(({ record }) => /"PG":"([TF])/.exec(record.message)?.[1] === name)
    const opening = stream.findLast(({ timeMs }) => timeMs <= fromMs)
    return [opening?.timeMs ?? fromMs, stream.find(({ timeMs }) => timeMs >= toMs)?.timeMs ?? toMs]
  })
  const [firstMs, lastMs] = [Math.min(...nearest), Math.max(...nearest)]
  const isNeeded = ({ timeMs, arrivalMs }: Signed) =>
    timeMs === 0 && arrivalMs !== undefined
      ? arrivalMs >= fromMs && arrivalMs < toMs
      : timeMs >= firstMs && timeMs <= lastMs
  return new Set(records.filter(isNeeded))
}

export function seriesOf(meter: Meter, fromMs: number, toMs: number, plan: SeriesPlan = {}): SeriesDocument {
  const { closings = closeDaily(meter.records), form = (_, usual) => usual, neighbours = 5 } = plan
  const shown = needed(
    closings.flatMap(({ records }) => records),
    fromMs,
    toMs,
  )
  const earliestMs = [...shown].reduce((least, it) => Math.min(least, it.arrivalMs ?? it.timeMs), fromMs)
  const start = plan.start ?? closings.findLastIndex(({ timeMs }) => timeMs + HOUR_MS < earliestMs)
  const first = start === 'empty' ? -1 : start
  let [digest, link] = [ZEROS, ZEROS]
  let head: Pick<SeriesDocument, 'start'> = {}
  const all = closings.map(({ timeMs, records, isRewritten }, at) => {
    if (isRewritten) link = ZEROS
    for (const it of records)
      link = hash('etalon/chain-link/1\0', link, Buffer.from(entryOf(meter.id, it, 'hidden') as string, 'hex'))
    if (at === first) head = { start: { digest: digest.toString('hex'), link: link.toString('hex') } }
    const values = new Map(
      Array.from({ length: neighbours }, (_, n) => [`other-${n}`, Buffer.concat([u64(at + 1), hash(`${n}`)])]),
    )
    if (link !== ZEROS) values.set(meter.id, Buffer.concat([u64(at + 1), link]))
    const { root, proof } = treeOf(values, meter.id)
    digest = hash('etalon/closing/1\0', digest, Buffer.from(root, 'hex'), u64(timeMs))
    const listed = at > first ? records : []
    return {
      root,
      timeMs,
      proof,
      entries: listed.map((it) => entryOf(meter.id, it, form(it, shown.has(it) ? 'shown' : 'timed'))),
    }
  })
  const { root, timeMs } = all.at(-1) as (typeof all)[number]
  const archive = { organization: OPERATOR, archive: 1, openedMs: (all[0]?.timeMs ?? 0) - HOUR_MS, ...plan.archive }
  const last = { ...archive, closing: all.length, root, digest: digest.toString('hex'), height: CLOSING_HEIGHT, timeMs }
  const states = {
    instrument: stateFile(`pki/instruments/${meter.id}`, meter.state, plan.height ?? CLOSING_HEIGHT, timeMs),
    closing: stateFile(
      `pki/closings/${last.organization}/${last.archive}/${last.closing}`,
      last,
      CLOSING_HEIGHT,
      timeMs,
    ),
  }
  return {
    format: 'etalon-series-1',
    instrument: meter.id,
    fromMs,
    toMs,
    states,
    ...head,
    closings: all.slice(Math.max(0, first)),
  }
}

/** Returns the text of a series. It is an honest one unless the plan says otherwise. */
export const seriesText = (...given: Parameters<typeof seriesOf>): string => JSON.stringify(seriesOf(...given))
