import { usage } from '../../../base/errors.js'
import type { FuelProduct } from '../../../contracts/fuel/v1-1/records.js'
import { plainText } from './columns.js'

/** `gas` moves a vehicle too, but is not sold by the litre. `other` is no fuel. */
export type Product = FuelProduct | 'gas' | 'other'

/** The first match counts, because "diesel exhaust fluid" is no diesel and "unleaded ethanol" is gasoline. */
const WORDS: readonly (readonly [Product, RegExp])[] = [
  ['other', /\b(?:arla|ad ?blue|def\b|exhaust|aditivo|additive|lubri|filtro|lavagem|wash|non fuel|servic)/],
  ['gas', /\b(?:gnv|gnc|[cl]ng|lpg|gpl|glp|autogas|erdgas|metano|propane|gas natural|natural gas)\b/],
  ['diesel', /diesel|\b(?:gasolio|gasoleo|gazole|s ?10|s ?500|b ?7|hvo)\b/],
  ['ethanol', /\be ?85\b/],
  ['gasoline', /\b(?:unleaded|gasolin[ae]|petrol|benzin[ae]?|super|e ?5|e ?10)\b/],
  ['ethanol', /\b(?:eth?anol|alcool)\b/],
  ['other', /\b(?:oleo|oil)\b/],
]

/**
 * Returns a function that tells the product from its name in a statement.
 * @param named options such as `V-Power=gasoline`. A product without a name applies to the rows that name none.
 * @throws EtalonError `cli/usage`
 */
export function productReader(named: readonly string[]): (name: string) => Product | undefined {
  const known = new Map<string, Product | undefined>()
  const products = new Set(WORDS.map(([product]) => product))
  for (const option of named) {
    const split = option.lastIndexOf('=')
    const product = option.slice(split + 1) as Product
    if (!products.has(product)) {
      throw usage(`--product cannot be ${option}`, `Write NAME=KIND or KIND, with one of: ${[...products].join(', ')}.`)
    }
    known.set(plainText(option.slice(0, Math.max(split, 0))), product)
  }
  return (name) => {
    const plain = plainText(name)
    return known.get(plain) ?? WORDS.find(([, words]) => words.test(plain))?.[0]
  }
}
