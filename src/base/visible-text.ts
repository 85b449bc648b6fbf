/**
 * Characters that control a terminal, break a line or change the direction of text. Files and the ledger may contain
 * them, and could make an answer look different from what it is.
 */
const DECEPTIVE = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu

/**
 * Returns a string as a single line, with deceptive characters replaced by their JSON escapes. Titles, cells and
 * messages are escaped this way already. Call it for any other text from a file or the ledger that appears in the
 * output.
 */
export const escaped = (text: string): string =>
  text.replaceAll(DECEPTIVE, (it) => `\\u${it.charCodeAt(0).toString(16).padStart(4, '0')}`)
