import { expect } from 'vitest'
import { Random } from '../../../src/base/random.ts'
import { INSPECTION_KINDS } from '../../../src/metrology/rules/pki/inspections.ts'
import { DAY_MS, day, on, PUMP, REPAIRER, RegisterChain } from '../pki-register-chain.ts'
import { testKey } from '../pki-support.ts'
import { isSpotCheck, type Life, NEVER, type Visit } from './model.ts'

/** Makes random calls on one instrument, and keeps the model's account of it. The model predicts every refusal. */

const AUTHORITIES = ['watch', 'office']
/** `grid` holds the licence that `watch` issued, and `inmetro` is an NMI. */
const REPORT_WITHDRAWERS = ['grid', 'watch', 'inmetro']
const KEYS = [907, 908, 909, 910].map((seed) => testKey('ed25519', seed))

export type Recorded = Visit & { readonly entry: number }

export class Office {
  readonly chain = new RegisterChain()
  readonly random: Random
  readonly instrument: string
  standing: Recorded[] = []
  readonly withdrawn: Recorded[] = []
  version = '2.4.0'
  /** Whether pki 2.4.0 has changed the history after a vote back, and so has not applied the newer rules. */
  isBehind = false
  #suspensions: Life['suspensions'] = []
  #removedMs = NEVER
  readonly #licensed = [{ fromMs: 0, toMs: NEVER }]
  readonly #verifyWithinMs: number | undefined
  /** The number of days over which the visits spread. */
  readonly #days: number
  #key = 0

  constructor(seed: number, days: number) {
    this.random = new Random(seed)
    this.#days = days
    this.#verifyWithinMs = this.random.pick([undefined, 3 * DAY_MS, 20 * DAY_MS])
    this.instrument = this.random.pick(['meter', 'meter', PUMP])
    for (const sinceMs of [0, day(0)]) this.#license(sinceMs)
    this.chain.register('meter', KEYS[0])
    for (const from of ['inmetro', 'body']) this.chain.must('endorse', { instrument: 'meter', sinceMs: 0 }, from)
  }

  get life(): Life {
    return { visits: this.standing, suspensions: this.#suspensions, removedMs: this.#removedMs }
  }

  get record() {
    return this.chain.stored(this.instrument)
  }

  get isOld(): boolean {
    return this.version === '2.4.0'
  }

  get #today(): number {
    return Math.floor((this.chain.timeMs - day(0)) / DAY_MS)
  }

