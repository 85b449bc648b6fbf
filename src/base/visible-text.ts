/**
 * Characters that control a terminal, break a line or change the direction of text. Files and the ledger may contain
 * them, and could make an answer look different from what it is.
 */
const DECEPTIVE = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu

/**
 * Returns a text as one line, with deceptive characters replaced by their escapes in JSON. Titles, cells and messages
 * pass through it. Call it for any other text from a file or the ledger that becomes part of a result.
 */
export const escaped = (text: string): string =>
  text.replaceAll(DECEPTIVE, (it) => `\\u${it.charCodeAt(0).toString(16).padStart(4, '0')}`)
