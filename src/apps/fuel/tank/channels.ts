import { usage } from '../../../base/errors.ts'
import {
  badTable,
  columnNamed,
  isBlank,
  plainTitle,
  quoted,
  type Row,
  readClock,
  readDateInAnyOrder,
  type Table,
  titleList,
} from '../../tables/index.ts'

/**
 * Finds the quantities (channels) in a log. In the wide layout, each has its own column. In the long layout, each row
 * names its quantity.
 */

export interface Channel {
  readonly name: string
  /** Unit in lower case, or empty. */
  readonly unit: string
  readonly rows: readonly Row[]
  /** Index of the cell with the value. */
  readonly index: number
}

const NAME = /^(?:pid|parameter|parametro|sensor|signal|name|nome|diagnostic|messgro(?:ss|ß)e)(?: name)?$/
const VALUE = /^(?:value|wert|messwert|valor)$/
const UNIT = /^(?:units?|einheit(?:en)?|unidades?)$/
const LEVEL =
  /\b(?:fuel ?(?:tank ?)?level|tank ?level|(?:tank|kraftstoff)? ?fue?llstand|(?:tank|kraftstoff)(?:stand|inhalt|niveau|pegel)|nivel (?:d[eo] )?(?:combustivel|tanque)|(?:pid ?|0x|01 ?|k)2f)\b/
