import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { WORKER_FLAGS } from './test/support/worker-flags.ts'

const at = (path: string): string => fileURLToPath(new URL(path, import.meta.url))
/** Node loads these files itself, twice as fast as Vite does. Tests and examples go through Vite, which has their aliases. */
const NATIVE = new RegExp(`^${RegExp.escape(at('.'))}(?:src|bench|spec|dist)/`)

/** Returns the pattern of the tests in all folders with a name. That name decides when they run (CONTRIBUTING.md). */
const testsIn = (folder: string): string => `test/**/${folder}/**/*.test.ts`

const SLOW = testsIn('slow')
const CAMPAIGN = testsIn('campaign')
const RELEASES = testsIn('releases')
/** These replace modules, which works only through Vite, and in a process of their own. */
const ISOLATED = testsIn('isolated')

/** Returns the test files whose source matches a pattern. */
const testsWith = (pattern: RegExp): string[] =>
  readdirSync(at('test'), { recursive: true, encoding: 'utf8' })
    .map((name) => `test/${name}`)
    .filter((path) => path.endsWith('.test.ts') && pattern.test(readFileSync(at(path), 'utf8')))

/** Files whose searches are larger in `npm run test:campaigns`. */
const searches = (): string[] => testsWith(/\/support\/search\.ts/)
/** Files that run the commands of a page, for `npm run docs:refresh`. */
const pages = (): string[] => testsWith(/\/support\/(pages|journey)\.ts/)

const project = (name: string, test: TestProjectInlineConfiguration['test']) => ({
  extends: true as const,
  test: { ...test, name, server: { deps: { external: [NATIVE] } } },
})

/** @param tier set by scripts/run.mjs. Without one, any file of this checkout can run. */
function projectsOf(tier = ''): TestProjectInlineConfiguration[] {
  if (tier === 'releases') return [project(tier, { include: [RELEASES], exclude: [CAMPAIGN] })]
  if (tier === 'more-releases')
    return [project(tier, { include: [RELEASES], exclude: ['**/{upgrade,fuel-evidence,observer-how-to}.test.ts'] })]
  if (tier === 'long') return [project(tier, { include: [SLOW] })]
  if (tier === 'pages') return [project(tier, { include: pages(), exclude: [CAMPAIGN] })]
  // A search at its full size takes minutes on an idle machine.
  if (tier === 'searches')
    return [project(tier, { include: [CAMPAIGN, ...searches()], exclude: [RELEASES], testTimeout: 6_000_000 })]
  const leftOut = tier === 'short' ? [SLOW, CAMPAIGN] : []
  // One project, because each one starts its own workers, which load the program again.
  return [
    project('checkout', { include: ['test/**/*.test.ts'], exclude: [ISOLATED, RELEASES, ...leftOut] }),
    { extends: true, test: { name: 'isolated', include: [ISOLATED], isolate: true } },
  ]
}

/** These folders have the longest files. All workers would wait for them if they started last. */
const FIRST = /\/test\/(process|dashboard|stored|history|apps\/benchmark)\//

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (FIRST.test(moduleId) ? 0 : 1)
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b))
  }
}

export default defineConfig({
  // Examples import the package by its name. Tests run them on the sources.
  resolve: {
    alias: [
      { find: /^etalon\/contracts$/, replacement: at('src/contracts/index.ts') },
      { find: /^etalon$/, replacement: at('src/index.ts') },
    ],
  },
  test: {
    globalSetup: 'scripts/release/unpack-fixtures.mjs',
    setupFiles: ['test/support/loopback-only.ts', 'test/support/worker-flags.ts'],
    reporters: ['minimal', './test/support/progress-reporter.ts', './test/support/count-reporter.ts'],
    // A hung test must end at some time. No test may fail because the machine is slow.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    pool: 'forks',
    execArgv: WORKER_FLAGS,
    // Tests of networks wait for half of their time.
    maxWorkers: Number(process.env.ETALON_TEST_WORKERS ?? 4),
    sequence: { sequencer: LongestFirst },
    // Files share processes, so that each process loads the program once.
    isolate: false,
    // A shared server would load the sources natively for the isolated tests too.
    sharedViteServer: false,
    projects: projectsOf(process.env.ETALON_TEST_TIER),
  },
})
