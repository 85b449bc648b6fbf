import { equalBytes, toHex } from '../../../base/bytes.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { EMPTY_HASH } from '../../../base/crypto/sparse-merkle.ts'
import { EtalonError } from '../../../base/errors.ts'
import { HOUR_MS } from '../../../base/units.ts'
import type { CoreClient } from '../../../client/index.ts'
import { NO_DIGEST } from '../../../metrology/rules/pki/archive.ts'
import {
  closingStateKey,
  entryHash,
  SERIES_CLOSINGS_MAX,
  SERIES_ENTRIES_MAX,
  SERIES_LENGTH_MAX,
  type SeriesClosing,
  type SeriesEntry,
  type SeriesFile,
  tooLarge,
} from '../../bills/index.ts'
import { instrumentStateKey } from '../../records/index.ts'
import {
  type ArchivedRecord,
  type ArchiveStore,
  type Bucket,
  type Closing,
  type Erased,
  hasContent,
  isTrimmed,
  overlaps,
  type Run,
  type RunSummary,
  type Selection,
  timeOf,
} from './archive-store.ts'
import { extended, leafOf } from './close.ts'
import { filtered, type Selected, select } from './select.ts'
import { keyHashOf, linkIn, prefixOf, proofIn } from './tree.ts'

/** Writes series. It reads only the runs and buckets of one instrument and period, never the whole archive. */

/**
 * Approximate number of runs searched on each side of a period for its boundary records. A run covers about a day.
 * @limit runs. Beyond the limit: The series is not complete.
 */
const NEIGHBOURS_MAX = 64

type Final = Closing & Required<Pick<Closing, 'final'>>

/**
 * Returns the sequence number of the last closing of the preceding archive, or 0 if this closing is in the first
 * archive.
 */
const beforeArchiveOf = ({ sequence, closing }: Closing): number => sequence - closing

/** The closings and records that make up a series. */
interface Plan {
  /**
   * Sequence number of the closing just before the series' first entries. If the series starts at the beginning of its
   * archive, the file omits this closing.
   */
  readonly base: number
  readonly last: Final
  readonly shown: Selected['shown']
  runsIn(sequence: number): Promise<readonly Run[]>
}

/** The closed records of one instrument. */
class Chain {
  readonly #store: ArchiveStore
  readonly #instrument: string
  readonly #keyHash: Uint8Array
  readonly #runs = new Map<RunSummary, Run>()
  #entries = 0

  constructor(store: ArchiveStore, instrument: string) {
    this.#store = store
    this.#instrument = instrument
    this.#keyHash = keyHashOf(instrument)
  }

