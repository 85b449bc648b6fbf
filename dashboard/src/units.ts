import { unitSymbol } from '../../src/metrology/formats/quantity-text.ts'

/**
 * Returns a unit as it is printed on a meter. A program may state its unit in plain text instead of D-SI notation, so
 * the usual ASCII spellings are typeset too. Any other text is left as it is.
 * @example typesetUnit('\\kilo\\watt\\hour') // 'kWh'
 * @example typesetUnit('m3/h') // 'm³/h'
 */
export function typesetUnit(unit: string): string {
  const symbol = unitSymbol(unit)
  // A number without a unit would otherwise be followed by a 1.
  if (symbol === '1') return ''
  return symbol
    .replace(/(?<=^[mkMGT]?V) A(?=$|[ /])/, 'A')
    .replace(/(?<=^[mkMGT]?(?:W|V?A|var)) h(?=$|\/)/, 'h')
    .replaceAll(/\b([kdcm]?m|s)\^?([23])(?![\w.])/g, (_, base: string, power) => base + (power === '2' ? '²' : '³'))
    .replaceAll(/\bdeg([CF])\b/g, '°$1')
}
