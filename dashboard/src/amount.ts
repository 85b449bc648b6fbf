/**
 * Rewrites an amount that a person copied from a bill for `parseBilled`. The language of the browser says nothing about
 * that of the bill, so a single separator before three digits keeps both of its meanings.
 * @example withDecimalPoint('3.500,5 kWh') // '03500.5 kWh'
 */
export function withDecimalPoint(text: string): string {
  const grouped = /^([1-9]\d{0,2}([.,' ])\d{3}(?:\2\d{3})*)(?:(?!\2)[.,](\d+))?(?=\s*[a-z]*$)/i
  const [number = '', whole = '', , fraction] = grouped.exec(text) ?? []
  if (number === '' || /^\d+[.,]\d{3}$/.test(number)) return text.replace(',', '.')
  const digits = whole.replaceAll(/\D/g, '')
  // A leading zero shows `parseBilled` that the point cannot separate thousands.
  return (fraction === undefined ? digits : `0${digits}.${fraction}`) + text.slice(number.length)
}
