// Matches breaks of the interface with upgrade steps in the changelog. test/fixtures/interface/README.md has the form.

const BREAK = /<!-- breaks: (.*) -->/g
const STEP = /\*\*To upgrade:\*\*\s+[^\s<]/

/**
 * Returns the text below the first heading of a level that starts with a title, up to the next heading of that level.
 * @param {string} text @param {'##' | '###'} level @param {string} title
 * @returns {string}
 */
function below(text, level, title) {
  const [, ...sections] = text.split(new RegExp(`^${level} `, 'm'))
  return sections.find((it) => it.split(/\s/, 1)[0] === title) ?? ''
}

/** Expands `a {b,c} d` to `a b d` and `a c d`. @param {string} text @returns {string[]} */
function expanded(text) {
  const [list, names] = /\{(\w+(?:,\w+)+)\}/.exec(text) ?? []
  return list === undefined ? [text] : names.split(',').map((name) => text.replace(list, name))
}

/** @type {(text: string) => string[]} */
const breaksIn = (text) => [...text.matchAll(BREAK)].flatMap(([, finding]) => expanded(finding))

/**
 * Returns the findings that no upgrade step covers, and what is wrong with the changelog's entries.
 * @param {readonly string[]} findings differences from the newest release, each starting with the name of its snapshot
 * @param {{ changelog: string, version: string, skipped?: readonly string[] }} build its changelog, its version, and
 *   the snapshots that this machine could not compare
 * @returns {string[]}
 */
export function problemsOf(findings, { changelog, version, skipped = [] }) {
  const section = below(changelog, '##', version)
  // An item ends before the next line that is not indented.
  const items = below(section, '###', 'Upgrading').split(/^(?=\S)/m)
  const accepted = items.filter((it) => it.startsWith('- ') && STEP.test(it)).flatMap(breaksIn)
  const named = breaksIn(section)
  const isStale = (it) => !findings.includes(it) && !skipped.includes(it.split(' ', 1)[0])
  return [
    ...findings.filter((it) => !named.includes(it)),
    ...named.filter((it) => !accepted.includes(it)).map((it) => `CHANGELOG.md gives no upgrade step for: ${it}`),
    ...named.filter(isStale).map((it) => `CHANGELOG.md lists a break that does not exist: ${it}`),
  ]
}
