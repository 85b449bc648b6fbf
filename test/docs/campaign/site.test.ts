import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { promisify } from 'node:util'
import send from '@fastify/send'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { isInstalled, launchBrowser } from '../../support/browser.ts'

const BASE = '/etalon/'
const PAGES = [
  '',
  'docs/',
  'docs/how-to/recall-a-type.html',
  'docs/internals/consensus.html',
  'docs/reference/cli.html',
  'examples/warehouse/warehouse-mjs.html',
  'api/etalon/client/classes/EtalonClient.html',
]

const server = createServer(async (request, response) => {
  const path = new URL(request.url, 'http://localhost').pathname.slice(BASE.length - 1)
  const { statusCode, headers, stream } = await send(request, path, { root: 'dist/site' })
  stream.pipe(response.writeHead(statusCode, headers))
})
let home = ''

// The build fails on a broken link.
beforeAll(async () => {
  await promisify(execFile)(process.execPath, ['site/build.mjs', '--base', BASE])
  await once(server.listen(0, '127.0.0.1'), 'listening')
  home = `http://127.0.0.1:${server.address().port}${BASE}`
}, 1_800_000)
afterAll(() => server.close())

it('placeholders and braces stay text', async () => {
  const { createMarkdownRenderer } = await import('../../../site/node_modules/vitepress/dist/node/index.js')
  const { configOf } = await import('../../../site/config.mjs')
  const markdown = await createMarkdownRenderer('.', configOf({}).markdown)
  expect(markdown.render('<NAME><br>{{ a }} `{{ b }}` {c}')).toBe(
    '<p>&lt;NAME&gt;<br>&#123;&#123; a }} <code>&#123;&#123; b }}</code> {c}</p>\n',
  )
})

describe.skipIf(!isInstalled).each([1_200, 390])('at a width of %i pixels', (width) => {
  async function openPage() {
    const browser = await launchBrowser()
    onTestFinished(() => browser.close())
    const page = await browser.newPage({ viewport: { width, height: 800 } })
    const problems = []
    page.on('pageerror', ({ message }) => problems.push(message))
    page.on('console', (line) => line.type() === 'error' && problems.push(line.text()))
    await page.route(
      (url) => !url.href.startsWith(home),
      (route) => {
        problems.push(`requested ${route.request().url()}`)
        return route.abort()
      },
    )
    return { page, problems }
  }

  it('pages fit the screen, and load nothing from elsewhere', async () => {
    const { page, problems } = await openPage()
    for (const path of PAGES) {
      await page.goto(home + path, { waitUntil: 'networkidle' })
      expect(await page.locator('.vp-doc h1').count(), path).toBe(1)
      expect(await page.evaluate(() => document.documentElement.scrollWidth), path).toBeLessThanOrEqual(width)
    }
    expect(problems).toEqual([])
  })

  it('the search finds guides, errors, rules, API names and examples', async () => {
    const { page, problems } = await openPage()
    await page.goto(home, { waitUntil: 'networkidle' })
    for (const [words, path] of [
      ['recall a type', 'docs/how-to/recall-a-type.html'],
      ['ledger/corrupt', 'docs/reference/errors.html'],
      ['N2a', 'docs/internals/consensus.html#n2a-write'],
      ['defineLog', 'api/etalon/contracts/functions/defineLog.html'],
      ['warehouse', 'examples/warehouse/'],
    ]) {
      await page.getByRole('button', { name: 'Search', exact: true }).click()
      await page.locator('#localsearch-input').fill(words)
      await page.locator(`#localsearch-list a[href^="${BASE}${path}"]`).first().click()
      await page.waitForURL((url) => url.href.startsWith(home + path))
    }
    expect(problems).toEqual([])
  })
})
