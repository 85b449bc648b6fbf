import { badTable, plainTitle, possibleNumbers, quoted } from '../../../tables/index.ts'
import { offsetIn, type Zone, zoneNamed } from '../zones.ts'
import { type Annotation, cited } from './annotations.ts'
import { DIRECTION_NAMES } from './channel.ts'
import type { ParsedOptions } from './options.ts'
import type { Edge } from './timeline.ts'
import { isPower, UNITS, type Unit, unitIn, unitNamed } from './units.ts'
import { type Direction, directionsIn, END, ENERGY, isNotActive, isPowerText, LABELS, START, says } from './words.ts'

/** Determines the unit, direction and time conventions of the values. Contradictions in the file cause an error. */

/** All of a file's metadata about its values. */
export interface ValueDescription {
  /** The titles of the value columns. */
  readonly titles: readonly Annotation[]
  readonly rows: readonly Annotation[]
  readonly remarks: readonly Annotation[]
}

const labelled = (all: readonly Annotation[], ...roles: readonly RegExp[]): Annotation[] =>
  all.filter(({ label }) => roles.some((role) => says(role, label)))

/**
 * Returns the unit that an annotation states for the values. A unit that belongs to a number in the annotation itself,
 * as in `Limit: 30 kW`, is ignored.
 */
function unitStated({ label, text }: Annotation): string | undefined {
  if (says(LABELS.unit, label)) return unitIn(text) ?? (/\d/.test(text) ? undefined : text)
  if (
    says(LABELS.status, label) ||
    /(?<![\w.,])(?!(?:\d+\.)*20\d\d )\d[\d.,]* ?[km]?[wv]|[km]?wh?[\])]? -?[\d.,]+$|\bKW ?\d/i.test(
      text.replace(/\d\.\d+\.\d\b/, ''),
    )
  )
    return undefined
  const unit = unitIn(text)
  // A single W may also be a status or a part of an address, so it counts only where it clearly is a unit.
  return unit === undefined || /^(?:[km]w|wh|[km]var|m[3³])/i.test(unit) || /[[(]W[\])]|\bin W\b|watt/i.test(text)
    ? unit
    : undefined
}

/** @throws EtalonError `cli/bad-table` */
export function unitOf({ titles, rows, remarks }: ValueDescription, given: Unit | undefined): Unit {
  const found = (all: readonly Annotation[], read = unitStated): Annotation[] =>
    all.flatMap((it) => ({ ...it, text: read(it) ?? '' })).filter(({ text }) => text !== '')
  const explicit = [
    ...found(titles, ({ text }) => unitIn(text)),
    ...found([...rows, ...labelled(remarks, LABELS.unit)]),
  ]
  const stated = explicit.length > 0 ? explicit : found(remarks)
  const [first] = stated
  const unit = first === undefined ? given : unitNamed(first.text)
  for (const { line, text } of stated) {
    const own = unitNamed(text)
    if (own === undefined)
      throw badTable(
        `unknown unit ${quoted(text)}`,
        `Export the values in one of ${UNITS.join(', ')}, or check --column.`,
        line,
      )
    if (own !== unit)
      throw badTable(
        `the unit is ${own}, not ${unit} as in line ${first?.line}`,
        'Find out which unit is right, and correct the file.',
        line,
      )
    if (own !== (given ?? own)) throw badTable(`the unit is ${own}, not ${given}`, 'Leave out --unit.', line)
  }
  // Look for a mention of power only in single words and labelled values. Within a phrase, "power" may be part of a
  // company name or refer to the contracted power.
  const words = [...rows, ...remarks].filter(({ label, text }) => says(LABELS.kind, label) || !text.includes(' '))
  const power = [...titles, ...words].find(({ text }) => isPowerText(text))
  if (unit !== undefined && (first !== undefined || power === undefined || isPower(unit))) return unit
  if (unit !== undefined && power !== undefined)
    throw badTable(`${cited(power)}, which is a power and cannot be in ${unit}`, 'Check --unit.')
  throw badTable(
    `the column ${quoted(titles[0]?.text ?? '')} names no unit`,
    `Ask the issuer of the file for the unit, and state it with --unit: ${power === undefined ? 'Wh, kWh or MWh for energy, and ' : ''}W, kW or MW for mean power.`,
    titles[0]?.line || undefined,
  )
}

/**
 * Rejects values that are not active energy, or that may still need to be multiplied by a factor.
 * @throws EtalonError `cli/bad-table`
 */
export function refuseOtherQuantity({ titles, rows, remarks }: ValueDescription, { factor }: ParsedOptions): void {
  const isActiveToo = (text: string): boolean => /\bac?tiv|wirk/i.test(text)
  const above = titles.some(({ text }) => unitIn(text) !== undefined) ? labelled(remarks, LABELS.kind) : remarks
  const other = [...titles, ...rows, ...above].find(
    ({ text }) => isNotActive(text) && !isActiveToo(text) && !/\d ?kva/i.test(text),
  )
  if (other !== undefined) throw badTable(`${cited(other)}, which is not active energy`, 'Export the active energy.')
  const stated = labelled([...rows, ...remarks], LABELS.factor).find(
    ({ text }) => /\d/.test(text) && !possibleNumbers(text).includes(1),
  )
  if (stated === undefined || factor !== undefined) return
  const remedy =
    'Ask the issuer of the file. Pass the multiplier that still has to be applied as --factor, or 1 if there is none.'
  throw badTable(`the values may or may not include the factor ${quoted(stated.text)}`, remedy, stated.line)
}

