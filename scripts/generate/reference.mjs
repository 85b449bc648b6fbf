// Writes the generated parts of docs/reference/, the pages with measured figures, and the Python client.
// `--check` writes nothing and fails if a page is stale.
import { readFileSync, writeFileSync } from 'node:fs'
import { setup } from '../setup.mjs'

// The generators import the compiled sources.
setup()

/** Makes a page from its current text, because the notes below the generated parts are not generated. */
const PAGES = {
  'docs/performance.md': async (text) => (await import('./reference-performance.mjs')).performancePage(text),
  'docs/explanation/contracts/fuel-worlds.md': async (text) =>
    (await import('./reference-worlds.mjs')).worldsPage(text),
  'bench/results/surveys/detection.svg': async () => (await import('./reference-worlds.mjs')).detectionChart(),
  ...(await import('./reference-cli.mjs')).CLI_PAGES,
  'docs/reference/etalon.1': async () => (await import('./reference-man.mjs')).manPage(),
  'docs/reference/errors.md': async (text) => (await import('./reference-errors.mjs')).errorsPage(text),
  'docs/reference/http-api.md': async () => (await import('./reference-api.mjs')).httpApiPage(),
  'docs/reference/limits.md': async () => (await import('./reference-limits.mjs')).limitsPage(),
  'docs/internals/bounds.md': async () => (await import('./reference-limits.mjs')).boundsPage(),
  'docs/reference/metrics.md': async () => (await import('./reference-api.mjs')).metricsPage(),
  'docs/reference/tables.md': async (text) => (await import('./reference-tables.mjs')).tablesPage(text),
  'clients/python/src/etalon/generated/contracts.py': async () =>
    (await import('./python-contracts.mjs')).contractsModule(),
  'clients/python/src/etalon/generated/remedies.py': async () =>
    (await import('./python-remedies.mjs')).remediesModule(),
}

const stale = []
for (const [path, pageOf] of Object.entries(PAGES)) {
  const url = new URL(`../../${path}`, import.meta.url)
  const current = readFileSync(url, 'utf8')
  const page = await pageOf(current)
  if (page === current) continue
  stale.push(path)
  if (!process.argv.includes('--check')) writeFileSync(url, page)
}
if (stale.length > 0 && process.argv.includes('--check')) {
  process.stderr.write(`stale pages: ${stale.join(', ')}; run \`npm run codegen\`\n`)
  process.exitCode = 1
}
