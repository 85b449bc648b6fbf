import { defined } from '../../../base/defined.ts'
import { IN_FLIGHT_MAX } from '../../../client/calls/sender.ts'
import type { Schema } from '../../../contracts/engine/type.ts'
import { newestPki } from '../../../contracts/pki/index.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { authorityOf, isAt } from '../../../metrology/rules/pki/register.ts'
import { pumpOf } from '../../fuel/index.ts'
import type { Cells } from '../readers/lists/cells.ts'
import type { Setting } from '../readers/lists/option-use.ts'
import { flagIn, idIn, idOfSerial, referenceIn } from '../readers/lists/register-cells.ts'
import { ENTRY_FIELDS } from '../readers/lists/register-columns.ts'
import type { RegisterFile } from '../readers/lists/register-file.ts'
import { type Action, conflict, type Located, type Plan, type Request, type Submitter } from './action.ts'
import { type RunModules, runRow } from './list-run.ts'
import { withPrefix } from './register-ids.ts'
import type { Registry } from './registry.ts'

/** Enters an edition of an authority's register, and works out how it differs from the ledger. */

const TEXTS = ['serial', 'make', 'approval', 'place', 'pump', 'holder'] as const

type Entry = Readonly<Partial<Record<(typeof TEXTS)[number] | 'type' | 'reason', string | undefined>>> & {
  readonly public?: boolean | undefined
  readonly removed?: boolean | undefined
}

export const CHANGES = ['new', 'moved', 'sold', 'changed', 'removed', 'returned'] as const
type Change = (typeof CHANGES)[number]

/** The reason for a removal by `--close-missing`. Such an instrument returns when a later edition lists it again. */
const MISSING = 'missing from the register'
/** The reason for a removal by the column `deleted`. Such an instrument returns when that column says no. */
const DELETED = 'marked as deleted in the register'
/** Joins make and model, for which the ledger has one field. */
const MODEL = ' / '
/**
 * Maximum share of the compared instruments that `--close-missing` removes, unless they are at most ten.
 * @limit percent. Beyond the limit: Nothing is removed without `--whole-register`.
 */
const CLOSED_PERCENT_MAX = 10

export interface EditionOptions {
  readonly region?: string | undefined
  readonly public?: boolean | undefined
  readonly wholeRegister?: boolean | undefined
  /** Whether a different serial number corrects the stored one. Otherwise it means another instrument. */
  readonly correctSerials?: boolean | undefined
  /** Whether a row brings back its instrument, however that was removed. */
  readonly restore?: boolean | undefined
}

function entryOf({ type, serial, registration, history }: InstrumentRecord): Entry {
  const { registrar: _, ...values } = { ...registration, type, serial }
  const last = history.findLast(({ event }) => event === 'entered' || event === 'removed')
  const stated = Object.entries(values).filter(([, value]) => value !== null)
  return { ...Object.fromEntries(stated), removed: last?.event === 'removed', reason: last?.reason }
}

function changesOf(before: Entry | undefined, after: Entry): readonly Change[] {
  if (before === undefined) return after.removed ? ['new', 'removed'] : ['new']
  const differs = (...fields: readonly (keyof Entry)[]): boolean => fields.some((it) => before[it] !== after[it])
  const found: Readonly<Record<Change, boolean>> = {
    new: false,
    moved: differs('place', 'pump'),
    // Recording the first holder is no sale.
    sold: differs('holder') && before.holder !== undefined && after.holder !== undefined,
    changed: differs('type', 'serial', 'make', 'approval', 'public') || !before.holder !== !after.holder,
    removed: differs('removed') && after.removed === true,
    returned: differs('removed') && before.removed === true,
  }
  return CHANGES.filter((it) => found[it])
}

const regionOf = (place: string | null | undefined): string => /^([^/]+)\//.exec(place ?? '')?.[1] ?? ''

