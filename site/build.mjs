// `npm run docs:site`: builds the manual, the examples and the API reference as one static site.
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { buildIfChanged } from '../scripts/build/build-stamp.mjs'
import { writeApiPages } from './api.mjs'
import { brokenLinks } from './links.mjs'
import { manualSidebar } from './navigation.mjs'
import { writePages } from './pages.mjs'

const site = fileURLToPath(new URL('.', import.meta.url))
const root = resolve(site, '..')
const outDir = join(root, 'dist/site')

/** @returns {void} */
function installGenerator() {
  const paths = {
    stamp: join(site, 'node_modules/.etalon-lock'),
    inputs: [join(site, 'package-lock.json')],
    outputs: [],
  }
  buildIfChanged(paths, () => {
    const command = 'npm ci --include=dev --ignore-scripts --no-audit --no-fund --loglevel=error'
    // On Windows, npm is a batch file, which only a shell starts.
    const { status } = spawnSync(command, { cwd: site, stdio: 'inherit', shell: true })
    if (status !== 0) throw new Error('npm could not install the generator')
  })
}

/**
 * @param {string} pages an empty folder below this one, from where VitePress finds its packages
 * @param {string} base
 * @returns {Promise<void>}
 */
async function writeProject(pages, base) {
  writePages({ root, out: pages, files: ['README.md'], folders: ['docs', 'examples'] })
  const sidebar = { '/': manualSidebar(root), '/api/': await writeApiPages(root, pages) }
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const settings = JSON.stringify({ version, base, outDir, sidebar })
  mkdirSync(join(pages, '.vitepress/theme'), { recursive: true })
  const config = `import { configOf } from '../../config.mjs'\nexport default configOf(${settings})\n`
  writeFileSync(join(pages, '.vitepress/config.mjs'), config)
  const theme = "import theme from 'vitepress/theme-without-fonts'\nimport '../../../theme.css'\nexport default theme\n"
  writeFileSync(join(pages, '.vitepress/theme/index.mjs'), theme)
}

/** @returns {Promise<void>} */
async function main() {
  const { base } = parseArgs({ options: { base: { type: 'string', default: '/' } } }).values
  if (!/^\/([\w.-]+\/)*$/.test(base)) throw new Error('--base must begin and end with a slash, such as /etalon/')
  installGenerator()
  const vitepress = await import('vitepress')
  const pages = mkdtempSync(join(site, 'pages-'))
  try {
    await writeProject(pages, base)
    await vitepress.build(pages)
  } finally {
    rmSync(pages, { recursive: true })
  }
  const broken = brokenLinks(outDir, base)
  if (broken.length > 0) throw new Error(`broken links:\n${broken.join('\n')}`)
  process.stderr.write('the site is in dist/site\n')
}

await main().catch((error) => {
  process.stderr.write(`${error.message}\n`)
  process.exitCode = 1
})
