// Checks the links of the built site. VitePress checks neither anchors nor the sidebar.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const LINK = /<(?:a|img|link|script)\s[^>]*?(?:href|src)="([^"]*)"/g
const ID = /<\w+\s[^>]*?\bid="([^"]*)"/g
/** Only resolves relative links. */
const ORIGIN = 'http://site.invalid'

/**
 * @param {string} folder the built site
 * @param {string} base the path under which it is served, with a slash at each end
 * @returns {string[]} each link to a missing file or anchor, with its page
 */
export function brokenLinks(folder, base) {
  const pages = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.html'))
    .map((name) => [name.replaceAll('\\', '/'), readFileSync(join(folder, name), 'utf8')])
  const anchors = new Map(pages.map(([page, html]) => [page, new Set([...html.matchAll(ID)].map(([, id]) => id))]))

  /** @type {(link: string, page: string) => boolean} */
  function resolves(link, page) {
    const { origin, pathname, hash } = new URL(link, ORIGIN + base + page)
    if (origin !== ORIGIN) return true
    if (!pathname.startsWith(base)) return false
    const target = decodeURIComponent(pathname.replace(/\/$/, '/index.html').slice(base.length))
    if (!anchors.has(target)) return existsSync(join(folder, target))
    return hash === '' || anchors.get(target).has(decodeURIComponent(hash.slice(1)))
  }

  return pages.flatMap(([page, html]) =>
    [...new Set([...html.matchAll(LINK)].map(([, link]) => link))]
      .filter((link) => !resolves(link, page))
      .map((link) => `${page}: ${link}`),
  )
}
