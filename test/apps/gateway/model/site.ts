import { createHash } from 'node:crypto'
import { chainTimeOf } from '../../../../src/apps/bills/series/chain.ts'
import { Batches } from '../../../../src/apps/gateway/anchoring/batches.ts'
import { hasContent, type Selection } from '../../../../src/apps/gateway/archive/archive-store.ts'
import { Archiver } from '../../../../src/apps/gateway/archive/archiver.ts'
import { listRecords } from '../../../../src/apps/gateway/archive/list.ts'
import { writeSeries } from '../../../../src/apps/gateway/archive/series.ts'
import { trackedFactsOf } from '../../../../src/apps/gateway/findings.ts'
import { Health } from '../../../../src/apps/gateway/health.ts'
import { enqueue } from '../../../../src/apps/gateway/inbox.ts'
import { Totals } from '../../../../src/apps/gateway/metrics.ts'
import { Placer } from '../../../../src/apps/gateway/sorting/placer.ts'
import { idPrefix, isBinary, KEYS, RANGES, runOfKey } from '../../../../src/apps/gateway/store/keys.ts'
import { RowArchive } from '../../../../src/apps/gateway/store/row-archive.ts'
import { decodeRun } from '../../../../src/apps/gateway/store/runs.ts'
import type { Store } from '../../../../src/apps/gateway/store/store.ts'
import { Trimmer } from '../../../../src/apps/gateway/trim.ts'
import { readCorrectedRecord } from '../../../../src/apps/records/corrected-record.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { fleetLeaf } from '../../../../src/entries/client.ts'
import { createLogger } from '../../../../src/node/monitoring/logger.ts'

/** The parts of a gateway that change its archive, with a real store, a simulated clock and a ledger in memory. */

/** Answers the calls of a gateway as the contract `pki` does, with one block for each. */
export class Ledger {
  nowMs = Date.UTC(2025, 0, 1)
  readonly #times = [0]
  readonly #state = new Map()
  #archive