export class Edition implements Action<Entry> {
  readonly method = 'enter'
  readonly done = 'entered'
  readonly fields = ENTRY_FIELDS
  readonly needs = ['instrument'] as const
  readonly definesSubject = true
  /** A later edition may lack the type. */
  readonly schema: Schema = { ...newestPki.methods.enter.args, required: ['instrument'] }
  /** The ids of the instruments that the applied rows change, by the kind of change. */
  readonly changes = Object.fromEntries(CHANGES.map((it) => [it, [] as string[]])) as Readonly<Record<Change, string[]>>
  /** The instruments whose row has something other than a number as its pump. */
  readonly withoutPump = new Set<string>()
  /** The instruments that stay removed, although the list has them. */
  readonly stillRemoved: string[] = []
  /** The options that a row has needed. */
  readonly used = new Set<Setting>()
  readonly #list: RegisterFile
  readonly #registrar: string
  readonly #options: EditionOptions
  readonly #listed = new Set<string>()
  readonly #planned = new WeakMap<object, readonly Change[]>()
  readonly #types = new Set<string | undefined>()
  readonly #regions = new Set<string>()

  constructor(list: RegisterFile, registrar: string, options: EditionOptions) {
    this.#list = list
    this.#registrar = registrar
    this.#options = options
  }

  fullId(cell: string): string {
    return withPrefix(this.#registrar, idOfSerial(cell))
  }

  read(cells: Cells): Request<Entry> {
    const { columns, mapped } = this.#list
    const instrument = this.fullId(idIn(cells, this.#list, true))
    // Models have quotation marks for inches. This spelling suits every version of the contract.
    const text = (field: 'make' | 'model'): string | undefined => cells.freeText(field)?.replaceAll('"', '″')
    const pump = cells.text('pump')?.normalize('NFKC')
    if (pump !== undefined && pump !== '0' && pumpOf(pump) === undefined) this.withoutPump.add(instrument)
    const values = {
      type: cells.text('type'),
      serial: cells.text('serial'),
      make: [text('make'), text('model')].filter((it) => it !== undefined).join(MODEL) || undefined,
      approval: cells.freeText('approval'),
      place: this.#inRegion(referenceIn(cells, 'place', mapped.has('place'))),
      pump: pumpOf(pump ?? ''),
      holder: referenceIn(cells, 'holder', mapped.has('holder') || !columns.has('holder')),
      public: columns.has('public') ? flagIn(cells, 'public') : this.#options.public,
      removed: columns.has('deleted') ? flagIn(cells, 'deleted') : undefined,
    }
    if (values.place !== undefined) cells.uses('region')
    return { args: { instrument, ...defined(values) }, key: undefined }
  }

  #inRegion(place: string | undefined): string | undefined {
    const { region } = this.#options
    if (place === undefined || region === undefined || isAt(place, region)) return place
    // Like `fuel import`, keep only the digits of a tax number such as a CNPJ.
    return `${region}/${/^\d[\d.-]*\/[\d.-]+$/.test(place) ? place.replaceAll(/\D/g, '') : place}`
  }

  /** A list undoes only what a list has done, because an old edition must not bring back a retired instrument. */
  #staysRemoved(row: Entry, { removed, reason }: Entry): boolean {
    if (!removed) return false
    const isListed = reason === MISSING && !this.#isAboutPast(row)
    if (isListed || (reason === DELETED && row.removed === false)) return false
    if (this.#options.restore) this.used.add('restore')
    return !this.#options.restore
  }

  /** A list that etalon saved has the removed instruments too, so having one says nothing new. */
  #isAboutPast(row: Entry): boolean {
    return this.#list.origin.past.length > 0 && row.removed === undefined
  }

  /** Completes a row with the stored values for which the list has no column. An empty cell clears its value. */
  #merged(row: Entry, stored: Entry): Entry {
    const { columns } = this.#list
    const cleared = Object.fromEntries(TEXTS.filter((it) => columns.has(it)).map((it) => [it, undefined]))
    const removed = row.removed === true || this.#staysRemoved(row, stored)
    const reason = removed && !stored.removed ? (row.reason ?? DELETED) : undefined
    const entry = { public: false, ...stored, ...cleared, ...row, removed, reason }
    const hasHalf = columns.has('make') !== columns.has('model')
    const isSameMake = hasHalf && row.make !== undefined && stored.make?.split(MODEL).includes(row.make)
    const isSamePlace = row.place !== undefined && stored.place === `${regionOf(stored.place)}/${row.place}`
    // A pump's number means nothing at another place.
    const hasMoved = !isSamePlace && stored.place !== undefined && !`/${entry.place}`.endsWith(`/${stored.place}`)
    return {
      ...entry,
      ...(isSameMake && { make: stored.make }),
      ...(isSamePlace && { place: stored.place }),
      ...(hasMoved && { pump: row.pump }),
    }
  }