  get runs(): readonly Run[] {
    return [...this.#runs.values()]
  }

  async read(summary: RunSummary): Promise<Run> {
    const known = this.#runs.get(summary)
    if (known !== undefined) return known
    const run = (await this.#store.run(this.#instrument, summary)) ?? expired()
    this.#runs.set(summary, run)
    this.#entries += run.entries.length
    if (this.#entries > SERIES_ENTRIES_MAX) throw tooLarge(`would have more than ${SERIES_ENTRIES_MAX} entries`)
    return run
  }

  bucket({ sequence, bits }: Closing): Promise<Bucket | undefined> {
    return this.#store.bucket(sequence, prefixOf(this.#keyHash, bits))
  }

  /** Returns the chain's last link as of a closing, or `undefined` if that closing's tree has been deleted. */
  async link(closing: Closing): Promise<Uint8Array | undefined> {
    const bucket = await this.bucket(closing)
    return bucket && (linkIn(bucket, this.#keyHash) ?? EMPTY_HASH)
  }
}

function expired(): never {
  throw new EtalonError(
    'gateway/not-found',
    '--keep has deleted records that this series needs; ask for a later period',
  )
}

async function finalOf(store: ArchiveStore, sequence: number): Promise<Final> {
  const closing = await store.closing(sequence)
  if (closing?.final !== undefined) return closing as Final
  throw new EtalonError('gateway/not-closed', 'a closing that this series needs is not on the ledger')
}

/** Returns the instrument's runs in the archive that covers the period, limited to closings on the ledger. */
async function summariesFor(store: ArchiveStore, selection: Selection): Promise<readonly RunSummary[]> {
  let all = await store.summaries(selection.instrument)
  for (;;) {
    const chosen =
      all.find((it) => overlaps(selection, it)) ?? all.findLast(({ firstMs }) => firstMs < selection.toMs) ?? all[0]
    if (chosen === undefined) return []
    const closing = await store.closing(chosen.sequence)
    if (closing?.final === undefined) {
      all = all.filter(({ sequence }) => sequence !== chosen.sequence)
      continue
    }
    const before = beforeArchiveOf(closing)
    const own = all.filter(({ sequence }) => sequence > before)
    // Drop the trailing runs that belong to later archives, or to closings that are not on the ledger.
    while (own.length > 0) {
      const it = await store.closing((own.at(-1) as RunSummary).sequence)
      if (it?.final !== undefined && beforeArchiveOf(it) === before) break
      own.pop()
    }
    return own
  }
}

/**
 * Finds the records and closings of a series.
 * @returns `undefined` if the closings on the ledger contain no entry that the series needs
 */
export async function planSeries(store: ArchiveStore, selection: Selection): Promise<Plan | undefined> {
  const summaries = await summariesFor(store, selection)
  const chain = new Chain(store, selection.instrument)
  for (const it of summaries) if (overlaps(selection, it)) await chain.read(it)
  const earlier = summaries.filter(({ lastMs }) => lastMs < selection.fromMs).sort((a, b) => b.lastMs - a.lastMs)
  const later = summaries.filter(({ firstMs }) => firstMs >= selection.toMs).sort((a, b) => a.firstMs - b.firstMs)
  let selected: Selected
  // While the selection extends into unread runs on either side, read more of them, doubling the count each round.
  for (let count = 1; ; count *= 2) {
    const entries = chain.runs.flatMap((run) => run.entries)
    selected = select(entries, selection)
    const wanted: RunSummary[] = []
    if (earlier[0] !== undefined && earlier[0].lastMs >= selected.firstMs) wanted.push(...earlier.splice(0, count))
    if (later[0] !== undefined && later[0].firstMs <= selected.lastMs) wanted.push(...later.splice(0, count))
    if (wanted.length === 0 || count > NEIGHBOURS_MAX / 2) break
    for (const it of wanted) await chain.read(it)
  }
  const { shown } = selected
  // Erased entries in the period are included too, so that the verifier can report them.
  const isNeeded = (it: ArchivedRecord | Erased): boolean =>
    hasContent(it) ? shown.has(it) : it.timeMs >= selection.fromMs && it.timeMs <= selection.toMs
  const sequences = chain.runs.filter(({ entries }) => entries.some(isNeeded)).map(({ sequence }) => sequence)
  if (sequences.length === 0) return undefined
  const lastSequence = sequences.reduce((a, b) => Math.max(a, b))
  const last = await finalOf(store, lastSequence)
  const earliestMs = [...shown].reduce((it, archived) => Math.min(it, timeOf(archived)), selection.fromMs)
  let base = sequences.reduce((a, b) => Math.min(a, b)) - 1
  // Move the base back, because a verifier requires the series to start with a closing that is too old to contain any
  // of the series' records.
  for (; base > beforeArchiveOf(last) && last.sequence - base < SERIES_CLOSINGS_MAX; base--) {
    const closing = await finalOf(store, base)
    if (closing.final.timeMs + HOUR_MS < earliestMs) break
    // Do not move the base back past a run that `--keep` has deleted, because the series would have to include that
    // run.
    const before = closing.closing === 1 ? EMPTY_HASH : await chain.link(await finalOf(store, base - 1))
    const hasRun = summaries.some(({ sequence }) => sequence === base)
    if (before === undefined) break
    if (hasRun) continue
    const after = (await chain.link(closing)) ?? expired()
    if (!equalBytes(before, after)) break
  }
  const runsIn = (sequence: number): Promise<readonly Run[]> =>
    Promise.all(summaries.filter((it) => it.sequence === sequence).map((it) => chain.read(it)))
  return { base, last, shown, runsIn }
}

/**
 * Returns the content of a series file.
 * @param only selects the records to show. Records that cast doubt on those are shown too (see `filtered`). All others
 * are hidden along with their times, because they may belong to other customers
 * @throws EtalonError `gateway/not-closed`, `gateway/not-found`, `gateway/busy`, `proof/too-large`
 */
export async function writeSeries(
  store: ArchiveStore,
  client: Pick<CoreClient, 'stateFile'>,
  selection: Selection,
  only?: (archived: ArchivedRecord) => boolean,
): Promise<string> {
  const { instrument, fromMs, toMs } = selection
  const plan = await planSeries(store, selection)
  if (plan === undefined) {
    throw new EtalonError('gateway/not-closed', `the archive has no closed record of ${instrument}`)
  }
  const { base, last } = plan
  const shown = only === undefined ? plan.shown : filtered(plan.shown, only)
  if (last.sequence - base >= SERIES_CLOSINGS_MAX) {
    throw tooLarge(`would have more than ${SERIES_CLOSINGS_MAX} closings`)
  }
  const entryOf = (it: ArchivedRecord | Erased): SeriesEntry => {
    if (hasContent(it) && shown.has(it)) {
      const { format, message, counter } = it.record
      return [it.timeMs, it.key, format === 'ocmf' && counter === undefined ? message : it.record]
    }
    return only === undefined
      ? [it.timeMs, toHex(leafOf(it))]
      : toHex(entryHash(nativeSuite.sha256, it.timeMs, leafOf(it)))
  }
  const keyHash = keyHashOf(instrument)
  const closings: SeriesClosing[] = []
  let start: SeriesFile['start']
  let link: Uint8Array = EMPTY_HASH
  for (let sequence = Math.max(base, beforeArchiveOf(last) + 1); sequence <= last.sequence; sequence++) {
    const { closing, root, bits, final } = await finalOf(store, sequence)
    const bucket = (await store.bucket(sequence, prefixOf(keyHash, bits))) ?? expired()
    const stored = linkIn(bucket, keyHash) ?? EMPTY_HASH
    const entries = sequence === base ? [] : (await plan.runsIn(sequence)).flatMap((it) => it.entries)
    if (sequence === base) {
      start = { digest: closing === 1 ? NO_DIGEST : (await finalOf(store, base - 1)).final.digest, link: toHex(stored) }
    } else if (!equalBytes(extended(link, entries), stored)) {
      if (isTrimmed(await store.state(), sequence)) expired()
      throw new EtalonError('gateway/store-failed', `the records of ${instrument} do not lead to closing ${closing}`)
    }
    link = stored
    closings.push({
      root,
      timeMs: final.timeMs,
      proof: proofIn(closing, bucket, keyHash),
      entries: entries.map(entryOf),
    })
  }
  const states = await statesOf(client, instrument, last)
  const file: SeriesFile = { format: 'etalon-series-1', instrument, fromMs, toMs, states, start, closings }
  const text = `${JSON.stringify(file)}\n`
  if (text.length > SERIES_LENGTH_MAX) throw tooLarge(`would have more than ${SERIES_LENGTH_MAX} characters`)
  return text
}

async function statesOf(
  client: Pick<CoreClient, 'stateFile'>,
  instrument: string,
  { closing, final }: Final,
): Promise<SeriesFile['states']> {
  const read = (key: string): Promise<string> =>
    client.stateFile(key, { minHeight: final.height }).catch((cause: Error) => {
      throw new EtalonError('gateway/busy', `no replica proves ${key}: ${cause.message}`, { cause })
    })
  const texts = await Promise.all([
    read(instrumentStateKey(instrument)),
    read(closingStateKey(final.organization, final.archive, closing)),
  ])
  const { value } = (JSON.parse(texts[1]) as { readonly answer: { readonly value: string | null } }).answer
  if (!Buffer.from(value ?? '', 'base64').includes(final.digest)) {
    throw new EtalonError('gateway/not-closed', `a recovery of the network has left closing ${closing} behind`)
  }
  return { instrument: texts[0], closing: texts[1] }
}
