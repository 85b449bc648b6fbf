// Stores the dashboard's table of texts in a form that compresses well. gzip looks back only 32 KiB, so each language's
// texts stay together. A key that is only ever passed to `t` as a literal becomes the number of its row.

import { globSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { transformWithOxc } from 'vite'

const ROOT = fileURLToPath(new URL('../', import.meta.url))
const TABLE_FILE = `${ROOT}dashboard/src/texts.ts`
const TABLE = /(?<=^export const TEXTS = )(\{$.*?^\})[^\n]*/ms
const PART_IMPORT = /^import .* from '\.\/(texts\/[\w-]+)\.js'$/gm
/** The key in `t('key')`, and both keys in `t(condition ? 'key' : 'key')`. */
const LITERAL_CALL =
  /'(\w+)'(?:(?=[,)])(?<=(?<![\w.$])t\((?:[^(),{\n]+ \? '\w+' : )?'\w+')|(?= : '\w+'[,)])(?<=(?<![\w.$])t\([^(),{\n]+ \? '\w+'))/g
const SEPARATOR = '~'
const COMPILED = new URL('../dist/src/', import.meta.url).href

const read = (path) => readFileSync(ROOT + path, 'utf8')

/** Returns the exports of a file of texts. */
async function exportsOf(path) {
  const { code } = await transformWithOxc(read(path).replaceAll('../../../src/', COMPILED), path)
  return import(`data:text/javascript,${encodeURIComponent(code)}`)
}

async function readTexts() {
  const code = readFileSync(TABLE_FILE, 'utf8')
  const files = Array.from(code.matchAll(PART_IMPORT), ([, name]) => `dashboard/src/${name}.ts`)
  const parts = Object.assign({}, ...(await Promise.all(files.map(exportsOf))))
  return new Function(...Object.keys(parts), `return ${TABLE.exec(code)[1]}`)(...Object.values(parts))
}

/**
 * Returns the keys that no page can compute: apart from literal calls of `t`, they are neither a word in the pages'
 * code nor a string in the replica's, and they fit no template such as `${kind}File`.
 */
function literalKeys(keys) {
  const codeOf = (pattern) =>
    globSync(pattern, { cwd: ROOT, exclude: ['dashboard/src/texts/**'] })
      .map((path) => read(path).replace(/^\s*(?:\/\/|\/?\*).*/gm, ''))
      .join('\n')
  const pages = codeOf('dashboard/src/**/*.{ts,tsx}')
  const called = new Set(Array.from(pages.matchAll(LITERAL_CALL), ([, key]) => key))
  const words = new Set([
    ...pages.replace(LITERAL_CALL, '').match(/\w+/g),
    ...codeOf('src/**/*.ts').match(/(?<=')\w+(?=')/g),
  ])
  const templates = Array.from(pages.matchAll(/`(\w*)\$\{[^}]*\}(\w*)`/g)).filter(([, start, end]) => start || end)
  const fitsTemplate = (key) => templates.some(([, start, end]) => key.startsWith(start) && key.endsWith(end))
  return keys.filter((key) => called.has(key) && !words.has(key) && !fitsTemplate(key))
}

/** Returns a plugin for the dashboard. It does not suit the verification page, which overrides some texts by key. */
export async function compactTexts() {
  const texts = await readTexts()
  if (JSON.stringify(texts).includes(SEPARATOR)) throw new Error(`a text of the dashboard contains ${SEPARATOR}`)
  const keys = Object.keys(texts)
  const numbered = literalKeys(keys)
  const named = keys.filter((key) => !numbered.includes(key))
  const rows = [...named, ...numbered].map((key) => texts[key])
  const columns = rows[0].map((_, language) => rows.map((row) => row[language]))
  const lists = [named, ...columns].map((list) => `${JSON.stringify(list.join(SEPARATOR))}.split('${SEPARATOR}')`)
  const entry = '(_, at) => [keys[at] ?? at, columns.map((column) => column[at])]'
  const table = `((keys, ...columns) => Object.fromEntries(columns[0].map(${entry})))(${lists})`
  const withNumber = (call, key) => (numbered.includes(key) ? named.length + numbered.indexOf(key) : call)
  return {
    name: 'compact-texts',
    enforce: 'pre',
    transform(code, id) {
      if (id === TABLE_FILE) return code.replace(PART_IMPORT, '').replace(TABLE, () => table)
      return id.startsWith(`${ROOT}dashboard/src/`) ? code.replace(LITERAL_CALL, withNumber) : undefined
    },
  }
}
