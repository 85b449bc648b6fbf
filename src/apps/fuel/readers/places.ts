import { badTable, quoted } from '../../tables/index.ts'
import { plainText } from './columns.ts'
import { numbersOf } from './values.ts'

/** A fuel station as it is described in a statement. */
export interface Place {
  /** The card issuer's id for the station, or an empty string. */
  readonly id: string
  readonly name: string
  readonly address: string
  readonly city: string
  readonly taxId: string
}

export interface Position {
  readonly latitude: number
  readonly longitude: number
}

/** Parses latitude and longitude columns in degrees. Apps write 0 in both if they have no position. */
export function positionsOf(latitudes: readonly string[], longitudes: readonly string[]): (Position | undefined)[] {
  const east = numbersOf(longitudes, 'decimal')
  return Array.from(numbersOf(latitudes, 'decimal'), (latitude, i) => {
    const longitude = east[i] ?? Number.NaN
    const isValid = Math.abs(latitude) <= 90 && Math.abs(longitude) <= 180 && (latitude !== 0 || longitude !== 0)
    return isValid ? { latitude, longitude } : undefined
  })
}

/** Titles of the columns that describe a station, in statements and in registers. */
export const PLACE_TITLES = {
  name: 'merchant name, nome estabelecimento, estabelecimento, nome impianto, razao social, station name, station, posto, tankstelle, name',
  address: 'merchant street address, endereco, indirizzo, street address, address, street, adresse, strasse',
  city: 'merchant city, cidade, municipio, comune, city, ort, stadt',
  'tax-id': 'cnpj estabelecimento, cnpj posto, cnpj fornecedor, cnpj, tax id',
} as const

export const PLACE_FORMS = {
  name: '(?:site|merchant|supplier|vendor|location)(?:name)?|(?:fuel|gas|petrol|service)station(?:name)?|stationservice|estacion(?:deservicio)?|stazione|rotulo|enseigne|tankstation',
  address: '(?:station|site|merchant)(?:street)?address|direccion|anschrift|adres',
  city: '(?:station|site)city|town|ville|commune|localidad|citta|plaats',
  'tax-id': '(?:tax|vat)(?:no|number)|vatid|nif|cif|siret|partitaiva|ustidnr',
} as const

/**
 * Matches a long number that a spreadsheet has rounded: either to a form like 1,23457E+13, or by replacing its last
 * digits with zeros.
 */
const ROUNDED = /^(?:\d(?:[.,]\d+)?E\+\d\d|[1-9]\d{4,6}0{7,})$/i

/**
 * Rejects a station id or tax id that a spreadsheet has rounded, because it could merge distinct stations or attribute
 * a station to the wrong owner.
 * @throws EtalonError `cli/bad-table`
 */
export function refuseRounded(number: string, line: number): void {
  if (!ROUNDED.test(number)) return
  const remedy = 'Use the original file, or import that column into the spreadsheet as text.'
  throw badTable(`a spreadsheet has rounded the station number ${quoted(number)}`, remedy, line)
}

/**
 * Normalizes an id by removing punctuation and leading zeros, which spreadsheets drop. An all-zero id becomes empty.
 */
export const plainNumber = (text: string): string => plainText(text).replaceAll(' ', '').replace(/^0+/, '')

/** Returns a key that identifies a station. The id alone is not enough, because a whole chain may share one id. */
export function placeKey({ id, name, address, city, taxId }: Place): string {
  const number = plainNumber(id) || plainNumber(taxId)
  // A station's name changes with its owner, so the name is used only if the station has no address, or has neither an
  // id nor a tax id.
  const isNameNeeded = number === '' || address === ''
  return [number, isNameNeeded ? plainText(name) : '', plainText(address), plainText(city)].join('|')
}

/**
 * Returns a station's id in its statement, or else its name, or else its tax id. It is empty if the statement has none
 * of them.
 */
export const placeLabel = ({ id, name, taxId }: Place): string => (plainNumber(id) === '' ? name || taxId : id)
