/** A cursor is the last key of a page, with four hexadecimal digits per UTF-16 code unit. */

/** The refusal of a bad cursor. Every query may use it without declaring it. */
export const BAD_CURSOR = { code: 'runtime/invalid-arguments', detail: 'the cursor is not from this list' } as const

export const encodeCursor = (key: string): string =>
  key.replace(/./gs, (unit) => unit.charCodeAt(0).toString(16).padStart(4, '0'))

/** Returns the cursor's key, or `undefined` if the cursor is malformed or its key lacks the prefix. */
export function decodeCursor(cursor: string, prefix: string): string | undefined {
  const key = cursor.replace(/.{4}/g, (digits) => String.fromCharCode(Number.parseInt(digits, 16)))
  return key.startsWith(prefix) && key.isWellFormed() && encodeCursor(key) === cursor ? key : undefined
}
