import { nativeSuite } from '../../../base/crypto/native.ts'
import { fleetLeaf } from '../../records/index.ts'
import { type ArchivedRecord, hasContent } from '../archive/archive-store.ts'
import { CHECKSUM_BYTES, checksumOf, LEAF_BYTES, matchesSingle, type PageHashes, unlessMalformed } from './checksums.ts'
import { recheck } from './damage.ts'
import { Inspector } from './inspect.ts'
import { KEYS, type Key } from './keys.ts'
import { type Accepted, isPlace, isSingle, type Place, type Single } from './rows.ts'
import { encodeRun, runsWith } from './runs.ts'
import { type Change, need } from './store.ts'

/** The state of a record's stored copy. It is `damaged` if the new copy cannot repair it. */
export type StoredCopy = 'absent' | 'intact' | 'repaired' | 'damaged'

/** How each record in a page begins. JSON escapes these quotes inside a string. */
const RECORD_START = /(?=\{"id":")/
const AFTER_RECORD = /(?:,null)*[,\]]$/

/** Looks up the stored copy of a record whose signature was just verified, and repairs it if it is altered. */
export class Mender {
  readonly #change: Change
  readonly #inspector: Inspector
  readonly #runs = new Map<string, ReturnType<Inspector['run']>>()

  constructor(change: Change) {
    this.#change = change
    this.#inspector = new Inspector(change)
  }

  mend(sent: Accepted): StoredCopy {
    const key = KEYS.record(sent.id)
    const { written, stored } = this.#change
    const exists = (written.has(key) ? written.get(key) : stored(key)) !== undefined
    const row = unlessMalformed(() => this.#change.get(key))
    if (row === 'trimmed') return 'intact'
    if (isPlace(row)) return this.#inPage(sent, row)
    if (isSingle(row)) {
      const own = this.#single(sent, row)
      const closed = this.#inRuns(sent)
      return own === 'intact' && closed !== 'absent' ? closed : own
    }
    if (exists && row?.sequence === undefined) return this.#checked(key, 'damaged')
    const closed = sent.isClosed === true ? 'absent' : this.#inRuns(sent, row?.sequence)
    return closed === 'absent' && exists ? 'intact' : closed
  }

  #checked(key: string, state: StoredCopy): StoredCopy {
    if (state === 'repaired' || this.#change.counts.damaged?.[key] === undefined) recheck(this.#change, [key])
    return state
  }

  #single(sent: Accepted, row: Single): StoredCopy {
    const key = KEYS.record(sent.id)
    if (matchesSingle(row, row)) return 'intact'
    const mended = { ...row, ...bestOf(sent, row, (it) => matchesSingle(it, row)) }
    this.#change.put(key, { ...mended, checksum: checksumOf(mended) })
    return this.#checked(key, 'repaired')
  }

  #inPage(sent: Accepted, place: Place): StoredCopy {
    const [page, index] = place
    const key = KEYS.page(page)
    const stored = this.#inspector.page(page)
    if (this.#inspector.isIntactInPage(stored?.[index], page, index)) return 'intact'
    const records = Array.isArray(stored) && index < stored.length ? stored : this.#rebuiltPage(place)
    const mended = records && this.#atPlace(sent, records[index] ?? sent, place)
    if (records === undefined || mended === undefined) return this.#checked(key, 'damaged')
    this.#change.put(key, records.with(index, mended))
    this.#inspector.forget(page)
    return this.#checked(key, 'repaired')
  }

  /** Returns the records of a page that is no longer JSON, if only the one at this place is lost. */
  #rebuiltPage([page, lost]: Place): readonly (Accepted | null)[] | undefined {
    const hashes = this.#inspector.hashes(page)
    const text = String(this.#change.stored(KEYS.page(page)))
    if (hashes === undefined) return undefined
    const records: (Accepted | null)[] = Array.from({ length: hashes.leaves.length / LEAF_BYTES }, () => null)
    for (const piece of text.split(RECORD_START)) {
      // If a record's start is damaged, its text is attached to the record before it.
      const texts = [piece.replace(AFTER_RECORD, ''), piece.slice(0, piece.indexOf('}},') + 2)]
      const it = texts.map((own) => unlessMalformed(() => JSON.parse(own) as Accepted)).find(Boolean)
      const row = it && unlessMalformed(() => this.#change.get(KEYS.record(it.id)))
      if (it !== undefined && isPlace(row) && row[0] === page) records[row[1]] = it
    }
    const erased = text.match(/(?<=^\[|\},|null,)null(?=[,\]])/g)?.length ?? 0
    return records.filter((it, index) => it === null && index !== lost).length === erased ? records : undefined
  }

  /** Returns the record to store at a place, and corrects the hashes there if it is they that are altered. */
  #atPlace(sent: Accepted, stored: Accepted, [page, index]: Place): Accepted | undefined {
    const hashes = this.#inspector.hashes(page)
    if (hashes === undefined) return undefined
    const mended = bestOf(sent, stored, (it) => hashes.checksums === undefined || hashes.hasChecksumOf(it, index))
    // Another encoding or signature has another leaf, and so is not what the batch has anchored.
    if (!hashes.hasLeafOf(mended, index) && !hashes.hasChecksumOf(mended, index)) return undefined
    if (!hashes.matches(mended, index)) this.#rewrite(hashes, mended, [page, index])
    return mended
  }

  #rewrite({ leaves, checksums }: PageHashes, it: Accepted, [page, index]: Place): void {
    leaves.set(fleetLeaf(nativeSuite.sha256, it), LEAF_BYTES * index)
    checksums?.writeUInt32BE(checksumOf(it), CHECKSUM_BYTES * index)
    const hashes = { leaves: leaves.toString('base64'), checksums: checksums?.toString('base64') }
    this.#change.put(KEYS.leaves(page), { ...need(this.#change, KEYS.leaves(page)), ...hashes })
  }

  #inRuns(sent: Accepted, sequence?: number): StoredCopy {
    let state: StoredCopy = 'absent'
    for (const key of runsWith(this.#change, sent.instrument, sent.counter, sequence)) {
      const { run, altered } = this.#runs.getOrInsertComputed(key, () => this.#inspector.run(key))
      if (run === undefined) {
        if (this.#change.stored(key) !== undefined) state = this.#checked(key, 'damaged')
        continue
      }
      const stored = altered.find((it) => this.#isCopyOf(sent, it))
      if (stored !== undefined) return this.#replaceInRun(key, sent, stored)
      if (run.entries.some((it) => hasContent(it) && it.id === sent.id)) return 'intact'
    }
    return state
  }

  /** Any field of an altered record may be wrong, so it is recognized by its id or by the hashes kept for it. */
  #isCopyOf(sent: Accepted, { id, place, record }: ArchivedRecord): boolean {
    if (id === sent.id || record?.message === sent.record.message) return true
    return Array.isArray(place) && this.#inspector.hashes(place[0])?.hasLeafOf(sent, place[1]) === true
  }

  #replaceInRun(key: Key<Uint8Array>, sent: Accepted, stored: ArchivedRecord): StoredCopy {
    const { run, altered = [] } = this.#runs.get(key) ?? {}
    const { place } = stored
    const single = this.#change.get(KEYS.record(sent.id))
    const ofSingle = isSingle(single) && matchesSingle(single, single) ? single : undefined
    const mended = ofSingle ?? (Array.isArray(place) ? this.#atPlace(sent, stored, [place[0], place[1]]) : undefined)
    if (run === undefined || mended === undefined) return this.#checked(key, 'damaged')
    const entries = run.entries.map((it) => (it === stored ? { ...mended, place: ofSingle ? undefined : place } : it))
    this.#change.put(key, encodeRun(entries))
    this.#runs.set(key, { run: { ...run, entries }, altered: altered.filter((it) => it !== stored) })
    return this.#checked(key, 'repaired')
  }
}

/** Returns the new copy with the source and arrival time of the stored one, as far as those are intact. */
function bestOf(sent: Accepted, stored: Accepted, isOriginal: (it: Accepted) => boolean): Accepted {
  const { source = sent.source, receivedMs = sent.receivedMs, isClosed } = stored
  const original = { ...sent, source, receivedMs, isClosed }
  return isOriginal(original) ? original : { ...sent, isClosed }
}
