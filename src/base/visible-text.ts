/**
 * Characters that control a terminal, break a line or change the direction of text. An attacker could put them in a
 * file or on the ledger to hide or forge parts of a command's output.
 */
const DECEPTIVE = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu

/**
 * Returns a string as a single line, with deceptive characters replaced by their JSON escapes. The CLI's output helpers
 * already do this for titles, table cells and messages. Call it for any other text from a file or the ledger that
 * appears in the output.
 */
export const escaped = (text: string): string =>
  text.replaceAll(DECEPTIVE, (it) => `\\u${it.charCodeAt(0).toString(16).padStart(4, '0')}`)
