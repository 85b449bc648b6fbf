/**
 * Replacements for the built-ins that differ between the sandbox engine and Node. Loading costs fuel, so a code file
 * includes a replacement only if its source mentions the built-in. Otherwise the original is removed, so that code
 * which reaches it through a computed name throws.
 */

interface Replacement {
  /** The name of the module in src/contracts/sandbox/guest/builtins that implements the replacement. */
  readonly module: string
  readonly neededBy: RegExp
  /** The built-ins that it replaces, if the engine has them. */
  readonly originals: readonly string[]
}

const TYPED_ARRAY = 'Int8Array.prototype.__proto__'

const replacement = (module: string, neededBy: RegExp, ...originals: readonly string[]): Replacement => ({
  module,
  neededBy,
  originals,
})

export const REPLACEMENTS: readonly Replacement[] = [
  replacement('console', /\bconsole\b/),
  replacement('text-encoder', /\bTextEncoder\b/),
  replacement('text-decoder', /\bTextDecoder\b/),
  replacement('structured-clone', /\bstructuredClone\b/),
  replacement('date', /\bDate\b/, 'globalThis.Date'),
  replacement(
    'locale-strings',
    /\btoLocale(Date|Time)?String\b/,
    ...['Object.prototype', 'Number.prototype', 'Array.prototype', TYPED_ARRAY].map((it) => `${it}.toLocaleString`),
  ),
  replacement(
    'locale-text',
    /\b(localeCompare|toLocaleLowerCase|toLocaleUpperCase)\b/,
    ...['localeCompare', 'toLocaleLowerCase', 'toLocaleUpperCase'].map((it) => `String.prototype.${it}`),
  ),
  replacement(
    'sort',
    /\b(sort|toSorted)\b/,
    ...['Array.prototype', TYPED_ARRAY].flatMap((it) => [`${it}.sort`, `${it}.toSorted`]),
  ),
  replacement('regexp-statics', /\.(\$[1-9_]|lastMatch|lastParen|leftContext|rightContext)\b|\bRegExp(\.input\b|\[)/),
  replacement('regexp-escape', /\.escape\b|\bescape[,:} ]/, 'RegExp.escape'),
  replacement('weak-ref', /\bWeakRef\b/, 'globalThis.WeakRef'),
  // These names appear only in code that rewrite.ts has rewritten.
  replacement('regexp-literal', /etalon\$regExp\(/),
  replacement('comparisons', /etalon\$(less|atMost|greater|atLeast)\(/),
]

/**
 * Built-ins that are removed without a replacement. `grow` is unsafe, because the engine does not zero the bytes that
 * it adds to a shared buffer.
 */
const ALWAYS_REMOVED = ['SharedArrayBuffer.prototype.grow']

export interface Builtins {
  readonly modules: readonly string[]
  /** Statements that remove the originals. */
  readonly removals: string
}

/** Returns the replacement modules and removals that must run before a bundled script. */
export function builtinsFor(script: string): Builtins {
  const needed = REPLACEMENTS.filter(({ neededBy }) => neededBy.test(script))
  const unused = REPLACEMENTS.filter((it) => !needed.includes(it))
  const removed = [...ALWAYS_REMOVED, ...unused.flatMap(({ originals }) => originals)]
  return { modules: needed.map(({ module }) => module), removals: removed.map((it) => `delete ${it};\n`).join('') }
}
