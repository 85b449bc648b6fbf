import type { Json } from '../../contracts/engine/contract.ts'
import { settingsFor as fuel } from '../../contracts/fuel/model.ts'
import { type Phrase, phrase } from './phrases.ts'

/**
 * The default settings of the built-in contract versions, oldest first. The ledger holds only settings that a vote has
 * set, a replica's word on the others would be unproven, and the contracts themselves are too large for a browser.
 */
const DEFAULTS: readonly (readonly [contract: string, versions: readonly string[], defaults: Json])[] = [
  ['fuel', ['1.0.0'], fuel({ takesSurveys: false, followsPortaria227: false }).defaults],
  ['fuel', ['1.1.0', '1.2.0', '1.3.0'], fuel({ takesSurveys: true, followsPortaria227: false }).defaults],
  ['fuel', ['1.4.0'], fuel({ takesSurveys: true, followsPortaria227: true }).defaults],
  ['governance', ['2.5.0'], { dailyBytesMax: 0 }],
  ['measuring', ['1.2.0'], { attestersMin: 1 }],
  ['measuring', ['1.3.0', '1.4.0', '1.5.0'], { attestersMin: 1, independentAttester: false }],
  ['pki', ['2.0.0', '2.1.0', '2.2.0', '2.3.0', '2.4.0', '2.5.0'], { approvalRequired: false }],
  ['privacy', ['1.0.0'], { cohortSizeMin: 5, checksPerBlockMax: 2 }],
]

/**
 * Returns the default settings of a built-in contract version, or `undefined` for any other.
 * @param version `undefined` if neither the genesis nor a vote names one, so that the first version runs
 */
export const defaultSettings = (contract: string, version: string | undefined): Json | undefined =>
  DEFAULTS.find(([name, versions]) => name === contract && (version === undefined || versions.includes(version)))?.[2]

type Leaf = readonly [path: string, json: string]

const isObject = (value: unknown): value is Readonly<Record<string, Json>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Flattens settings into paths such as `countries[0].overMpePpm`, each with its value as JSON. */
function leavesOf(value: Json | undefined, path = ''): readonly Leaf[] {
  if (value === undefined) return []
  if (typeof value !== 'object' || value === null) return [[path, JSON.stringify(value)]]
  const entries = Object.entries(value)
  if (entries.length === 0) return [[path, JSON.stringify(value)]]
  return entries.flatMap(([name, member]) => {
    if (Array.isArray(value)) return leavesOf(member, `${path}[${name}]`)
    // Quote unusual names, so that no two values have the same path.
    const step = /^\w+$/.test(name) ? name : JSON.stringify(name)
    return leavesOf(member, path === '' ? step : `${path}.${step}`)
  })
}

/** Fills in omitted settings, as the runtime does. */
function completed(voted: Json | undefined, defaults: Json | undefined): Json | undefined {
  if (!isObject(voted) || !isObject(defaults)) return voted ?? defaults
  const filled = Object.entries(defaults).map(([name, value]) => [name, completed(voted[name], value)])
  return { ...voted, ...Object.fromEntries(filled) }
}

/** Lists values whose predecessors are unknown. */
export const valuesSet = (values: Json): readonly Phrase[] =>
  leavesOf(values).map(([name, after]) => phrase('set', { name, after }))

/**
 * Lists the old and new values of only the settings that differ.
 * @param voted the settings in force, or `undefined` if no vote has set any
 */
export function valuesChanged(voted: Json | undefined, proposed: Json, defaults?: Json): readonly Phrase[] {
  const before = new Map(leavesOf(completed(voted, defaults)))
  const after = new Map(leavesOf(completed(proposed, defaults)))
  const missing = phrase(before.size === 0 ? 'byDefault' : 'absent')
  const changed = [...new Set([...before.keys(), ...after.keys()])]
    .filter((name) => before.get(name) !== after.get(name))
    .map((name) => phrase('changed', { name, before: before.get(name) ?? missing, after: after.get(name) ?? missing }))
  return changed.length === 0 ? [phrase('unchanged')] : changed
}