  plan({ args }: Request<Entry>, record: InstrumentRecord | null, { organization, roles }: Submitter): Plan {
    const { instrument } = args
    const registrar = authorityOf(instrument)
    if (registrar !== organization && (record === null || !roles.includes('nmi')))
      return { code: 'pki/not-registrar', reason: `${instrument} belongs to the register of ${registrar}` }
    if (record !== null && record.registration === undefined) return conflict(`${instrument} is registered with a key`)
    const stored = record === null ? undefined : entryOf(record)
    const entry = this.#merged(args, stored ?? {})
    if (entry.type === undefined)
      return { code: 'list/bad-row', reason: 'type is empty; name its column with --column type=TITLE, or use --type' }
    // A device that replaces another, or has its id in another file, must not inherit its verification.
    if (stored?.serial !== undefined && entry.serial !== undefined && stored.serial !== entry.serial) {
      const remedy = 'give another instrument its own id, or correct the number with --correct-serials'
      if (!this.#options.correctSerials)
        return conflict(`${instrument} has the serial number ${stored.serial}, not ${entry.serial}; ${remedy}`)
      this.used.add('correctSerials')
    }
    this.#listed.add(instrument)
    for (const { type, place } of [entry, stored ?? entry]) {
      this.#types.add(type)
      this.#regions.add(regionOf(place))
    }
    if (entry.removed && args.removed !== true && !this.#isAboutPast(args)) this.stillRemoved.push(instrument)
    const changes = changesOf(stored, entry)
    this.#planned.set(args, changes)
    return changes.length === 0 ? 'already' : { send: defined(entry) }
  }

  onDone({ request: { args } }: Located<Entry>): void {
    for (const change of this.#planned.get(args) ?? []) this.changes[change].push(args.instrument)
  }

  /**
   * Finds the registrar's instruments that the list lacks. An authority may keep several files, so unless the list is
   * the whole register, only the types and regions that it has are compared.
   */
  async missing(
    registry: Registry,
  ): Promise<{ readonly ids: string[]; readonly others: number; readonly isFew: boolean }> {
    const { wholeRegister = false } = this.#options
    const ids: string[] = []
    let others = 0
    for await (const { instrument, type, place, status } of registry.scan({ registrar: this.#registrar })) {
      if (status === 'removed' || this.#listed.has(instrument)) continue
      if (wholeRegister || (this.#types.has(type) && this.#regions.has(regionOf(place)))) ids.push(instrument)
      else others += 1
    }
    const { size } = this.#listed
    const isFew = ids.length < size && ids.length <= Math.max(10, ((ids.length + size) * CLOSED_PERCENT_MAX) / 100)
    return { ids, others, isFew: isFew || wholeRegister }
  }

  /** Removes instruments that the list lacks, and keeps their values. Returns those that could not be removed. */
  async close(ids: readonly string[], modules: RunModules): Promise<readonly string[]> {
    const remove = async (record: InstrumentRecord): Promise<readonly string[]> => {
      const { instrument } = record
      const args = { instrument, ...entryOf(record), removed: true, reason: MISSING }
      const outcome = await runRow({ args, key: undefined }, record, modules)
      return outcome === 'done' || outcome === 'already' ? [] : [instrument]
    }
    const failed: string[] = []
    for (let start = 0; start < ids.length; start += IN_FLIGHT_MAX) {
      const records = await modules.registry.records(ids.slice(start, start + IN_FLIGHT_MAX))
      failed.push(...(await Promise.all(records.filter((it) => it !== null).map(remove))).flat())
    }
    return failed
  }
}
