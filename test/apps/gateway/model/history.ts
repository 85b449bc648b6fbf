import { expect } from 'vitest'
import type { Selection } from '../../../../src/apps/gateway/archive/archive-store.ts'
import type { Store } from '../../../../src/apps/gateway/store/store.ts'
import { Random } from '../../../../src/base/random.ts'
import { Ledger, type Sent, Site } from './site.ts'

/** A seeded history of an archive, beside a plain model: a list of all records, and what may have become of each. */

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
const KEEP_MS = 4 * DAY_MS
const STEPS = 40
const INSTRUMENTS = ['m-1', 'm-2']

interface Modelled extends Sent {
  /** Occurs in its text, and in no other. */
  readonly mark: string
  /** Absent if the text is no record. */
  readonly timeMs?: number
  readonly wasAccepted: boolean
  state: 'refused' | 'kept' | 'aside' | 'erased' | 'trimmed'
}

interface Hold extends Selection {
  /** The records that it had to keep at the last check. */
  needed: readonly Modelled[]
  /** Whether a series has shown all of them. */
  wasWhole: boolean
}

const isWithin = ({ fromMs, toMs }: Selection, timeMs: number): boolean => timeMs >= fromMs && timeMs < toMs

const isSound = ({ timeMs, receivedMs }: Modelled): boolean =>
  timeMs >= Date.UTC(2010, 0, 1) && timeMs <= receivedMs + HOUR_MS

/** The rule of the manual: a record counts at its signed time, and also at its arrival if that time is impossible. */
const belongsTo = (period: Selection, it: Modelled): boolean =>
  it.instrument === period.instrument &&
  (isWithin(period, it.timeMs) || (!isSound(it) && isWithin(period, it.receivedMs)))

function ocmf(mark: string, counter: number, timeMs: number): string {
  const TM = `${new Date(timeMs).toISOString().slice(0, -1).replace('.', ',')}+0000 S`
  const RD = [{ TM, RV: counter, RI: '1-b:1.8.0', RU: 'kWh', ST: 'G' }]
  return `OCMF|${JSON.stringify({ FV: '1.0', GI: mark, PG: `F${counter}`, RD })}|{"SD":"3006020101020101"}`
}

export class History {
  /** What has happened, for the message of a failure. */
  readonly log: string[] = []
  readonly #random: Random
  readonly #open: () => Promise<Store>
  readonly #spillFolder: string
  readonly #seen: Set<string>
  readonly #ledger = new Ledger()
  readonly #records: Modelled[] = []
  readonly #counters = new Map(INSTRUMENTS.map((it) => [it, 0]))
  readonly #erasures: Selection[] = []
  #holds: Hold[] = []
  /** `--keep` may have deleted what arrived by this time. */
  #trimmedUntilMs = 0
  /** The ledger has a closing for all that arrived before this time. */
  #closedMs = 0
  #site: Site

  /** @param seen receives the names of the situations that occur */
  constructor(seed: number, open: () => Promise<Store>, spillFolder: string, seen: Set<string>) {
    this.#random = new Random(seed)
    this.#open = open
    this.#spillFolder = spillFolder
    this.#seen = seen
  }

  async run(): Promise<void> {
    await this.#start()
    try {
      for (let step = 0; step < STEPS; step++) {
        this.#ledger.nowMs += (1 + this.#random.below(16)) * HOUR_MS
        await this.#step()
        await this.#deliverGood()
        await this.#check()
      }
    } finally {
      await this.#site.store.close()
    }
  }