/** Vague titles, which are taken as the level only if no title matches `LEVEL`. */
const VAGUE_LEVEL = /^(?:fuel|fuel tank|tank|level|nivel|combustivel|tanque|kraftstoff)(?: ?[([%]|$)|^fuel remaining/
const OTHER_QUANTITY =
  /temp|speed|rpm|load|throttle|pedal|volt|press|trim|oil|\bol\b|oleo|adblue|coolant|batter|warning|status|odomet|distan|time|zeit|drehzahl|geschwind|veloc|consum|verbrauch/

const isLevel = (name: string, form: RegExp): boolean =>
  form.test(plainTitle(name)) && !OTHER_QUANTITY.test(plainTitle(name))

export const isLevelTitle = (title: string): boolean => isLevel(title, LEVEL) || isLevel(title, VAGUE_LEVEL)

/** Returns whether a column title suggests that its row is the header of a fuel level log. */
export const isLogTitle = (title: string): boolean => isLevelTitle(title) || VALUE.test(plainTitle(title))

const UNITS = {
  '%': /^(?:%|percent(?:age)?|per cent|pct|prozent|por ?cento|percentual)$/,
  ppm: /^ppm$/,
  L: /^(?:l|lt|ltr|lit(?:er|re|ro)s?)$/,
} as const

/** Unit of the levels in a log. Percent and ppm are relative to the tank's capacity. */
export type LevelUnit = '%' | 'ppm' | 'L' | 'US gal' | 'imp gal'

/** Returns whether levels are volumes instead of fractions of the tank's capacity. */
export const isVolume = (unit: LevelUnit): boolean => unit !== '%' && unit !== 'ppm'

const GALLON = /\b(us|uk|imp)?gal(?:s|lons?|lonen?|ao|oes)?(us|uk|imp)?\b/
const GALLONS = { us: 'US gal', imperial: 'imp gal' } as const

/**
 * Returns which gallon a channel uses, or `undefined` if it is not in gallons. The US and imperial gallons differ by a
 * fifth, so neither is assumed.
 * @param option `us` or `imperial`
 * @throws EtalonError `cli/bad-table`, `cli/usage`
 */
export function gallonOf({ name, unit }: Channel, option: string | undefined): LevelUnit | undefined {
  if (option !== undefined && option !== 'us' && option !== 'imperial') {
    throw usage(`invalid --gallon "${option}"`, 'Use us or imperial.')
  }
  const given = option && GALLONS[option]
  const words = plainTitle(`${name} ${unit}`)
  const [match, prefix = '', suffix = ''] = (levelUnitOf(unit) === undefined && GALLON.exec(words)) || []
  if (match === undefined) {
    if (given === undefined || unit === '') return given
    throw badTable(`the column ${quoted(name)} is not in gallons, but --gallon is given`, 'Leave out --gallon.')
  }
  const all = `${words} ${prefix} ${suffix}`
  const stated = [
    ...(/\b(?:u ?s(?: ?a)?|eua|american\w*)\b/.test(all) ? [GALLONS.us] : []),
    ...(/\b(?:u ?k|imp|imperia\w+|british)\b/.test(all) ? [GALLONS.imperial] : []),
  ]
  const [only, other] = new Set([...stated, ...(given === undefined ? [] : [given])])
  if (only !== undefined && other === undefined) return only
  if (only !== undefined)
    throw badTable(`the levels cannot be in both ${only} and ${other}`, 'Check the title and --gallon.')
  throw badTable(
    `the column ${quoted(name)} does not say which gallon it means`,
    'Use --gallon us or --gallon imperial.',
  )
}

export const levelUnitOf = (unit: string): LevelUnit | undefined =>
  (['%', 'ppm', 'L'] as const).find((it) => UNITS[it].test(unit.toLowerCase()))

/** Returns the unit at the end of a title: `level (%)`, `level [L]`, `level in %` or `level_pct`. */
export function unitIn(title: string): string {
  const plain = plainTitle(title)
  const words = plain.split(/[^a-z%]+|(?=%)/).filter((it) => it !== '')
  const bracket = /[([]([^()[\]]{0,12})[)\]]$/.exec(plain)?.[1]?.replace(/^ ?(?:in|em) /, '')
  return bracket?.trim() ?? words.findLast((it) => levelUnitOf(it) ?? /^(?:gal\w*|ml|km|mi|miles)$/.test(it)) ?? ''
}

export function channelsOf({ header, rows }: Table): Channel[] {
  const [name = -1, index = -1, unit = -1] = [NAME, VALUE, UNIT].map((form) =>
    header.findIndex((title) => form.test(plainTitle(title))),
  )
  if (name >= 0 && index >= 0) {
    const channels = new Map<string, Channel & { readonly rows: Row[] }>()
    for (const row of rows) {
      const title = row.cells[name] ?? ''
      const stated = row.cells[unit] ?? ''
      const key = `${title}\n${stated}`
      const channel = channels.get(key) ?? { name: title, unit: stated.toLowerCase() || unitIn(title), rows: [], index }
      channels.set(key, channel)
      channel.rows.push(row)
    }
    return [...channels.values()]
  }
  const second = rows[0]?.cells ?? []
  const hasUnits = !second.some((it) => /\d/.test(it)) && second.some((it) => levelUnitOf(unitIn(it)) !== undefined)
  const data = hasUnits ? rows.slice(1) : rows
  return header.map((title, i) => ({
    name: title,
    unit: (hasUnits && unitIn(`(${second[i]?.replace(/[()[\]]/g, '') ?? ''})`)) || unitIn(title),
    rows: data,
    index: i,
  }))
}

export type Quantity = Pick<Channel, 'name' | 'unit'>

const listOf = (channels: readonly Quantity[]): string => titleList(channels.map(({ name }) => name))

/**
 * Returns the channel that `name` identifies, by name or by 1-based number.
 * @throws EtalonError `cli/usage`
 */
export function namedChannel(channels: readonly Channel[], name: string): Channel {
  const names = channels.map((it) => it.name)
  return channels[columnNamed(names, name)] as Channel
}

/**
 * Returns the channel whose title identifies it as the fuel level.
 * @throws EtalonError `cli/bad-table` if several channels match
 */
export function levelChannel<T extends Quantity>(channels: readonly T[], option = '--column'): T | undefined {
  const clear = channels.filter(({ name }) => isLevel(name, LEVEL))
  const named = clear.length > 0 ? clear : channels.filter(({ name }) => isLevel(name, VAGUE_LEVEL))
  // Prefer a percentage, because apps derive litres from it using a tank size that the driver typed in.
  const inPercent = named.filter(({ unit }) => levelUnitOf(unit) === '%')
  const best = inPercent.length > 0 ? inPercent : named
  if (best.length > 1) throw badTable(`several columns may be the level: ${listOf(best)}`, `Choose one with ${option}.`)
  return best[0]
}

/**
 * Returns the last column, or `undefined` if its title names a quantity other than the level or the log has the long
 * layout.
 */
export function lastChannel(channels: readonly Channel[]): Channel | undefined {
  const last = channels.at(-1)
  const isWide = last?.index === channels.length - 1 && last.rows === channels[0]?.rows
  return isWide && !OTHER_QUANTITY.test(plainTitle(last.name)) ? last : undefined
}

export const noLevelChannel = (channels: readonly Channel[]): Error =>
  badTable(`no column title indicates the fuel level; the table has ${listOf(channels)}`, 'Choose one with --column.')

/** Titles that name a vehicle, or the tracker in it. */
const VEHICLE =
  /^(?:(?:vehicle|veh|car|truck|bus|asset|object|device|tracker|logger|terminal|fahrzeug|kfz|gera?e?te?|veiculo|dispositivo|rastreador) ?(?:id|name|number|no|nr|nummer|serial|#)?|(?:unit|fleet) ?(?:id|number|no|#)|id (?:d[eo] )?(?:veiculo|dispositivo)|(?:\w+ )?(?:vin|imei|plate|kennzeichen|placa|registration|reg)(?: id| name| number| no)?)$/

/** Rejects a log that covers several vehicles, because a change of vehicle can look like a refuel. */
export function refuseSeveralVehicles({ header }: Table, rows: readonly Row[]): void {
  for (const [index, title] of header.entries()) {
    if (!VEHICLE.test(plainTitle(title))) continue
    const named = rows
      .map(({ line, cells }) => ({ line, name: cells[index] ?? '' }))
      .filter(({ name }) => !isBlank(name))
    const first = named[0]?.name ?? ''
    const other = named.find(({ name }) => name !== first && plainTitle(name) !== plainTitle(first))
    if (other === undefined) continue
    const why = `the log has several vehicles: ${quoted(first)} and ${quoted(other.name)} in the column ${quoted(title)}`
    throw badTable(why, 'Export one vehicle at a time.', other.line)
  }
}

/** Titles of columns that can change during a stop although the vehicle stays the same. */
const OF_A_STOP =
  /fuel|level|tank|trip|journey|session|segment|fahrt|viagem|ignition|engine|motor|state|event|mode|gear|phase|mov|lat|lon|alt|gps|location|address|\bkm\b|mile|date|day|note|comment/

/**
 * Returns the text that fills more than two thirds of a column's non-blank cells. Returns `undefined` if there is none,
 * or if it is a decimal number or a time.
 */
function usualName(rows: readonly Row[], index: number): string | undefined {
  const texts = rows.map(({ cells }) => cells[index] ?? '').filter((it) => !isBlank(it))
  const usual = texts.toSorted()[texts.length >> 1] ?? ''
  const isUsual = 3 * texts.filter((it) => it === usual).length > 2 * texts.length
  const isName = !/^-?\d*[.,]\d+$/.test(usual) && (readDateInAnyOrder(usual) ?? readClock(usual)) === undefined
  return isUsual && isName ? usual : undefined
}

/**
 * Returns a warning if a column's usual value differs before and after a rise in the fuel level, which suggests a
 * change of vehicle.
 */
export function otherVehicleIn(
  { header }: Table,
  level: string,
  sides: readonly (readonly Row[])[],
): string | undefined {
  for (const [index, title] of header.entries()) {
    const plain = plainTitle(title)
    if (title === level || [OF_A_STOP, OTHER_QUANTITY, LEVEL, VALUE].some((form) => form.test(plain))) continue
    const [from, to] = sides.map((rows) => usualName(rows, index))
    if (from === undefined || to === undefined || plainTitle(from) === plainTitle(to)) continue
    return `the column ${quoted(title)} changes from ${quoted(from)} to ${quoted(to)}, which may be another vehicle`
  }
  return undefined
}