  #must(method: string, args: object = {}, from?: string): void {
    this.chain.must(method, { instrument: this.instrument, ...args }, from)
  }

  #license(sinceMs: number): void {
    this.chain.must('license', { sinceMs, untilMs: day(9_999), verifyWithinMs: this.#verifyWithinMs })
  }

  vote(version: string): void {
    this.version = version
    this.chain.switchTo(version)
  }

  wait(): void {
    this.chain.timeMs += (1 + this.random.below(3)) * DAY_MS
  }

  draw(result = this.random.pick(['passed', 'passed', 'rejected', 'repaired'] as const)): Visit {
    const { random, isOld } = this
    const number = this.#today - 1 - random.below(this.#days)
    const by = random.pick(result === 'repaired' ? [...AUTHORITIES, 'grid', 'grid'] : AUTHORITIES)
    const kind = result === 'repaired' || isOld ? undefined : random.pick([undefined, undefined, ...INSPECTION_KINDS])
    const seals = random.chance(0.3) ? [`S-${random.below(1_000_000)}`] : undefined
    const visit = { result, day: number, order: random.pick([0, 0, 1, 2]), by, kind, seals, isOld }
    const isStated =
      result === 'passed' ? !isSpotCheck(visit) && random.chance(0.9) : by !== 'grid' && random.chance(0.3)
    if (result === 'rejected') return visit
    if (isStated) return { ...visit, endMs: day(number + 1 + random.below(10)) }
    const licensedMs = this.#verifyWithinMs && day(number + 1) + this.#verifyWithinMs
    return { ...visit, endMs: result === 'repaired' ? licensedMs : undefined }
  }

  /** Returns the visits whose order among the given one only their recording could decide. */
  tiedWith(visit: Visit): Recorded[] {
    const turnOf = (it: Visit) => `${it.result} ${isSpotCheck(it)} ${it.day} ${it.order}`
    return this.standing.filter((it) => turnOf(it) === turnOf(visit))
  }

  refusalOf(visit: Visit): string {
    const isLicensed = (timeMs: number) => this.#licensed.some(({ fromMs, toMs }) => fromMs <= timeMs && timeMs < toMs)
    const { result, by, endMs } = visit
    if (result === 'repaired' && !(isLicensed(day(visit.day)) && (by !== 'grid' || isLicensed(this.chain.timeMs))))
      return 'pki/not-licensed'
    if (by === 'grid' && !this.isOld && this.#today - visit.day > 14) return 'pki/report-too-late'
    const isSame = (it: Visit) => it.by === by && (result !== 'passed' || it.endMs === endMs)
    return this.tiedWith(visit).some(isSame) ? 'pki/already-recorded' : ''
  }

  /** Notes a visit that the contract has recorded. */
  note(visit: Visit, entry: number): void {
    this.standing = [...this.standing, { ...visit, entry }]
    this.#changed()
  }

  #changed(): void {
    this.isBehind = this.isOld && [...this.standing, ...this.withdrawn].some(({ isOld }) => !isOld)
  }

  /** Returns whether the entries that pki 2.4.0 restated have filled the history. */
  #isFull(code: string): boolean {
    const hasOld = [...this.standing, ...this.withdrawn].some(({ isOld }) => isOld)
    // One call of that version adds up to 49 entries, and a repairer has room for 88.
    return code === 'pki/history-full' && hasOld && this.record.history.length > (this.isOld ? 39 : 180)
  }

  visit(visit = this.draw()): void {
    const { result, order, by, kind, seals, endMs } = visit
    // pki 2.4.0 leaves ties to the order of recording.
    if (visit.isOld && result !== 'rejected' && this.tiedWith(visit).length > 0) return
    const args = { instrument: this.instrument, ...on(visit.day), order, seals }
    const { code, value } =
      result === 'repaired'
        ? this.chain.call('repair', { ...args, repairer: REPAIRER, dueMs: by === 'grid' ? undefined : endMs }, by)
        : this.chain.call('inspect', { ...args, passed: result === 'passed', kind, untilMs: endMs }, by)
    if (!this.#isFull(code)) expect(code, JSON.stringify(visit)).toBe(this.refusalOf(visit))
    if (code === '') this.note(visit, value.entry)
  }

  withdraw(): void {
    if (this.standing.length === 0) return
    const visit = this.random.pick(this.standing)
    const from = this.random.pick([visit.by, visit.by, ...REPORT_WITHDRAWERS, 'office', 'maker'])
    const { code } = this.chain.call('withdrawEntry', { instrument: this.instrument, entry: visit.entry }, from)
    const isAllowed =
      visit.by === 'grid'
        ? !this.isOld && REPORT_WITHDRAWERS.includes(from)
        : from === visit.by && !(this.isOld && isSpotCheck(visit))
    if (!this.#isFull(code)) expect(code === '', `${from} withdraws ${JSON.stringify(visit)}: ${code}`).toBe(isAllowed)
    if (code !== '') return
    this.standing = this.standing.filter((it) => it !== visit)
    this.withdrawn.push(visit)
    this.#changed()
  }

  get #isSuspended(): boolean {
    return this.#suspensions.at(-1)?.toMs === NEVER
  }

  suspendOrResume(): void {
    const method = this.#isSuspended ? 'resume' : 'suspend'
    const { code } = this.chain.call(method, { instrument: this.instrument })
    if (this.#isFull(code)) return
    expect(code).toBe('')
    const { timeMs } = this.chain
    this.#suspensions = this.#isSuspended
      ? this.#suspensions.with(-1, { ...this.#suspensions.at(-1), toMs: timeMs })
      : [...this.#suspensions, { fromMs: timeMs, toMs: NEVER }]
  }

  revokeOrLicense(): void {
    const last = this.#licensed.at(-1)
    if (last.toMs === NEVER) {
      this.chain.must('revokeLicence')
      last.toMs = this.chain.timeMs
    } else if (this.#licensed.length < 10) {
      this.#licensed.push({ fromMs: this.chain.timeMs, toMs: NEVER })
      this.#license(this.chain.timeMs)
    }
  }

  rotate(): void {
    if (this.instrument === PUMP || this.#key === KEYS.length - 1) return
    if (this.chain.rotate('meter', KEYS[this.#key], KEYS[this.#key + 1]).code === '') this.#key += 1
  }

  /** Transfers and retires the instrument, for which there must always be room. */
  end(): void {
    const from = this.instrument === PUMP ? 'watch' : 'maker'
    this.#must('transfer', {}, from)
    this.#must('retire', {}, from)
    this.#removedMs = this.chain.timeMs
  }
}