/**
 * Direction words that are ignored in unlabelled text, where they usually describe the file and not the energy, as in
 * "Exported on".
 */
const WORDS_ABOUT_FILE = /\w{0,30}(?:[eë]xport|import|generated|generad|gerad|erzeugt|produced|received)\w*/gi

/** Direction words that are ignored in a phrase that may be a name, such as "Solar Plus" or "CSV export". */
const WORDS_IN_NAMES = /\b(?:solar|pv|lieferung|out|output|sent|(?<=(?:usage|consumption|data|csv) )export)\b/gi

/**
 * Returns the direction, or `null` if neither the file nor an option states it.
 * @throws EtalonError `cli/bad-table`
 */
export function directionOf(
  { titles, rows, remarks }: ValueDescription,
  { direction: given, column }: ParsedOptions,
): Direction | null {
  const explicit = new Set([...titles, ...labelled([...rows, ...remarks], LABELS.direction, LABELS.kind)])
  const isTitled = titles.some(({ text }) => directionsIn(text).length > 0)
  const isOfEnergy = (text: string): boolean =>
    (says(ENERGY, text) || /active|grid|wh\b/i.test(text)) && !/dat[ae]|report|csv|\d{4}/i.test(text)
  const stated = [...titles, ...rows.filter(({ label }) => !says(LABELS.status, label)), ...remarks].flatMap((it) => {
    const isLoose = it.label === '' && !explicit.has(it) && !isOfEnergy(it.text)
    // A figure such as "Annual consumption: 3500 kWh" may also appear above a feed-in table, so it does not prove that
    // the values are consumption.
    const isFigure =
      it.label === '' &&
      !explicit.has(it) &&
      /\d ?[km]?wh?\b|\b(?:jahres|annual)/i.test(it.text) &&
      !/1\.\d+\.\d\b/.test(it.text)
    const mayBeName =
      !explicit.has(it) &&
      it.text.includes(' ') &&
      (isTitled || /^(?:name|tarif|rate|source)/i.test(it.label || it.text))
    const text = mayBeName ? it.text.replace(WORDS_IN_NAMES, '') : it.text
    return directionsIn(isLoose ? text.replace(WORDS_ABOUT_FILE, '') : text)
      .filter((direction) => !isFigure || direction === 'export')
      .map((direction) => ({ it, direction }))
  })
  const [imported, exported] = (['import', 'export'] as const).map(
    (own) => stated.find(({ direction }) => direction === own)?.it,
  )
  if (given !== undefined) {
    const against = stated.find(({ it, direction }) => direction !== given && explicit.has(it))
    const isMixed = new Set(titles.map(({ text }) => directionsIn(text).join())).size > 1
    if (against === undefined || (imported !== undefined && exported !== undefined && !isMixed)) return given
    throw badTable(
      `${cited(against.it)}, which is not ${DIRECTION_NAMES[given]}`,
      'Check the file, --column and --direction.',
    )
  }
  if (column !== undefined && titles.every(({ text }) => directionsIn(text).join() === 'export')) return 'export'
  if (exported !== undefined && explicit.has(exported) && imported === undefined) {
    throw badTable(
      `the values are feed-in, not consumption: ${cited(exported)}`,
      'Use --direction export to read the feed-in.',
    )
  }
  const unknown = labelled([...rows, ...remarks], LABELS.direction).find(({ text }) => directionsIn(text).length === 0)
  if (exported === undefined && (unknown === undefined || imported !== undefined))
    return imported === undefined ? null : 'import'
  const sides = [...new Set([imported, exported ?? unknown])].flatMap((it) => (it === undefined ? [] : cited(it)))
  throw badTable(`the values may be consumption or feed-in: ${sides.join(', and ')}`, ASK_DIRECTION)
}

export const ASK_DIRECTION =
  'Find out which they are, and state it with --direction: import for consumption, export for feed-in.'

const ZONE = /\b(?:(?:UTC|GMT)(?: ?[+-][\d:]+)?(?=[.)\]]*$)|[A-Z][a-z]+\/[A-Z][\w/-]+)/
const WORDS_ABOUT_TIMES = /\btimes\b|time ?stamp|zeiten|zeitstempel|zeitangabe|horodat|tijden/

/**
 * Returns the time zone and interval edge that the file states, as in `All times in UTC` or `Timestamp: end of
 * interval`.
 */
export function statedClock(
  all: readonly Annotation[],
  notes: string[],
): { readonly zone: Zone | undefined; readonly edge: Edge | undefined } {
  const about = all.filter(
    ({ label, text }) => says(LABELS.zone, label) || (says(WORDS_ABOUT_TIMES, text) && !/\d{4}/.test(text)),
  )
  const zones = about.flatMap((it) => {
    const name = ZONE.exec(it.text)?.[0] ?? ''
    const zone = zoneNamed(name)
    return zone === undefined ? [] : [{ it, zone, identity: offsetIn(name) ?? name }]
  })
  // Use a zone only if every mention names the same one. Several offsets, such as summer and winter time, do not
  // identify a zone.
  const [only] = new Set(zones.map(({ identity }) => identity)).size === 1 ? zones : []
  if (only !== undefined) notes.push(`the time zone is taken from the file: ${cited(only.it)}`)
  const words = plainTitle(about.map(({ text }) => text).join(' ')).replace(/\b(?:to|from|von|bis|ab)\b/g, '')
  return {
    zone: only?.zone,
    edge: START.test(words) === END.test(words) ? undefined : END.test(words) ? 'end' : 'start',
  }
}
