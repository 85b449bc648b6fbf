import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { expect, it } from 'vitest'
import { brokenLinks } from '../../site/links.mjs'
import { manualSidebar } from '../../site/navigation.mjs'
import { writePages } from '../../site/pages.mjs'
import { temporaryFolder } from '../cli/support.ts'

/** The parts of `npm run docs:site` that need no generator. */

const at = temporaryFolder()

function folderWith(name, files) {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(at(`${name}/${path}`)), { recursive: true })
    writeFileSync(at(`${name}/${path}`), text)
  }
  return at(name)
}

const copy = (root) => writePages({ root, out: `${root}-pages`, files: ['README.md'], folders: [] })

it('the sidebar has a group for each role and topic of docs/README.md', () => {
  const [, roles, topics] = manualSidebar('.')
  expect(roles.items.map(({ text }) => text)).toContain('Private driver or automobile club')
  expect(roles.items.find(({ text }) => text === 'Inspector').items).toContainEqual({
    text: 'Recall a type',
    link: '/docs/how-to/recall-a-type.md',
  })
  expect(topics.items.map(({ text }) => text)).toEqual(['Operations', 'Reference', 'Concepts', 'Internals'])
  expect(topics.items[3].items).toContainEqual({ text: 'Design decisions', link: '/docs/internals/adr/index.md' })
})

it('a page that docs/README.md leaves out is an error', () => {
  const root = folderWith('unlisted', { 'docs/README.md': '[a](a.md)', 'docs/a.md': '', 'docs/how-to/b.md': '' })
  expect(() => manualSidebar(root)).toThrow(/does not list docs\/how-to\/b\.md$/)
})

it('linked sources, folders and images get pages, and code is left alone', () => {
  const code = '`[x](nowhere)`\n\n```js\nlist[0](nowhere)\n```\n'
  const root = folderWith('linked', {
    'README.md': `[a](src/a.ts) [b](b/#top) [c](results) <img src="c.svg"> [d](https://example.org/)\n\n${code}`,
    'src/a.ts': 'const fence = "```"\n',
    'src/unlinked.ts': '',
    'b/README.md': '# Top\n[up](../README.md)',
    'results/run.json': '{}',
    'results/local/run.json': '{}',
    'c.svg': '<svg/>',
  })
  copy(root)
  const page = (path) => readFileSync(`${root}-pages/${path}`, 'utf8')
  expect(page('index.md')).toBe(
    `[a](./src/a-ts.md) [b](./b/index.md#top) [c](./results/index.md) <img src="./c.svg"> [d](https://example.org/)\n\n${code}`,
  )
  expect(page('b/index.md')).toContain('[up](./../index.md)')
  expect(page('src/a-ts.md')).toMatch(/^`{4,}ts\nconst fence = "```"\n`{4,}$/m)
  expect(page('results/index.md')).toBe('# results\n\n- [run.json](./run-json.md)\n')
  expect(page('c.svg')).toBe('<svg/>')
  expect(existsSync(`${root}-pages/src/unlinked-ts.md`)).toBe(false)
})

it('a link to a missing file, or out of the checkout, is an error', () => {
  folderWith('.', { 'outside.md': '' })
  const root = folderWith('broken', { 'README.md': '[a](missing.md) [b](../outside.md)' })
  expect(() => copy(root)).toThrow('broken links:\nindex.md: missing.md\nindex.md: ../outside.md')
})

it('the built site is checked for missing pages, anchors and images', () => {
  const good = ['/base/docs/', 'docs/index.html#gr%C3%B6%C3%9Fe', '#top', 'https://example.org/x', 'a.css']
  const bad = ['/docs/', 'missing.html', 'docs/#top', '#nothing']
  const links = [...good, ...bad].map((link) => `<a class="link" href="${link}">`).join('')
  const site = folderWith('built', {
    'index.html': `<h1 id="top">${links}<img src="missing.png">`,
    'docs/index.html': '<h2 id="größe">',
    'a.css': '',
  })
  expect(brokenLinks(site, '/base/')).toEqual([...bad, 'missing.png'].map((link) => `index.html: ${link}`))
})
