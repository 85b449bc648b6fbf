import type { CoreClient } from '../../client/index.ts'
import type { Json, StateView } from '../../contracts/engine/contract.ts'
import type { DeviceValues } from '../../contracts/measuring/model.ts'
import {
  ignoredValuesAt,
  lastCounters,
  makers,
  type Revision,
  type SoftwareRecord,
  type SystemRecord,
  timelinesOf,
  valuesAt,
} from '../../contracts/measuring/model.ts'
import type { Height } from '../../protocol/types/index.ts'

/** Reads device parameters and their values from the ledger, to find those that do not apply as a user might expect. */

/**
 * Maximum number of versions of one software that are searched for dropped device parameters, and of software names
 * that are searched for an instrument's calibrations.
 * @limit entries. Beyond the limit: The command warns that it searched only the first ones.
 */
export const SEARCHED_MAX = 1_000
/** The number of entries on a full page of `client.entries`. */
const PAGE_ENTRIES = 100
const READS_AT_ONCE = 16

interface Searched<T> {
  readonly found: readonly T[]
  /** False if the search stopped at `SEARCHED_MAX`. */
  readonly isComplete: boolean
}

export async function entriesUnder(client: CoreClient, prefix: string, minHeight: Height) {
  const found: { readonly key: string; readonly value: unknown }[] = []
  while (found.length < SEARCHED_MAX) {
    const page = await client.entries(`measuring/${prefix}`, found.at(-1)?.key, { minHeight })
    found.push(...page)
    if (page.length < PAGE_ENTRIES) return { found, isComplete: true }
  }
  return { found, isComplete: false }
}

/** Evaluates one of the contract's rules on proven state, fetching each key that the rule turns out to read. */
async function onProvenState<T>(client: CoreClient, minHeight: Height, rule: (state: StateView) => T): Promise<T> {
  const known = new Map<string, unknown>()
  for (;;) {
    const missing = new Set<string>()
    const result = rule({
      get<V extends Json>(key: string): V | undefined {
        if (!known.has(key)) missing.add(key)
        return known.get(key) as V | undefined
      },
    })
    if (missing.size === 0) return result
    for (const key of missing) known.set(key, (await client.state(`measuring/${key}`, { minHeight })).value)
  }
}

/** Returns the stored values that a version would ignore in the next block, although it does not retire them. */
export const ignoredValues = (client: CoreClient, system: SystemRecord, used: SoftwareRecord, height: Height) =>
  onProvenState(client, height, (state) => ignoredValuesAt(state, system, used, height + 1))

/** A device value with the calibration that set it. */
export type CalibratedValue = Revision & { readonly name: string; readonly value: number }

/** Returns the values that now apply to a result's counter, if they differ from those that it was computed with. */
export async function correctedValues(
  client: CoreClient,
  system: SystemRecord,
  used: SoftwareRecord,
  result: { readonly counter: number; readonly values: DeviceValues },
  minHeight: Height,
): Promise<readonly CalibratedValue[]> {
  const current = await onProvenState(client, minHeight, (state) => valuesAt(state, system, used, result.counter))
  return current.flatMap(([name, dated]) =>
    dated === undefined || dated.value === result.values[name] ? [] : [{ name, ...dated }],
  )
}

/** Returns the highest counter of an instrument's results, or `undefined` if it has none. */
export const highestCounter = (client: CoreClient, instrument: string, minHeight: Height) =>
  onProvenState(client, minHeight, (state) => lastCounters.get(state, instrument))

/**
 * Returns the values that apply to some of an instrument's counters, for every software. Each value is proven, but the
 * list of software names is not.
 */
export async function calibrationsOf(
  client: CoreClient,
  instrument: string,
  minHeight: Height,
): Promise<Searched<CalibratedValue & { readonly software: string }>> {
  const { found: entries, isComplete } = await entriesUnder(client, makers.prefix, minHeight)
  const names = entries.map(({ key }) => key.slice(`measuring/${makers.prefix}`.length))
  const valuesOf = async (software: string) => {
    // The values belong to the instrument, so the system's name does not matter.
    const owner = { software, instrument, system: '' } as SystemRecord
    const timelines = await onProvenState(client, minHeight, (state) => timelinesOf(state, owner))
    return timelines.flatMap(([name, timeline]) => timeline.map((dated) => ({ software, name, ...dated })))
  }
  const found = []
  while (names.length > 0) found.push(...(await Promise.all(names.splice(0, READS_AT_ONCE).map(valuesOf))).flat())
  return { found, isComplete }
}
