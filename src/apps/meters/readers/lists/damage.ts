import { isBlank, isSpreadsheetError } from '../../../tables/index.ts'
import { MERGED_NUMBER } from '../../../unwrap/index.ts'

/**
 * Detects cells that a spreadsheet or the clipboard has damaged. The original value is lost, so the messages tell the
 * user to enter it again instead of converting the cell back.
 */

const RESTORE = 'copy the value from its source again, into a column formatted as text'

/**
 * Returns whether a cell holds an error value. Unlike `isSpreadsheetError`, it also recognizes `#Н/Д`, `#YOK` and
 * database errors.
 */
export const isErrorCell = (cell: string): boolean =>
  isSpreadsheetError(cell) ||
  /^#(?:#+|\p{Lu}[\p{Lu}/_. ]{2,}|\p{L}+(?:\/0)?[!?]|Error|Fehler|Deleted|Gelöscht)$/u.test(cell)

/**
 * Returns why a cell has lost its value, or `undefined` if it has not. This applies to all fields. `12E34` is accepted:
 * it can be a serial number, and no spreadsheet writes a rounded number that way.
 */
export function lostValue(cell: string): string | undefined {
  if (cell === MERGED_NUMBER) return 'is a number that is merged over several rows; write it into each row'
  if (isErrorCell(cell)) return `is a spreadsheet error; ${RESTORE}`
  const isRounded = /^-?\d+(?:[.,]\d+E[+-]?|E\+)\d+$/i.test(cell)
  return isRounded ? `is a number that a spreadsheet has rounded; ${RESTORE}` : undefined
}

export const INVISIBLE = /(?! )[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]/gu

/** Describes damage that is hard to see (an invisible character or a wrong encoding), or returns `undefined`. */
export function hiddenDamage(cell: string): string | undefined {
  const code = cell.match(INVISIBLE)?.[0]?.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0')
  if (code !== undefined) return `has the invisible character U+${code}; type the value again`
  return /\uFFFD|[ÂÃ][\u00A1-\u00BF]|\dÂ$|â€|ï»¿/.test(cell) ? `was saved in the wrong encoding; ${RESTORE}` : undefined
}

const MONTH = '(?:jan|fe[bv]|m[aä]r|mrz|a[pb]r|ma[yi]|ju[nl]|aug|ago|se[pt]|o[cku]t|nov|de[cz])'
const CONVERSIONS: readonly (readonly [RegExp, string])[] = [
  [/^\d+[.,]0+$/, 'a number to which a spreadsheet has added decimals'],
  [/^[1-9]\d{0,2}([.,'’])\d{3}(?:\1\d{3})*(?:[.,]0+)?$/, 'a number with thousands separators'],
  [/^(?:[0-3]?\d([./])[0-3]?\d\1(?:19|20)?\d\d|(?:19|20)\d\d-[01]\d-[0-3]\d)(?:[ T][\d:]+)?$/, 'a date'],
  [new RegExp(String.raw`^(?:\d\d?[-./] ?${MONTH}(?:[- /]\d\d)?|${MONTH}[- /]\d\d)$`, 'i'), 'a date'],
  [/^(?:[=']|#\p{L}+$|(?:true|false|wahr|falsch|verdadeiro|falso)$)/iu, 'the remainder of a formula'],
  [/^(?:undefined|-?inf|-?Infinity|<NA>|\(null\)|\\N|\[object Object\])$/, 'a missing value'],
  [/[\u2010-\u2015\u2212]/, 'text in which a dash has replaced a hyphen'],
  [/[\uFF01-\uFF5E]/, 'text typed in full-width characters'],
]

/** Returns whether a cell is an integer with more significant digits than the 15 that a spreadsheet keeps. */
export const hasAllDigits = (cell: string): boolean => /^[1-9]\d{14}0*[1-9]\d*$/.test(cell)

/**
 * Returns why an id or serial number appears to have been auto-converted by a spreadsheet, or `undefined` if it does
 * not. This is a heuristic, so it also flags a few genuine values.
 * @param keepsDigits whether another cell shows that the column preserves long numbers
 */
export function conversionOf(cell: string, keepsDigits: boolean): string | undefined {
  const isRounded = !keepsDigits && /^[1-9]\d{14}0+$/.test(cell)
  const known = isBlank(cell) ? 'a missing value' : CONVERSIONS.find(([form]) => form.test(cell))?.[1]
  const what = isRounded ? 'a number that a spreadsheet has rounded to 15 digits' : known
  return what && `looks like ${what}; ${RESTORE}`
}
