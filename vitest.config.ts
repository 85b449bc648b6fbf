import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { defineConfig, type Plugin, type TestProjectInlineConfiguration } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'

const at = (path: string): string => fileURLToPath(new URL(path, import.meta.url))
const SOURCE = new RegExp(`^${at('.')}((?:src|bench)/.*)\\.[jt]s$`)

/**
 * Runs the compiled program instead of the sources, which halves the time to load it. `npm test` compiles first and
 * sets the variable. Without it, as in `npx vitest`, the sources run.
 */
const compiled: Plugin = {
  name: 'compiled-sources',
  enforce: 'pre',
  async resolveId(path, importer, options) {
    if (process.env.ETALON_TEST_COMPILED !== '1' || !/^(\.|\/|etalon)/.test(path)) return undefined
    const found = await this.resolve(path, importer, { ...options, skipSelf: true })
    const [, name] = SOURCE.exec(found?.id ?? '') ?? []
    return name === undefined ? undefined : at(`dist/${name}.js`)
  },
}

/** Tests that replace modules, which works with sources only, and in a process of their own. */
const MOCKING = ['test/node/tracing-missing.test.ts', 'test/cli/pending.test.ts']

/** Tests that need the released builds or the registry. Only `npm run test:releases` runs them. */
const RELEASES = 'test/releases/**/*.test.ts'

/** Repeats the upgrade from an older release. Only the campaigns run it. */
const OLDER_UPGRADE = 'test/releases/upgrade-older.test.ts'

/** The files of `npm run test:long`, longest first. */
const LONG = [
  'process/journeys',
  'apps/gateway/in-postgres',
  'process/gateways',
  'process/gateway',
  'process/feed',
  'apps/gateway/sharing',
  'apps/benchmark/command',
  'apps/benchmark/hosts',
  'apps/benchmark/load',
  'process/reconfiguration',
  'dashboard/dashboard',
  'process/snapshot-join',
  'process/up',
  'process/up-module',
  'process/one-rule',
  'process/total-crash',
  'process/storage-faults',
  'process/recovery',
  'process/paused-follower',
  'process/leader-crash',
  'interface-check',
  'types',
  'replica/old-copy',
  'node/api/generated-requests',
  'process/wrong-clock',
  'process/live-backup',
  'process/outcome-unknown',
  'cli/meter-lists',
  'apps/export/export',
].map((name) => `test/${name}.test.ts`)

/** Files that only `npm run test:campaigns` runs: searches, and planted changes that the replay must find. */
const CAMPAIGNS = ['history/planted', 'sim/adversary', 'sim/command'].map((name) => `test/${name}.test.ts`)

/** Files in the folders of `npm run test:quick` that it leaves out, because each takes many seconds. */
const SLOW = [
  'test/consensus/{histories,standing}.test.ts',
  'test/contracts/{privacy,sealed,fuel/worlds}.test.ts',
  'test/base/crypto/paillier.test.ts',
  'test/ledger/{on-disk,snapshot,transaction-index}.test.ts',
  'test/consensus/specification/pitfalls-network.test.ts',
  'test/replica/{bounds,lost-disk,reconfiguration,recovery,snapshot,snapshot-transfer,twin}.test.ts',
]

/** Files that take long. All workers would wait for them if they started last. */
const FIRST = [
  ...LONG,
  'test/dashboard/',
  'test/process/',
  'test/examples/',
  'test/interface',
  'planted',
  'test/model/',
]

/** Files whose searches are larger in `npm run test:campaigns`. */
const searches = (): string[] =>
  readdirSync(at('test'), { recursive: true, encoding: 'utf8' })
    .map((name) => `test/${name}`)
    .filter((path) => path.endsWith('.test.ts') && readFileSync(at(path), 'utf8').includes('/support/search.js'))

const project = (name: string, test: TestProjectInlineConfiguration['test']) => ({
  extends: true as const,
  plugins: [compiled],
  test: { ...test, name },
})

/** @param tier set by scripts/run.mjs. Without one, any file of this checkout can run. */
function projectsOf(tier = ''): TestProjectInlineConfiguration[] {
  if (tier === 'releases') return [project('releases', { include: [RELEASES], exclude: [OLDER_UPGRADE] })]
  if (tier === 'more-releases') return [project(tier, { include: [RELEASES], exclude: ['**/upgrade.test.ts'] })]
  if (tier === 'long') return [project('long', { include: LONG })]
  // A search at its full size takes minutes on an idle machine.
  if (tier === 'searches') return [project(tier, { include: [...CAMPAIGNS, ...searches()], testTimeout: 6_000_000 })]
  const leftOut = { quick: [...LONG, ...SLOW], short: [...LONG, ...CAMPAIGNS] }[tier] ?? []
  // One project, because each one starts its own workers, which load the program again.
  const exclude = [...MOCKING, RELEASES, ...leftOut]
  return [
    project('checkout', { include: ['test/**/*.test.ts'], exclude }),
    { extends: true, test: { name: 'mocking', include: MOCKING, isolate: true } },
  ]
}

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number =>
      [...FIRST, ''].findIndex((part) => moduleId.includes(part))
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
    setupFiles: ['src/base/polyfill.ts', 'test/support/loopback-only.ts'],
    reporters: ['default', './test/support/count-reporter.ts'],
    // A hung test must end at some time. No test may fail because the machine is slow.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    pool: 'forks',
    // Tests of networks wait for half of their time.
    maxWorkers: 4,
    sequence: { sequencer: LongestFirst },
    // Files share processes, so that each process loads the program once.
    isolate: false,
    server: { deps: { external: [/\/dist\/(src|bench)\//] } },
    projects: projectsOf(process.env.ETALON_TEST_TIER),
  },
})
