// Fills the marked parts of a page from bench/results.
import { existsSync, readFileSync } from 'node:fs'
import { parse } from 'csv-parse/sync'

const RESULTS = new URL('../../bench/results/', import.meta.url)

/** @param {string} file its path in bench/results */
export function readResult(file) {
  const url = new URL(file, RESULTS)
  const text = readFileSync(url, 'utf8')
  return url.pathname.endsWith('.csv') ? parse(text, { columns: true, cast: true }) : JSON.parse(text)
}

export const number = (value, digits = 0) =>
  value.toLocaleString('en', { minimumFractionDigits: digits, maximumFractionDigits: digits })

export function table(headings, rows) {
  const line = (cells) => `| ${cells.join(' | ')} |`
  return [line(headings), `${'|---'.repeat(headings.length)}|`, ...rows.map(line)].join('\n')
}

/**
 * @param {string} page its current text
 * @param {Record<string, [Function, ...string[]]>} parts the function that writes each part, and the files that it takes
 */
export function withParts(page, parts) {
  return page.replace(/<!-- generated: (\w+) -->.*?<!-- end -->/gs, (_, name) => {
    const [write, ...files] = parts[name]
    const isMeasured = files.every((file) => existsSync(new URL(file, RESULTS)))
    const text = isMeasured ? write(...files.map(readResult)) : 'No figures are published.'
    return `<!-- generated: ${name} -->\n\n${text}\n\n<!-- end -->`
  })
}
