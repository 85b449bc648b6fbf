import type { StationListing } from '../../../contracts/fuel/model.ts'
import { plainText } from '../readers/columns.ts'
import { type Place, plainNumber } from '../readers/places.ts'

/**
 * Matches the stations in a statement to those in an authority's list. It never guesses, because a wrong match would
 * accuse the wrong owner.
 */

const ABBREVIATIONS = new Map([
  ['avenida', 'av'],
  ['avenue', 'av'],
  ['ave', 'av'],
  ['rua', 'r'],
  ['rodovia', 'rod'],
  ['street', 'st'],
  ['road', 'rd'],
])

/** Stop words, which do not distinguish one station name from another. */
const COMMON_WORDS =
  /^(?:.{0,2}|auto|postos?|ltda|eireli|comercio|combustive(?:l|is)|derivados|petroleo|stazione|servi\w+|srl|station|tankstelle|gmbh|inc|llc|gas|fuel|oil|the|und|and|d[ao]s)$/

/** Minimum length of a tax number that is used for matching. Shorter ones may be placeholders. */
const TAX_ID_LENGTH_MIN = 8
/** Words shared by more than this many stations in a city are ignored when suggesting candidates. */
const WORD_STATIONS_MAX = 50
/** Maximum number of suggestions for an unmatched station. */
const CANDIDATES_MAX = 3

const wordsOf = (text: string): string[] =>
  plainText(text)
    .split(' ')
    .map((word) => ABBREVIATIONS.get(word) ?? word)

type Address = Pick<Place, 'address' | 'city'>

export const addressKey = ({ address, city }: Address): string => `${wordsOf(address).join(' ')}|${plainText(city)}`

const cityWords = ({ name, address, city }: Place | StationListing): string[] =>
  [...new Set(wordsOf(`${name} ${address}`))]
    .filter((word) => /\d/.test(word) || !COMMON_WORDS.test(word))
    .map((word) => `${word}|${plainText(city)}`)

/** Returns the id that a station has in its register. */
export const registerId = ({ station }: StationListing): string => station.slice(station.indexOf('/') + 1)

/** Returns whether both strings have distinctive words, but none in common. */
function shareNoWord(a: string, b: string): boolean {
  const [first = [], second = []] = [a, b].map((text) => wordsOf(text).filter((word) => !COMMON_WORDS.test(word)))
  return first.length > 0 && second.length > 0 && !first.some((word) => second.includes(word))
}

/**
 * Returns whether a station appears to have a new owner. It compares the tax numbers if both are known. Otherwise, a
 * completely different name or address counts as a change.
 */
export function hasNewOwner(before: StationListing, now: Pick<StationListing, 'name' | 'address' | 'taxId'>): boolean {
  const [old, current] = [before, now].map(({ taxId }) => plainNumber(taxId.replaceAll(/\D/g, '')))
  if (old !== '' && current !== '') return old !== current
  return shareNoWord(before.name, now.name) || shareNoWord(before.address, now.address)
}

/** Returns whether two addresses differ by more than their spelling, or than details that only one of them has. */
export function isElsewhere(a: Address, b: Address): boolean {
  const [first, second] = [a, b].map((it) => new Set(wordsOf(`${it.address} ${it.city}`.replace(/\d+/g, ' $& ')))) as [
    Set<string>,
    Set<string>,
  ]
  return !first.isSubsetOf(second) && !second.isSubsetOf(first)
}

export class Matcher {
  readonly #byTaxId: ReadonlyMap<string, readonly StationListing[]>
  readonly #byAddress: ReadonlyMap<string, readonly StationListing[]>
  readonly #byWord: ReadonlyMap<string, readonly { readonly listing: StationListing }[]>

  constructor(listings: readonly StationListing[]) {
    const open = listings.filter(({ closed }) => !closed)
    this.#byTaxId = Map.groupBy(open, ({ taxId }) => plainNumber(taxId))
    this.#byAddress = Map.groupBy(open, addressKey)
    const words = open.flatMap((listing) => cityWords(listing).map((word) => ({ word, listing })))
    this.#byWord = Map.groupBy(words, ({ word }) => word)
  }

  /**
   * Finds a station by its tax number or, failing that, by its address. The match must be unique.
   *
   * Names are not compared, because statements use trade names while registers use legal names. A matching id is not
   * enough either, because card issuers and registers number stations differently.
   */
  find(place: Place): StationListing | undefined {
    const taxId = plainNumber(place.taxId)
    const [taxed, twin] = (taxId.length >= TAX_ID_LENGTH_MIN ? this.#byTaxId.get(taxId) : undefined) ?? []
    if (taxed !== undefined && twin === undefined) return taxed
    const [listing, neighbour] = this.#byAddress.get(addressKey(place)) ?? []
    if (listing === undefined || neighbour !== undefined || place.address === '' || place.city === '') return undefined
    if (taxId !== '' && listing.taxId !== '' && taxId !== plainNumber(listing.taxId)) return undefined
    if (plainNumber(place.id) === plainNumber(registerId(listing))) return listing
    // Require a house number or kilometre mark. A highway can have many stations, and the list may not include them
    // all.
    return /\d/.test(place.address) && !/\bs ?n ?c?$/.test(plainText(place.address)) ? listing : undefined
  }

  /** Returns the stations of the same city that share most words with a place, for a person to choose from. */
  candidates(place: Place): StationListing[] {
    const hits = cityWords(place).flatMap((word) => {
      const sharing = this.#byWord.get(word) ?? []
      return sharing.length > WORD_STATIONS_MAX ? [] : sharing
    })
    const sorted = [...Map.groupBy(hits, ({ listing }) => listing)].sort(([, a], [, b]) => b.length - a.length)
    return sorted.slice(0, CANDIDATES_MAX).map(([listing]) => listing)
  }
}
