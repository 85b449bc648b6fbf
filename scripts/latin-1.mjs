// V8 keeps a module's source in memory, and uses two bytes for every character if a single one is beyond Latin-1.
import { parseAst } from 'rolldown/parseAst'

/** A UTF-16 code unit beyond Latin-1. */
const WIDE = /[\u0100-\uffff]/g
const AFTER_BACKSLASH = /\\[\u0100-\uffff]/

/**
 * Returns whether a syntax tree has a tagged template with such a character. Its tag could see the escape.
 * @param {any} node
 * @returns {boolean}
 */
function hasWideTaggedTemplate(node) {
  if (typeof node !== 'object' || node === null) return false
  const texts = node.type === 'TaggedTemplateExpression' ? node.quasi.quasis : []
  if (texts.some((/** @type {any} */ { value }) => value.raw.search(WIDE) >= 0)) return true
  return Object.values(node).some(hasWideTaggedTemplate)
}

/**
 * Escapes all characters beyond Latin-1 in JavaScript. Returns the code unchanged if that could alter its meaning.
 * @param {string} code
 */
export function escapeBeyondLatin1(code) {
  if (code.search(WIDE) < 0 || AFTER_BACKSLASH.test(code) || hasWideTaggedTemplate(parseAst(code))) return code
  return code.replace(WIDE, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
}
