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

/** Tests of code that runs in the process of the test. */
const CODE =
  'test/{api,attack,base,chain,cli,client,codec,consensus,contracts,crypto,formats,history,ledger,node,p2p,protocol,replica,rooms,verify}/**/*.test.ts'

/** Tests that replace modules, which works with sources only, and in a process of their own. */
const MOCKING = 'test/node/tracing.test.ts'

/** Tests that have the same result on every version of Node. CI runs them on one version. */
const PORTABLE = 'test/{{docs,model,sim}/**/*,history/planted}.test.ts'

/** Tests that need the released builds or the registry. Only `npm run test:releases` runs them. */
const RELEASES = 'test/releases/**/*.test.ts'

const project = (name: string, test: TestProjectInlineConfiguration['test']) => ({
  extends: true as const,
  plugins: [compiled],
  test: { ...test, name },
})

/** Files that take minutes, most of which they wait. All workers would wait for them if they started last. */
const LONG = /test\/(process\/journeys|docs\/examples)\.test\.ts$/

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files)
    const isLong = ({ moduleId }: TestSpecification): boolean => LONG.test(moduleId)
    return [...sorted.filter(isLong), ...sorted.filter((file) => !isLong(file))]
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
    setupFiles: ['src/base/polyfill.ts'],
    reporters: ['default', './test/support/count-reporter.ts'],
    // A hung test must end at some time. No test may fail because the machine is slow.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    pool: 'forks',
    // Tests of processes wait for most of their time.
    maxWorkers: 3,
    sequence: { sequencer: LongestFirst },
    // Files share processes, so that each process loads the program once.
    isolate: false,
    server: { deps: { external: [/\/dist\/(src|bench)\//] } },
    projects:
      process.env.ETALON_TEST_RELEASES === '1'
        ? [project('releases', { include: [RELEASES] })]
        : [
            project('code', { include: [CODE], exclude: [MOCKING, PORTABLE] }),
            project('portable', { include: [PORTABLE] }),
            project('processes', { include: ['test/**/*.test.ts'], exclude: [CODE, PORTABLE, MOCKING, RELEASES] }),
            { extends: true, test: { name: 'mocking', include: [MOCKING], isolate: true } },
          ],
  },
})
