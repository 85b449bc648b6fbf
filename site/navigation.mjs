// Derives the sidebar from docs/README.md, so that the repository and the site have the same table of contents.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { pageOf, titleOf } from './pages.mjs'

/** @typedef {{ text: string, link?: string, collapsed?: boolean, items?: Item[] }} Item */

const ROLE = /^\| an? (\*\*.*?) \| (.*)$/gm
const TOPIC = /^\*\*([^*]+)\.\*\*(.*?)(?=^\*\*|^## )/gms
const LINK = /\]\(([^)#]+)(?:#[^)]*)?\)/g

/** @type {(text: string) => string[]} */
const pathsIn = (text) => [...new Set([...text.matchAll(LINK)].map(([, link]) => posix.join('docs', link)))]

/** @type {(cell: string) => string} */
function roleName(cell) {
  const name = [...cell.matchAll(/\*\*(.*?)\*\*/g)].map(([, role]) => role).join(' or ')
  return name[0].toUpperCase() + name.slice(1)
}

/**
 * @param {string} root the checkout
 * @returns {Item[]}
 * @throws if docs/README.md leaves out a page, which readers could then find only by chance
 */
export function manualSidebar(root) {
  const contents = readFileSync(join(root, 'docs/README.md'), 'utf8')
  const listed = pathsIn(contents)
  const unlisted = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
    .map((name) => posix.join('docs', name.replaceAll('\\', '/')))
    .filter((path) => path.endsWith('.md') && path !== 'docs/README.md')
    .filter((path) => !listed.includes(path) && !listed.includes(`${posix.dirname(path)}/`))
  if (unlisted.length > 0) throw new Error(`docs/README.md does not list ${unlisted.join(', ')}`)

  /** @type {(path: string) => Item} */
  function item(path) {
    if (!existsSync(join(root, path))) throw new Error(`docs/README.md links to ${path}, which does not exist`)
    const label = path.endsWith('/') ? new RegExp(`\\[([^\\]]+)\\]\\(${path.slice('docs/'.length)}\\)`) : undefined
    const text = label?.exec(contents)?.[1] ?? titleOf(root, path)
    return { text: text.replace(/^./, (it) => it.toUpperCase()).replaceAll('`', ''), link: `/${pageOf(root, path)}` }
  }
  /** @type {(text: string, links: string) => Item} */
  const group = (text, links) => ({ text, collapsed: true, items: pathsIn(links).map(item) })
  return [
    { text: 'Start', items: ['docs/start.md', 'docs/README.md', 'docs/glossary.md'].map(item) },
    { text: 'By role', items: [...contents.matchAll(ROLE)].map(([, role, links]) => group(roleName(role), links)) },
    { text: 'By topic', items: [...contents.matchAll(TOPIC)].map(([, topic, links]) => group(topic, links)) },
  ]
}
