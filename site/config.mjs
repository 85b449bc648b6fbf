// The settings of VitePress.
import { slug } from 'github-slugger'

/** The HTML that the pages use. Anything else in angle brackets is text, such as a placeholder or a type parameter. */
const HTML = /^<(!--|br\b|img |a id=|\/a>)/

/**
 * Renders Markdown as a repository's viewer does. Vue would otherwise run `{{ … }}` and unknown tags.
 * @param {import('vitepress').MarkdownRenderer} markdown
 * @returns {void}
 */
function asPlainMarkdown(markdown) {
  const { rules } = markdown.renderer
  for (const type of ['text', 'code_inline']) {
    const render = rules[type]
    rules[type] = (...args) => render(...args).replaceAll('{{', '&#123;&#123;')
  }
  // A line that begins with a placeholder is still a paragraph.
  markdown.disable('html_block')
  rules.html_inline = (tokens, i) => {
    const { content } = tokens[i]
    return HTML.test(content) ? content : markdown.utils.escapeHtml(content)
  }
}

/**
 * Ranks the manual above the API reference and the sources of examples. VitePress sends its source text to the browser.
 * @param {string} id the page and anchor of a section
 * @returns {number}
 */
function boostDocument(id) {
  if (/\/(api\/|changelog)/i.test(id)) return 0.3
  return id.includes('/docs/how-to/') ? 1.5 : 1
}

/**
 * @param {{ version: string, base: string, outDir: string, sidebar: import('vitepress').DefaultTheme.Sidebar }} site
 * @returns {import('vitepress').UserConfig}
 */
export const configOf = ({ version, base, outDir, sidebar }) => ({
  title: `etalon ${version}`,
  description: 'A Byzantine fault tolerant ledger for legal metrology',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  base,
  outDir,
  metaChunk: true,
  // The manual links to the demo's dashboard.
  ignoreDeadLinks: 'localhostLinks',
  markdown: {
    anchor: { slugify: slug },
    attrs: { disable: true },
    languageAlias: { mjs: 'js' },
    config: asPlainMarkdown,
  },
  // The search index is one large chunk, which loads on demand.
  vite: { build: { chunkSizeWarningLimit: 8_000 } },
  themeConfig: {
    nav: [
      { text: 'Manual', link: '/docs/' },
      { text: 'Commands', link: '/docs/reference/cli' },
      { text: 'API', link: '/api/' },
      { text: 'Examples', link: '/examples/' },
      { text: 'Changelog', link: '/CHANGELOG' },
    ],
    sidebar,
    outline: [2, 3],
    docFooter: { prev: false, next: false },
    search: {
      provider: 'local',
      options: { detailedView: true, miniSearch: { searchOptions: { boostDocument, combineWith: 'AND' } } },
    },
  },
})
