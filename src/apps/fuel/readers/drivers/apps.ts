import type { Titles } from '../columns.ts'
import type { Product } from '../products.ts'

/** The CSV exports of fuel-log apps: their columns, flags and product codes. */

export type Role =
  | 'car'
  | 'date'
  | 'odometer'
  | 'trip'
  | 'volume'
  | 'second-fuel'
  | 'price'
  | 'product'
  | 'tank'
  | 'fill'
  | 'missed'
  | 'excluded'
  | 'station'
  | 'city'
  | 'latitude'
  | 'longitude'
  | 'note'

export interface AppRow {
  text(role: Role): string
  number(role: Role): number
  flag(role: Role): boolean
  /** Returns one of the vehicle's settings, from the section above the log. */
  setting(title: string): string
}

export interface App {
  readonly name: string
  readonly titles: Titles<Role>
  /**
   * A column that the table must have besides `REQUIRED_ROLES`. It distinguishes this app's export from a home-made
   * table.
   */
  readonly mark: Role
  /** Returns the product, or a product name to look up. The name is empty if the row does not specify one. */
  product(row: AppRow): { readonly kind: Product } | { readonly name: string }
  isFull(row: AppRow): boolean
  /** Whether the driver marked the distance since the previous refuel as unusable. */
  followsGap(row: AppRow): boolean
}

/** A table counts as an app's export if it has that app's columns for these roles and for its `mark`. */
export const REQUIRED_ROLES = ['date', 'odometer', 'volume', 'fill'] as const

const SHARED_TITLES = {
  latitude: 'latitude, breitengrad',
  longitude: 'longitude, langengrad',
  note: 'notes, note, bemerkung, observacao, observacoes, notas, nota, observacion, observaciones',
} as const

/** Matches normalized titles of app columns that are irrelevant to a refuel's fuel, volume, distance and station. */
export const UNNEEDED_TITLE =
  /price|cost|currency|payment|discount|consumption|\bmpg|100 ?km|km l\b|notes?\b|tags|tank calc|weather|added|model|percentage|tires|roads|driv|reason|country|area|^(?:km|miles|distance|third fuel)$|(?:\b|station|unique|gu)id\b|^bc |kosten|wahrung|verbrauch|bemerkung|reifen|strecken|fahrweise|land$|raum$/

type Codes = readonly (readonly [Product, readonly number[]])[]

/** Returns whether a product code means that the driver chose no product. Apps write 0, -1 or nothing in that case. */
const isUnset = (code: string): boolean => /^(?:|0|-1)(?:[.,]0+)?$/.test(code)

function coded(app: string, text: string, codes: Codes): ReturnType<App['product']> {
  const kind = codes.find(([, some]) => some.includes(Number(text.replace(',', '.'))))?.[0]
  if (kind !== undefined) return { kind }
  return { name: isUnset(text) ? '' : `${app} ${text}` }
}

const range = (first: number, last: number): number[] => Array.from({ length: last - first + 1 }, (_, i) => first + i)

/**
 * Fuelio's codes are grouped in hundreds by menu, which does not always match the product: AdBlue is listed under
 * diesel, and the blends E5 to E27 under ethanol. Electricity counts as `gas`, because it powers the car and is not
 * sold by the litre.
 */
const FUELIO_PRODUCTS: Codes = [
  ['gasoline', [...range(100, 119), 301, 302, 303, 309, 310]],
  ['diesel', [...range(200, 215), 218, 219]],
  ['ethanol', [300, ...range(305, 308)]],
  ['gas', [400, 401, ...range(500, 503), ...range(600, 602)]],
  ['other', [216, 217]],
]
/** The value in Fuelio's `Full` column for a partial fill whose level the driver estimated. */
const FUELIO_ESTIMATED = 2

