// Copies the manual into the folder that VitePress builds, with every file of the checkout that it links to.
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { basename, dirname, extname, join, posix } from 'node:path'

/** Matches code too, so that text in it that looks like a link is skipped. */
const CODE_OR_LINK = /^ *```.*?^ *```|`[^`\n]+`|(\]\(|<img src=")([^)"#\s:]+)(?=[)"#])/gms
const IMAGE = /\.(png|svg)$/
const BUILD_OUTPUT = /(^|\/)(dist|node_modules|local)(\/|$)/
/** By file extension. Other files are not highlighted. */
const LANGUAGES = new Set(['c', 'cpp', 'html', 'json', 'mjs', 'proto', 'py', 'sh', 'sql', 'ts', 'yaml'])

/**
 * Returns the page that shows a file or folder of the checkout.
 * @param {string} root
 * @param {string} path
 * @returns {string} relative to the site
 */
export function pageOf(root, path) {
  if (statSync(join(root, path)).isDirectory()) return posix.join(path, 'index.md')
  if (path.endsWith('.md')) return path.replace(/README\.md$/, 'index.md')
  // VitePress and some web servers misread a name with two extensions.
  return `${path.replace(/\.(?=\w+$)/, '-')}.md`
}

/** @type {(root: string, path: string) => string} */
export function titleOf(root, path) {
  const heading = path.endsWith('.md') ? /^# (.+)/m.exec(readFileSync(join(root, path), 'utf8'))?.[1] : undefined
  return heading ?? basename(path)
}

/** @type {(root: string, folder: string) => string} */
function folderPage(root, folder) {
  const names = readdirSync(join(root, folder)).filter((name) => !BUILD_OUTPUT.test(name))
  const items = names.sort().map((name) => {
    const link = `[${titleOf(root, posix.join(folder, name))}](${name})`
    return `- ${IMAGE.test(name) ? `!${link}` : link}`
  })
  return `# ${folder}\n\n${items.join('\n')}\n`
}

/** @type {(root: string, path: string) => string} */
function sourcePage(root, path) {
  const extension = extname(path).slice(1)
  const language = LANGUAGES.has(extension) ? extension : 'text'
  // Measurements and program sources would drown the manual in the search results.
  const frontMatter = path.startsWith('examples/') ? '' : '---\nsearch: false\n---\n\n'
  const fence = '`'.repeat(8)
  return `${frontMatter}# ${path}\n\n${fence}${language}\n${readFileSync(join(root, path), 'utf8').trimEnd()}\n${fence}\n`
}

/**
 * Writes a page for each Markdown file, source file and folder that can be reached from some folders.
 * @param {{ root: string, out: string, files: readonly string[], folders: readonly string[] }} options
 *   `files` and everything in `folders` are included even if nothing links to them
 * @returns {void}
 * @throws if a link leads to a missing file, or out of the checkout
 */
export function writePages({ root, out, files, folders }) {
  /** @type {(folder: string) => string[]} */
  const filesIn = (folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .map((name) => posix.join(folder, name.replaceAll('\\', '/')))
      .filter((path) => !BUILD_OUTPUT.test(path) && statSync(join(root, path)).isFile())
  const paths = new Set([...files, ...folders.flatMap(filesIn)])
  const broken = []

  /** @type {(text: string, page: string) => string} */
  const withSiteLinks = (text, page) =>
    text.replace(CODE_OR_LINK, (match, opening, link) => {
      if (link === undefined) return match
      let target = posix.join(posix.dirname(page), link).replace(/\/$/, '')
      if (target.startsWith('..') || !existsSync(join(root, target))) {
        broken.push(`${page}: ${link}`)
        return match
      }
      if (existsSync(join(root, target, 'README.md'))) target = posix.join(target, 'README.md')
      paths.add(target)
      const shown = IMAGE.test(target) ? target : pageOf(root, target)
      return `${opening}./${posix.relative(posix.dirname(page), shown)}`
    })

  /** @type {(path: string, page: string) => string} */
  function textOf(path, page) {
    if (statSync(join(root, path)).isDirectory()) return withSiteLinks(folderPage(root, path), page)
    return path.endsWith('.md') ? withSiteLinks(readFileSync(join(root, path), 'utf8'), page) : sourcePage(root, path)
  }

  // The loop also visits the paths that it adds.
  for (const path of paths) {
    const page = IMAGE.test(path) ? path : pageOf(root, path)
    mkdirSync(dirname(join(out, page)), { recursive: true })
    if (IMAGE.test(path)) copyFileSync(join(root, path), join(out, page))
    else writeFileSync(join(out, page), textOf(path, page))
  }
  if (broken.length > 0) throw new Error(`broken links:\n${broken.join('\n')}`)
}