  async #start(): Promise<void> {
    this.#site = new Site(await this.#open(), this.#ledger, this.#spillFolder)
    await this.#site.archiver.finishInterrupted()
  }

  #step(): Promise<unknown> {
    const close = () => this.#interruptible('close', () => this.#close())
    const deliver = () => this.#deliverOdd()
    const steps = [deliver, deliver, close, close, close, () => this.#trim(), () => this.#trim(), () => this.#erase()]
    return this.#random.pick([...steps, () => this.#hold(), () => this.#release(), () => this.#deliverAgain()])()
  }

  #note(what: string, details: unknown = ''): void {
    this.#seen.add(what)
    this.log.push(`${this.#ledger.nowMs} ${what} ${JSON.stringify(details)}`)
  }

  /** Sometimes lets a write of a task fail, and restarts the gateway then. @returns whether the task has ended */
  async #interruptible(what: string, task: () => Promise<unknown>): Promise<boolean> {
    this.#note(what)
    if (!this.#random.chance(0.25)) return await task().then(() => true)
    this.#site.failAfter(this.#random.below(8), this.#random.chance(0.5))
    try {
      await task()
      return true
    } catch (error) {
      if (error.message !== 'the write failed') throw error
      this.#note(`failed: ${what}`)
      return false
    } finally {
      await this.#site.store.close()
      await this.#start()
    }
  }

  async #close(): Promise<void> {
    await this.#site.anchor()
    await this.#site.archiver.close(this.#ledger.nowMs)
    this.#closedMs = this.#ledger.nowMs
  }

  async #deliver(instrument: string, counter: number, timeMs?: number): Promise<string> {
    const mark = `mark-${this.#records.length}-`
    const text = timeMs === undefined ? mark : ocmf(mark, counter, timeMs)
    const sent = { instrument, text, receivedMs: this.#ledger.nowMs }
    const [outcome] = await this.#site.deliver([sent])
    const state = { accepted: 'kept', duplicate: 'refused' }[outcome] ?? 'aside'
    this.#records.push({ ...sent, mark, timeMs, state, wasAccepted: state === 'kept' })
    this.#note(outcome, { mark, instrument, counter, timeMs })
    if (state === 'refused') expect(this.#erasures.some((it) => isWithin(it, timeMs))).toBe(true)
    return outcome
  }

  #nextCounter(instrument: string): number {
    this.#counters.set(instrument, this.#counters.get(instrument) + 1)
    return this.#counters.get(instrument)
  }

  async #deliverGood(): Promise<void> {
    const instrument = this.#random.pick(INSTRUMENTS)
    const outcome = await this.#deliver(instrument, this.#nextCounter(instrument), this.#ledger.nowMs)
    expect(outcome, 'a new good record').toBe('accepted')
  }

  async #deliverOdd(): Promise<void> {
    const random = this.#random
    const { nowMs } = this.#ledger
    const instrument = random.pick(INSTRUMENTS)
    if (random.chance(0.2)) this.#counters.set(instrument, 0)
    const counter = random.chance(0.25) ? 2_000_000_000 : this.#nextCounter(instrument)
    const offsetMs = (1 + random.below(200)) * HOUR_MS
    const times = [nowMs - 1, nowMs - offsetMs, nowMs + offsetMs + 1, offsetMs, Date.UTC(2099, 0, 1) + offsetMs]
    await this.#deliver(instrument, counter, random.pick([...times, undefined]))
  }

  async #deliverAgain(): Promise<void> {
    const known = this.#records.filter((it) => it.timeMs !== undefined && !['aside', 'refused'].includes(it.state))
    const again = known.filter(({ state }) => state !== 'kept' || this.#random.chance(0.3))
    const trimmed = again.filter(({ state }) => state === 'trimmed')
    const { nowMs: receivedMs } = this.#ledger
    this.#note(
      trimmed.length > 0 ? 'again: trimmed' : 'again',
      again.map(({ mark }) => mark),
    )
    if (again.length === 0) return
    const outcomes = await this.#site.deliver(again.map(({ instrument, text }) => ({ instrument, text, receivedMs })))
    const taken = again.filter((_, i) => outcomes[i] === 'accepted')
    expect(taken, 'records that were taken twice').toEqual([])
  }

  #period(): Selection {
    const toMs = this.#ledger.nowMs - this.#random.below(100) * HOUR_MS
    return { instrument: this.#random.pick(INSTRUMENTS), fromMs: toMs - (1 + this.#random.below(72)) * HOUR_MS, toMs }
  }

  async #erase(): Promise<void> {
    const period = this.#period()
    this.#note('period', period)
    try {
      await this.#interruptible('erase', () => this.#site.archiver.erase(period))
    } catch (error) {
      expect(error.code).toBe('gateway/held')
      expect(this.#holds.some(({ instrument }) => instrument === period.instrument)).toBe(true)
      return this.#note('held')
    }
    const isDone = (it: Selection): boolean =>
      it.instrument === period.instrument && it.fromMs <= period.fromMs && it.toMs >= period.toMs
    // The operator repeats an erasure that has failed, or finds that it never began.
    if (!(await this.#site.archive.erasures('', 10)).some(isDone)) return
    await this.#site.archiver.erase(period)
    this.#erasures.push(period)
    for (const it of this.#records) if (it.state !== 'refused' && belongsTo(period, it)) it.state = 'erased'
  }

  async #hold(): Promise<void> {
    const period = this.#period()
    this.#note('hold', period)
    if (await this.#site.archiver.setHold(period, true)) this.#holds.push({ ...period, needed: [], wasWhole: false })
  }

  async #release(): Promise<void> {
    const [hold, ...others] = this.#holds
    if (hold === undefined) return
    const { instrument, fromMs, toMs } = hold
    this.#note('release', { instrument, fromMs, toMs })
    await this.#site.archiver.setHold({ instrument, fromMs, toMs }, false)
    this.#holds = others
  }

  async #trim(): Promise<void> {
    this.#trimmedUntilMs = this.#ledger.nowMs - KEEP_MS
    await this.#interruptible('trim', () => this.#site.trim(KEEP_MS))
  }

  async #check(): Promise<void> {
    const site = this.#site
    const dump = await site.dump()
    const listed = [...(await site.listed('m-1')), ...(await site.listed('m-2'))]
    expect(new Set(listed).size, 'records that are listed once').toBe(listed.length)
    const series = (await site.series(this.#period())) ?? []
    for (const it of this.#records) {
      const { mark, text, state } = it
      if (state === 'erased' || state === 'refused') {
        expect(dump.includes(mark), `${mark} is in the store`).toBe(false)
        expect([...listed, ...series].includes(text), `${mark} is in an answer`).toBe(false)
      }
      if (state === 'aside') expect(dump.includes(mark), `${mark} is still set aside`).toBe(true)
      if (state !== 'kept' || listed.includes(text)) continue
      expect(it.receivedMs, `${mark} is lost`).toBeLessThanOrEqual(this.#trimmedUntilMs)
      it.state = 'trimmed'
    }
    for (const hold of this.#holds) await this.#checkHold(hold)
  }

  /** Returns the records of a period, and the nearest readings at its boundaries or beyond them. */
  #neededBy(hold: Hold, isThere: (it: Modelled) => boolean): readonly Modelled[] {
    const all = this.#records.filter((it) => it.instrument === hold.instrument)
    const own = all.filter(isThere)
    // The hash of a deleted record keeps its stated time. If that is the nearest, the reading behind it proves nothing.
    const isHash = (it: Modelled): boolean => !isThere(it) && it.wasAccepted
    const readings = all.filter((it) => isHash(it) || (isThere(it) && isSound(it))).sort((a, b) => a.timeMs - b.timeMs)
    const begin = readings.findLast(({ timeMs }) => timeMs <= hold.fromMs)
    const end = readings.find(({ timeMs }) => timeMs >= hold.toMs)
    return own.filter((it) => it === begin || it === end || belongsTo(hold, it))
  }

  async #checkHold(hold: Hold): Promise<void> {
    const { instrument, fromMs, toMs } = hold
    const what = `the hold from ${fromMs}`
    const needed = this.#neededBy(hold, (it) => it.state === 'kept' || hold.needed.includes(it))
    const lost = needed.filter(({ state }) => state !== 'kept').map(({ mark }) => mark)
    expect(lost, `records of ${what} that are gone`).toEqual([])
    hold.needed = needed
    const series = await this.#site.series({ instrument, fromMs, toMs })
    if (hold.wasWhole) expect(series, `the series of ${what}`).toBeDefined()
    const readings = needed.filter(isSound)
    const isWhole = readings.length > 0 && readings.every(({ text }) => series?.includes(text))
    const isClosed = readings.every(({ receivedMs }) => receivedMs < this.#closedMs)
    if (hold.wasWhole && isClosed) expect(isWhole, `the series of ${what} is whole`).toBe(true)
    if (hold.wasWhole && toMs < this.#trimmedUntilMs) this.#note('held beyond --keep')
    // Until both boundaries have a reading, a nearer one can replace all that the series shows.
    hold.wasWhole ||= isWhole && readings.some((it) => it.timeMs <= fromMs) && readings.some((it) => it.timeMs >= toMs)
  }
}
