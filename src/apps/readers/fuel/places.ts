import { plainText } from './columns.js'

/** A station as a statement names it. */
export interface Place {
  /** The card issuer's number, or empty. */
  readonly id: string
  readonly name: string
  readonly address: string
  readonly city: string
  readonly taxId: string
}

/** Titles of the columns that describe a station, in statements and in registers. */
export const PLACE_TITLES = {
  name: 'merchant name, nome estabelecimento, estabelecimento, nome impianto, razao social, station name, station, posto, tankstelle, name',
  address: 'merchant street address, endereco, indirizzo, street address, address, street, adresse, strasse',
  city: 'merchant city, cidade, municipio, comune, city, ort, stadt',
  'tax-id': 'cnpj estabelecimento, cnpj posto, cnpj fornecedor, cnpj, tax id',
} as const

/** Returns a number without punctuation and leading zeros, which spreadsheets remove. One of only zeros is empty. */
export const plainNumber = (text: string): string => plainText(text).replaceAll(' ', '').replace(/^0+/, '')

/** Returns what tells stations apart. An id alone does not, because an issuer may give one to a whole chain. */
export function placeKey({ id, name, address, city, taxId }: Place): string {
  const number = plainNumber(id) || plainNumber(taxId)
  // A name changes with the owner, so it is used only if the number or the address is missing.
  const isNameNeeded = number === '' || address === ''
  return [number, isNameNeeded ? plainText(name) : '', plainText(address), plainText(city)].join('|')
}

/** Returns the id of a station in its statement, or else its name. It is empty if the statement has neither. */
export const placeLabel = ({ id, name, taxId }: Place): string => (plainNumber(id) === '' ? name || taxId : id)