const FUELIO: App = {
  name: 'Fuelio',
  mark: 'missed',
  titles: {
    date: 'data, date',
    odometer: 'odo',
    volume: 'fuel, kg, kwh, m3, gge',
    product: 'fuel type',
    tank: 'tank number',
    fill: 'full',
    missed: 'missed',
    excluded: 'exclude distance',
    station: 'city',
    ...SHARED_TITLES,
  },
  product(row) {
    const isOfTank = row.text('product') === '' || row.number('product') === 0
    const code = isOfTank ? row.setting(`Tank${row.number('tank') || 1}Type`) : row.text('product')
    return coded('Fuelio', code, FUELIO_PRODUCTS)
  },
  isFull: (row) => row.number('fill') !== FUELIO_ESTIMATED && row.flag('fill'),
  followsGap: (row) => row.flag('missed') || row.number('excluded') > 0,
}

const DRIVVO: App = {
  name: 'Drivvo',
  mark: 'product',
  titles: {
    car: 'vehicle, vehicle name, veiculo, nome do veiculo, vehiculo',
    date: 'date, data, fecha',
    odometer: 'odometer, odometro',
    volume: 'volume, volumen',
    'second-fuel': 'second fuel, segundo combustivel, segundo combustible',
    price: 'price l, price gal, price gallon, preco l, precio l, precio gal',
    product: 'fuel, combustivel, combustible',
    fill: 'filled tank completely, full tank, completou o tanque, tanque cheio, tanque lleno',
    station: 'gas station, petrol station, posto de combustivel, gasolinera',
    ...SHARED_TITLES,
  },
  // The app abbreviates gasoline, as in "Gas Premium".
  product: (row) => ({
    name: row.text('product').replace(/^gas\.? (?=regular|mid|premium|comum|aditiv)/i, 'Gasoline '),
  }),
  isFull: (row) => row.flag('fill'),
  followsGap: () => false,
}

const FUELLY: App = {
  name: 'Fuelly',
  mark: 'missed',
  titles: {
    car: 'car name',
    date: 'fuelup date',
    odometer: 'odometer',
    volume: 'gallons, litres, liters',
    fill: 'partial fuelup',
    missed: 'missed fuelup',
    station: 'brand',
    ...SHARED_TITLES,
  },
  product: () => ({ name: '' }),
  isFull: (row) => !row.flag('fill'),
  followsGap: (row) => row.flag('missed'),
}

/** Biodiesel (2), vegetable oil (3) and HVO100 (26) are sold by the litre for diesel engines. */
const SPRITMONITOR_PRODUCTS: Codes = [
  ['diesel', [1, 2, 3, 4, 25, 26]],
  ['gasoline', [6, 7, 8, 9, 16, 18, 20, 22]],
  ['ethanol', [15]],
  ['gas', [12, 13, 14, 19, 23, 24]],
  ['other', [21]],
]
/**
 * Spritmonitor's type codes for a full tank and a first fill. The other codes are 0 (invalid entry) and 2 (partial
 * fill).
 */
const [SPRITMONITOR_FULL, SPRITMONITOR_FIRST] = [1, 3]

const SPRITMONITOR: App = {
  name: 'Spritmonitor',
  mark: 'trip',
  titles: {
    date: 'datum, date',
    odometer: 'km stand, odometer',
    trip: 'teil km, trip',
    volume: 'spritmenge, quantity',
    product: 'kraftstoff, fuel',
    fill: 'tankart, type',
    station: 'tankstelle, company',
    city: 'ort, location',
    ...SHARED_TITLES,
  },
  product: (row) => coded('Spritmonitor', row.text('product'), SPRITMONITOR_PRODUCTS),
  isFull: (row) => [SPRITMONITOR_FULL, SPRITMONITOR_FIRST].includes(row.number('fill')),
  followsGap: (row) => row.number('fill') === SPRITMONITOR_FIRST,
}

export const APPS: readonly App[] = [FUELIO, DRIVVO, FUELLY, SPRITMONITOR]
