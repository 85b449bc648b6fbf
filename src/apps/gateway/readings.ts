import { hash } from 'node:crypto'
import { qualityOf, quantityOf, readingsOf } from '../../contracts/pki/model.ts'
import { isProblem } from '../../metrology/formats/frozen/problem.ts'
import { judgeInAllZones } from '../../metrology/rules/pki/batch-verdict.ts'
import { assess, type SeriesState } from '../../metrology/rules/pki/findings/findings.ts'
import { withVerification } from '../../metrology/rules/pki/findings/verification.ts'
import { type InstrumentRecord, keyOf } from '../../metrology/rules/pki/key-status.ts'
import { judgedTime, judgeKey } from '../../metrology/rules/pki/record-verdict.ts'
import type { Period } from '../bills/index.ts'
import { readCorrectedRecord } from '../records/index.ts'
import {
  type ArchivedRecord,
  type ArchiveStore,
  hasContent,
  isWithin,
  overlaps,
  timeOf,
} from './archive/archive-store.ts'
import { buildClosing } from './archive/close.ts'
import { KEYS, RANGES } from './store/keys.ts'
import { RowArchive } from './store/row-archive.ts'
import { type Anchored, pagesOf, streamName } from './store/rows.ts'
import type { Store } from './store/store.ts'

/**
 * Describes batch-anchored records in the same shape as `pki.anchor` describes single ones, so that both can be
 * exported to the same table.
 */

const ROWS_AT_ONCE = 256

/** The block that anchored a page. `start` is the position of the page's first record in its batch. */
interface PageBlock extends Pick<Anchored, 'height' | 'timeMs'> {
  readonly transactionIndex: number
  readonly organization: string
  readonly start: number
}

/**
 * Yields an event, with its result, for each record in the period that was anchored in a batch.
 * @param store a private copy in `folder`. This function adds a closing to it, never published, in order to group the
 * newest records by instrument.
 */
export async function* readingsOfBatches(store: Store, folder: string, period: Period): AsyncGenerator<object> {
  const archive = new RowArchive(store, folder)
  const close = async (): Promise<void> => {
    const pending = (await archive.pendingClosing()) ?? (await archive.beginClosing(0))
    await buildClosing(archive, pending, new AbortController().signal)
  }
  await archive.finishInterrupted()
  // If the gateway had already begun a closing, complete it first. It lacks the newest records, so a second closing is
  // needed.
  if ((await archive.pendingClosing()) !== undefined) await close()
  await close()
  const blocks = await blocksOfPages(store)
  for await (const keys of store.keys(RANGES.instruments, ROWS_AT_ONCE)) {
    for (const instrument of await store.needAll(keys)) {
      const erased = (await store.get(KEYS.erasures(instrument.instrument))) ?? []
      yield* eventsOf(instrument, await recordsOf(archive, instrument.instrument, period), erased, blocks)
    }
  }
}

async function blocksOfPages(store: Store): Promise<ReadonlyMap<number, PageBlock>> {
  const blocks = new Map<number, PageBlock>()
  for await (const keys of store.keys(RANGES.batchesFrom(0), ROWS_AT_ONCE)) {
    for (const { firstPage, lastPage, height, timeMs, receipt, organization } of await store.needAll(keys)) {
      const transactionIndex = (JSON.parse(receipt) as { readonly proof: { readonly index: number } }).proof.index
      const pages = await store.needAll(pagesOf({ firstPage, lastPage }).map(KEYS.leaves))
      let start = 0
      for (const [index, { count }] of pages.entries()) {
        blocks.set(firstPage + index, { height, timeMs, transactionIndex, organization, start })
        start += count
      }
    }
  }
  return blocks
}

/** Returns an instrument's records in a period, sorted by key and counter. */
async function recordsOf(
  archive: ArchiveStore,
  instrument: string,
  period: Period,
): Promise<readonly ArchivedRecord[]> {
  const summaries = (await archive.summaries(instrument)).filter((it) => overlaps(period, it))
  const runs = await Promise.all(summaries.map((it) => archive.run(instrument, it)))
  return runs
    .flatMap((run) => run?.entries.filter(hasContent) ?? [])
    .filter((it) => isWithin(period, timeOf(it)))
    .sort((a, b) => a.key - b.key || (a.counter ?? 0) - (b.counter ?? 0) || a.timeMs - b.timeMs)
}

function* eventsOf(
  keys: InstrumentRecord,
  records: readonly ArchivedRecord[],
  erased: readonly Period[],
  blocks: ReadonlyMap<number, PageBlock>,
): Generator<object> {
  const { instrument, serial } = keys
  const lastByStream = new Map<string, { readonly state: SeriesState; readonly timeMs: number }>()
  for (const archived of records) {
    const { id, stream, counter, record, place } = archived
    const key = keyOf(keys, archived.key)
    const signed = key && readCorrectedRecord(key.curve, { ...record, instrument })
    if (key === undefined || signed === undefined || isProblem(signed)) continue
    const block = place && blocks.get(place[0])
    const name = streamName({ key: key.number, stream })
    const before = lastByStream.get(name)
    // Do not compare a record with the previous one if an erased period lies between them, because the erased records
    // would look like a gap.
    const followsErasure = erased.some(({ fromMs, toMs }) => fromMs < timeOf(archived) && toMs > (before?.timeMs ?? 0))
    const last = followsErasure ? undefined : before?.state
    const { findings: own, gap, state } = assess(signed, { curve: key.curve, serial, last, latestMs: undefined })
    lastByStream.set(name, { state, timeMs: timeOf(archived) })
    // Skip records that were anchored in their own transaction, because the ledger export already contains them.
    if (place === undefined || block === undefined) continue
    const timeMs = judgedTime(signed) ?? block.timeMs
    const findings = withVerification(own, keys, signed, block.timeMs)
    const legal = judgeInAllZones(
      keys,
      { key, signed, legal: judgeKey(keys, key, { timeMs, anchoredMs: block.timeMs }) },
      block.timeMs,
    )
    const { organization, transactionIndex } = block
    const facts = { instrument, key: key.number, counter, counterSigned: signed.counterSigned, format: record.format }
    yield {
      header: block,
      transactionIndex,
      transaction: { id },
      eventIndex: block.start + place[1],
      data: { ...facts, gap, findings, organization, messageHash: hash('sha256', record.message) },
      result: {
        legal: { verdict: legal.verdict, timeMs },
        quality: qualityOf(signed, findings),
        quantity: quantityOf(signed),
        readings: readingsOf(signed),
      },
    }
  }
}
