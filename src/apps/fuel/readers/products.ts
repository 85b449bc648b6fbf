import { usage } from '../../../base/errors.ts'
import type { FuelProduct } from '../../../contracts/fuel/model.ts'
import { plainText } from './columns.ts'
import type { Reading } from './reading.ts'

/** `gas` is any vehicle fuel that is not sold by the litre. `other` is anything that is not a fuel. */
export type Product = FuelProduct | 'gas' | 'other'

/**
 * Keywords for each product. The first match wins, so the order matters: "diesel exhaust fluid" is not diesel, and
 * "unleaded ethanol" is gasoline.
 */
const WORDS: readonly (readonly [Product, RegExp])[] = [
  ['other', /\b(?:arla|ad ?blue|def\b|exhaust|aditivo|additive|lubri|filtro|lavagem|wash|non fuel|servic)/],
  ['gas', /\b(?:gnv|gnc|[cl]ng|lpg|gpl|glp|autogas|erdgas|metano|propane|gas natural|natural gas)\b/],
  ['diesel', /diesel|\b(?:gasolio|gasoleo|gazole|s ?10|s ?500|b ?7|hvo)\b/],
  ['ethanol', /\be ?85\b/],
  ['gasoline', /\b(?:unleaded|gasolin[ae]|petrol|benzin[ae]?|super|e ?5|e ?10)\b/],
  ['ethanol', /\b(?:eth?anol|alcool)\b/],
  ['other', /\b(?:oleo|oil)\b/],
]

/** Exhaust fluids often have "diesel" in their name, but are never fuel. */
const EXHAUST_FLUID = /\b(?:arla|ad ?blue|def|exhaust)\b/
/**
 * Matches the words for fuel grades and brands. Any other word in a product name may mean that the fuel did not go into
 * the vehicle's tank, as in "reefer diesel".
 */
const GRADE =
  /^(?:[a-z]?\d*|no|fuel|oil|oleo|kraftstoff|regular|premium|plus|extra|mid|grade|midgrade|special\w*|ultra|low|sul(?:f|ph)ur|ulsd|blend|bio|clear|on|road|highway|truck|lkw|pkw|winter|ron|bleifrei|sans|plomb|sin|plomo|senza|piombo|self|servito|comum|aditivad[oa]|hidratado|podium|grid|power|ultimate|excellium|supreme|shell|bp|aral|esso)$/

const FUELS = WORDS.filter(([product]) => product !== 'other')
const FUEL_WORDS = new RegExp(FUELS.map(([, words]) => words.source).join('|'), 'g')

const guessed = (plain: string): Product | undefined => WORDS.find(([, words]) => words.test(plain))?.[0]

/** Classifies a product name strictly: it counts as a fuel only if every word denotes a fuel, a grade or a brand. */
function certain(plain: string): Product | undefined {
  const name = plain.replace(/\b(?:self|full) ?service\b/, '')
  const fuel = FUELS.find(([, words]) => words.test(name))?.[0]
  if (fuel === undefined || EXHAUST_FLUID.test(name)) return guessed(name)
  const rest = name.replaceAll(FUEL_WORDS, ' ').split(' ')
  return rest.every((word) => GRADE.test(word)) ? fuel : undefined
}

/**
 * Parses `--product` options such as `V-Power=gasoline` into a map keyed by normalized product name.
 * @throws EtalonError `cli/usage`
 */
export function namedProducts(named: readonly string[]): ReadonlyMap<string, Product> {
  const known = new Map<string, Product>()
  const products = new Set(WORDS.map(([product]) => product))
  for (const option of named) {
    const split = option.lastIndexOf('=')
    const product = option.slice(split + 1) as Product
    if (!products.has(product)) {
      throw usage(`invalid --product "${option}"`, `Write NAME=KIND or KIND, with one of: ${[...products].join(', ')}.`)
    }
    known.set(plainText(option.slice(0, Math.max(split, 0))), product)
  }
  return known
}

/**
 * Returns a function that maps a product name in a statement to its product.
 * @param named options such as `V-Power=gasoline`. An option without a name applies to rows without a product name.
 * @throws EtalonError `cli/usage`
 */
export function productReader(named: readonly string[], reading: Reading): (name: string) => Product | undefined {
  const known = namedProducts(named)
  return (name) => {
    const plain = plainText(name)
    const spelledOut = reading < 3 ? plain : plain.replace(/\bulsd(?=\d?\b)/, 'diesel ')
    return known.get(plain) ?? (reading === 1 ? guessed(plain) : certain(spelledOut))
  }
}