  height = async () => this.#times.length - 1
  block = async (height) => ({ time: new Date(this.#times[height]).toISOString() })
  state = async (key) => ({ value: key.startsWith('pki/archives/') ? this.#archive : this.#state.get(key) })
  /** A series only has to name the digest of its last closing. */
  stateFile = async () => JSON.stringify({ answer: { value: Buffer.from('d'.repeat(64)).toString('base64') } })

  advance() {
    return { height: this.#times.push(this.nowMs) - 1, timeMs: this.nowMs }
  }

  submit = async (_, method, { id, closing, root }) => {
    const block = this.advance()
    if (method === 'openArchive') this.#archive = { organization: 'utility', archive: 1, id, last: null }
    if (method === 'closeArchive') this.#archive.last = { closing, root, digest: 'd'.repeat(64), ...block }
    return { ...block, status: 'done', code: '', transaction: '', file: '' }
  }
}

/** A record of a meter, or a text that is none. */
export interface Sent {
  readonly instrument: string
  readonly text: string
  readonly receivedMs: number
}

/** Returns what the judge says of a record with a good signature. */
function judged({ instrument, text, receivedMs }: Sent) {
  const record = { format: 'ocmf', message: text } as const
  const signed = readCorrectedRecord('p256', { ...record, instrument })
  if ('problem' in signed)
    return { reason: { code: 'gateway/unreadable', detail: '' }, awaits: [], basis: [], objected: [] }
  const { stream, counter } = signed
  const id = idPrefix(instrument, counter) + createHash('sha256').update(text).digest('hex').slice(0, 32)
  const timeMs = chainTimeOf(signed)
  const accepted = { id, instrument, key: 1, stream, counter, timeMs, source: 'test', receivedMs, record }
  const leaf = Buffer.from(fleetLeaf(nativeSuite.sha256, accepted)).toString('base64')
  return { accepted, facts: trackedFactsOf(record, signed), leaf, objected: [] }
}

export class Site {
  readonly store: Store
  readonly archive: RowArchive
  readonly archiver: Archiver
  readonly #ledger: Ledger
  readonly #trimmer: Trimmer
  readonly #batches: Batches

  constructor(store: Store, ledger: Ledger, spillFolder: string) {
    const logger = createLogger('silent')
    const network = { client: ledger, organization: 'utility', urls: [] }
    const modules = { store, network, logger, totals: new Totals(), health: new Health(logger) }
    this.store = store
    this.#ledger = ledger
    this.archive = new RowArchive(store, spillFolder)
    this.archiver = new Archiver({}, this.archive, modules, new AbortController().signal)
    this.#trimmer = new Trimmer(modules, network, this.archive)
    this.#batches = new Batches({ batchSize: 4, waitMs: 0 }, store, network, { anchored() {} })
  }

  /** Makes all writes fail after so many. The first of them may be durable nevertheless. */
  failAfter(writes: number, isDurable: boolean): void {
    const { engine } = this.store
    const write = engine.write.bind(engine)
    let left = writes
    const close = engine.close.bind(engine)
    engine.close = () => Object.assign(engine, { write, close }).close()
    engine.write = async (task) => {
      left -= 1
      if (left >= 0) return await write(task)
      if (left === -1 && isDurable) await write(task)
      throw new Error('the write failed')
    }
  }

  /** @returns for each delivery its outcome, or the code with which it was set aside */
  async deliver(sent: readonly Sent[]): Promise<readonly string[]> {
    const deliveries = sent.map((it) => ({ ...it, source: 'test' }))
    const key = KEYS.queued('inbox', this.store.counts.inbox.next)
    await this.store.update((change) => enqueue(change, 'inbox', deliveries))
    const row = { key, text: JSON.stringify(deliveries), deliveries: sent.map((it) => ({ records: [judged(it)] })) }
    return await this.store.update((change) => {
      const placer = new Placer(change)
      placer.take(row)
      placer.save(4)
      change.counts.inbox.first += 1
      return placer.sorted.map(({ outcomes: [it] }) => it.code ?? it.outcome)
    })
  }

  async anchor(): Promise<void> {
    while (await this.#batches.anchor(Number.POSITIVE_INFINITY));
  }

  async trim(keepMs: number): Promise<void> {
    const { height } = this.#ledger.advance()
    await this.store.update(({ counts }) => Object.assign(counts, { height }))
    while (await this.#trimmer.trim(keepMs, this.archiver));
  }

  /** Returns the texts of the records that the archive lists. */
  async listed(instrument: string): Promise<readonly string[]> {
    const { records } = await listRecords(this.archive, { instrument, fromMs: 0, toMs: Number.MAX_SAFE_INTEGER })
    return records.map(({ archived }) => archived.record.message)
  }

  /** Returns the texts of the records that a series shows, or nothing if the period has no series. */
  async series(selection: Selection): Promise<readonly string[] | undefined> {
    try {
      const { closings } = JSON.parse(await writeSeries(this.archive, this.#ledger, selection))
      return closings.flatMap(({ entries }) => entries.flatMap((it) => (it.length === 3 ? [it[2]] : [])))
    } catch (error) {
      if (['gateway/not-closed', 'gateway/not-found'].includes(error.code)) return undefined
      throw error
    }
  }

  /** Returns all rows that can have the content of a record, also those that no index leads to. */
  async dump(): Promise<string> {
    const { store } = this
    // PostgreSQL has a table for the runs of each closing, and LevelDB is faster with few ranges.
    const runs = Array.from({ length: store.counts.books.closed + 1 }, (_, i) => RANGES.runs(i + 1))
    const others = [RANGES.pages, RANGES.records(''), ...RANGES.deliveries]
    const ranges = store.engine.member === undefined ? [{ gt: '', lt: 'tree/' }] : [...others, ...runs]
    const texts: string[] = []
    for (const range of ranges) {
      for await (const keys of store.keys(range, 1_000)) {
        const values = await store.engine.read((it) => it.getMany(keys))
        for (const [i, key] of keys.entries()) {
          const run = isBinary(key) && decodeRun(runOfKey(key).instrument, values[i]).filter(hasContent)
          texts.push(run ? JSON.stringify(run) : values[i])
        }
      }
    }
    return texts.join('\n')
  }
}
