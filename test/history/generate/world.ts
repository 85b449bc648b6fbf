import { createHash } from 'node:crypto'
import { Random } from '../../../src/base/random.ts'
import type { KeyCurve } from '../../../src/metrology/formats/frozen/public-key.ts'
import type { TestKey } from '../../contracts/pki-support.ts'
import type { Call, Driver } from '../driver.ts'
import { keyAt, ORGANIZATIONS } from './network.ts'

/** A call that is meant to succeed. Without `from`, an organization with a suitable role sends it. */
export interface Draft extends Partial<Pick<Call, 'member' | 'client'>> {
  readonly from?: string | undefined
  readonly args: object
  /** Block time at which the outcome changes. */
  readonly edgeMs?: number | null | undefined
}

/** Drafts a call from the current state, or returns `undefined` if the state has nothing to call it on. */
export type Drafter = (world: World) => Draft | undefined

/** What a contract contributes: its methods with their relative frequencies, and the arguments of its queries. */
export interface Repertoire {
  readonly methods: Readonly<Record<string, readonly [weight: number, draft: Drafter]>>
  readonly queries: Readonly<Record<string, (world: World) => object>>
}

/** Characters that escaping, trimming, case mapping, normalization or counting may treat specially. */
export const ODD_CHARACTERS = [
  ...'"\\/|:.,- {}[]09aeEzZ_+=\u0000\t\n\r\u001f\u007f\u0085\u00a0ßİıK\u0301\u180e\u200b\u200e\u2028\u202e\u3000',
  ...'\v\f\u1680\u2000\u200a\u2029\u202f\u205f\u2060',
  ...'٣Ａ\ud7ff\ue000\ufeff\ufffd\uffff\u{10000}\u{1f600}\u{1fae9}\u{10ffff}',
]

export const sha256 = (data: string | Uint8Array): string => createHash('sha256').update(data).digest('hex')

/** Seeded choices, and a view of the state to choose from. */
export class World extends Random {
  readonly driver: Driver
  /** Arguments of the reveals of refuels, by commitment. */
  readonly reveals = new Map<string, object>()
  /** The newest calls that were drawn. */
  readonly recent: Call[] = []
  /** One in this many drafts is changed before it is sent. */
  draftsPerSlip = 3
  #serial = 0

  constructor(driver: Driver, seed: number) {
    super(seed)
    this.driver = driver
  }

  get timeMs(): number {
    return this.driver.timeMs
  }

  between(least: number, most: number): number {
    return least + this.below(most - least + 1)
  }

  near(value: number): number {
    return value + this.between(-1, 1)
  }

  /** Returns the usual value four times out of five, else one of the others. */
  mostly<T>(usual: T, ...others: readonly T[]): T {
    return this.chance(0.8) ? usual : this.pick(others)
  }

  maybe<T>(probability: number, value: T): T | undefined {
    return this.chance(probability) ? value : undefined
  }

  several<T>(least: number, most: number, make: (index: number) => T): T[] {
    return Array.from({ length: this.between(least, most) }, (_, index) => make(index))
  }

  /** Returns a name that is seldom taken. */
  name(prefix: string): string {
    this.#serial += 1
    return `${prefix}-${this.chance(0.05) ? this.below(this.#serial) : this.#serial}`
  }

  text(): string {
    return this.chance(0.7) ? this.pick(['seal', 'repair', 'a b']) : `x${this.pick(ODD_CHARACTERS)}y`
  }

  hash(): string {
    return sha256(`${this.below(64)}`)
  }

  organization(): string {
    return this.pick(Object.keys(ORGANIZATIONS))
  }

  /** Returns a key that is seldom in use. */
  key(curve: KeyCurve): TestKey {
    this.#serial += 1
    return keyAt(curve, 1_000 + (this.chance(0.05) ? this.below(this.#serial) : this.#serial))
  }

  /** Returns a time in the past, or at the edge of the future. */
  past(): number {
    return this.chance(0.3) ? this.near(this.timeMs) : this.timeMs - 1_000 * this.below(100)
  }

  /** Returns a time in the future, or at the edge of the past. */
  future(): number {
    return this.chance(0.2) ? this.near(this.timeMs) : this.timeMs + 1_000 * this.between(1, 2_000)
  }

  /** Returns a record of a table. It usually is one of the wanted ones, and `undefined` if none of them is found. */
  some<T>(table: string, isWanted: (record: T) => boolean = () => true): T | undefined {
    const keys = [...this.driver.machine.state.keys()].filter((key) => key.startsWith(`${table}/`))
    if (keys.length === 0) return undefined
    if (this.chance(0.1)) return this.driver.get<T>(this.pick(keys))
    const recent = keys.slice(-24)
    const first = this.below(recent.length)
    for (let i = 0; i < recent.length; i++) {
      const record = this.driver.get<T>(recent[(first + i) % recent.length] as string) as T
      if (isWanted(record)) return record
    }
    return undefined
  }

  /** Returns a member of some record of a table, or a name that no record has. */
  idOf(table: string, member: string): string {
    return this.mostly(this.some<Record<string, string>>(table)?.[member], undefined) ?? 'nothing'
  }

  /** Returns the arguments of a page of a list. */
  page(after: string | number): object {
    return { limit: this.maybe(0.8, this.between(1, 3)), after: this.maybe(0.5, after) }
  }
}
