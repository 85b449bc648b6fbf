import type { Random } from '../../../../src/base/random.ts'
import { HOUR_MS, ocmf, ocmfTime, type Signed } from './meter.ts'
import {
  type Closing,
  type Entry,
  entryOf,
  type Form,
  type SeriesDocument,
  type SeriesPlan,
  seriesOf,
} from './operator.ts'
import type { World } from './world.ts'

/** An operator who cheats on the records of a world, in the file or in the archive, and may hold the key of the meter. */

export const payloadOf = ({ record: { message } }: Signed): string => message.slice(5, message.lastIndexOf('|'))

/** Signs a record again, with other values and with its times moved. */
export function secondVersion(it: Signed, moreKWh: number, shiftMs = 0): Signed {
  const payload = payloadOf(it)
    .replace(/(?<="RV":)[\d.]+/, (kWh) => (Number(kWh) + moreKWh).toFixed(3))
    .replace(/(?<="TM":")([^ ]+) S/g, (_, time: string) => ocmfTime(Date.parse(time.replace(',', '.')) + shiftMs))
  return ocmf(payload, it.timeMs + shiftMs, it.key)
}

export const copyOf = (closings: readonly Closing[]): Closing[] =>
  closings.map((it) => ({ ...it, records: [...it.records] }))

/** The books of a world, and a record of its period on which to cheat. */
class Books {
  readonly closings: Closing[]
  readonly victim: Signed
  /** Index of the closing that has the record. */
  readonly at: number
  readonly #world: World

  constructor(world: World, random: Random) {
    const [fromMs, toMs] = world.inPlace
    this.#world = world
    this.closings = copyOf(world.closings)
    this.victim = random.pick(world.meter.records.filter(({ timeMs }) => timeMs >= fromMs && timeMs < toMs))
    this.at = this.closings.findIndex(({ records }) => records.includes(this.victim))
  }

  series(plan: SeriesPlan = {}): SeriesDocument {
    return seriesOf(this.#world.meter, this.#world.fromMs, this.#world.toMs, { closings: this.closings, ...plan })
  }

  /** Closes other records in place of the victim. */
  closing(...others: Signed[]): this {
    const { records } = this.closings[this.at] as Closing
    records.splice(records.indexOf(this.victim), 1, ...others)
    return this
  }

  /** Changes the honest file. `index` is that of the victim among the entries of its closing. */
  edited(edit: (entries: Entry[], index: number, closings: SeriesDocument['closings']) => void): SeriesDocument {
    const file = this.series()
    const { records, timeMs } = this.closings[this.at] as Closing
    edit(file.closings.find((it) => it.timeMs === timeMs)?.entries ?? [], records.indexOf(this.victim), file.closings)
    return file
  }

  hiding(hidden: Signed, form: 'timed' | 'hidden' = 'timed'): SeriesDocument {
    return this.series({ form: (it, usual) => (it === hidden ? form : usual) })
  }

  /** Closes a second version too, in any closing that is not earlier. */
  signingTwice(random: Random): Signed {
    const twin = secondVersion(this.victim, -1)
    random.pick(this.closings.slice(this.at)).records.push(twin)
    return twin
  }

  /** Closes a second version in the place of the record, and all earlier records again. */
  rewriting(): this {
    const records = this.closing(secondVersion(this.victim, -1)).closings.flatMap((it) => it.records)
    const timeMs = (this.closings.at(-1) as Closing).timeMs + HOUR_MS
    this.closings.splice(0, Infinity, ...copyOf(this.#world.closings), { timeMs, records, isRewritten: true })
    return this
  }
}

type Cheat = (books: Books, random: Random) => SeriesDocument

/** Each cheat with the finding that exposes it, or with `refused` if the proof fails. */
export const CHEATS: readonly (readonly [name: string, exposedBy: RegExp, cheat: Cheat])[] = [
  ['leaves a record out of the file', /refused/, (it) => it.edited((entries, at) => entries.splice(at, 1))],
  ['doubles a record in the file', /refused/, (it) => it.edited((entries, at) => entries.push(entries[at] as Entry))],
  [
    'replaces a record in the file',
    /refused/,
    (it) => it.edited((entries, at) => entries.splice(at, 1, entryOf('meter-7', secondVersion(it.victim, 1), 'shown'))),
  ],
  [
    'reorders the file',
    /refused/,
    (it) =>
      it.edited((entries, at, closings) => {
        const target = entries.length > 1 ? entries : closings.find((other) => other.entries !== entries)?.entries
        target?.splice(at === 0 ? 1 : 0, 0, ...entries.splice(at, 1))
      }),
  ],
  [
    'skips a closing',
    /refused/,
    (it) =>
      it.edited((entries, _, closings) =>
        closings.splice(
          closings.findIndex((other) => other.entries === entries),
          1,
        ),
      ),
  ],
  ['cuts off the file', /refused/, (it) => it.edited((_, __, closings) => closings.pop())],
  ['hides a record', /record-hidden/, (it) => it.hiding(it.victim)],
  ['hides a record and its time', /record-hidden/, (it) => it.hiding(it.victim, 'hidden')],
  ['starts the file after a record', /closings-missing/, (it) => it.series({ start: it.at })],
  ['stops at an early closing', /-unproven|counter-gap/, (it) => it.series({ closings: it.closings.slice(0, it.at) })],
  ['never closes a record', /-unproven|counter-gap/, (it) => it.closing().series()],
  [
    'never closes the end',
    /end-unproven/,
    (it) => {
      for (const closing of it.closings)
        closing.records = closing.records.filter(({ timeMs }) => timeMs < it.victim.timeMs)
      return it.series()
    },
  ],
  [
    'closes a record with a false time, and hides it',
    /-unproven|counter-gap/,
    (it) => {
      const misplaced = { ...it.victim, timeMs: 1 }
      return it.closing(misplaced).hiding(misplaced)
    },
  ],
  [
    'closes an altered record',
    /bad-signature/,
    (it) => {
      const message = it.victim.record.message.replace('"RV":4', '"RV":5')
      return it.closing({ ...it.victim, record: { format: 'ocmf', message } }).series()
    },
  ],
  ['closes a record twice', /record-repeated/, (it) => it.closing(it.victim, it.victim).series()],
  ['closes a second version too', /counter-conflict/, (it, random) => it.signingTwice(random) && it.series()],
  ['hides the second version', /record-hidden/, (it, random) => it.hiding(it.signingTwice(random))],
  ['hides the first version', /record-hidden/, (it, random) => it.signingTwice(random) && it.hiding(it.victim)],
  ['rewrites the chain', /refused/, (it) => it.rewriting().series()],
  [
    'starts the file at a rewritten chain',
    /closings-missing/,
    (it) => it.rewriting().series({ start: it.closings.length - 1 }),
  ],
  [
    'opens a second archive',
    /other-archive/,
    (it) =>
      it.closing(secondVersion(it.victim, -1)).series({ archive: { archive: 2, openedMs: it.victim.timeMs + 1 } }),
  ],
  [
    'uses the archive of another organization',
    /other-archive/,
    (it) => it.closing(secondVersion(it.victim, -1)).series({ archive: { organization: 'org2' } }),
  ],
]

export const cheated = (world: World, cheat: Cheat, random: Random): SeriesDocument =>
  cheat(new Books(world, random), random)

/** How long after its own time a second version is closed. */
const DELAYS_MS = [-HOUR_MS / 2, 90 * HOUR_MS]

/**
 * Signs the last record of a stream before the period again, a little earlier or later, and closes both versions.
 * @returns for each way to do so, a function that writes the series that show only one of the two
 */
export function choicesOf({ meter, fromMs, toMs, inPlace, closings: honest }: World): (() => SeriesDocument[])[] {
  const choice = (real: Signed, shiftMs: number, delayMs: number) => () => {
    const twin = secondVersion(real, -1, shiftMs)
    const added = { timeMs: twin.timeMs + delayMs, records: [twin] }
    const closings = [...honest, added].sort((a, b) => a.timeMs - b.timeMs)
    const hiding = (hidden: Signed, start: SeriesPlan['start'] = 'empty') => {
      const form = (it: Signed, usual: Form) => (it === hidden ? 'timed' : it === real || it === twin ? 'shown' : usual)
      return seriesOf(meter, fromMs, toMs, { closings, start, form })
    }
    return [hiding(real), hiding(twin), hiding(twin, closings.indexOf(added))]
  }
  const before = meter.records.filter(({ timeMs }) => timeMs <= inPlace[0])
  return ['"PG":"F', '"PG":"T']
    .flatMap((page) => before.findLast(({ record }) => record.message.includes(page)) ?? [])
    .flatMap((real) => [-60_000, 60_000].flatMap((shiftMs) => DELAYS_MS.map((it) => choice(real, shiftMs, it))))
}
