import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { afterAll, beforeAll, describe, it, onTestFailed, onTestFinished } from 'vitest'
import { hasClang } from '../../support/clang.ts'
import { followPage } from '../../support/pages.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { Terminal } from '../../support/terminal.ts'

/** The worked examples of the contract pages, command by command, against a network of four replica processes. */

const PAGES = 'docs/explanation/contracts'
/** Pages without an example, and the one that fuel.test.ts runs after its fleet has joined. */
const WITHOUT: readonly string[] = ['fuel-worlds.md', 'fuel.md']
const IN_C = 'docs/how-to/run-compiled-software.md'
/** How-tos that need no network of their own. */
const HOW_TOS: readonly string[] = ['docs/how-to/bring-your-own-algorithm.md', IN_C]
/** Changes who takes part, so it comes last. */
const LAST = 'governance.md'

const pages = readdirSync(PAGES)
  .filter((page) => page.endsWith('.md') && !WITHOUT.includes(page))
  .sort((a, b) => Number(a === LAST) - Number(b === LAST) || (a < b ? -1 : 1))

describe('worked examples', () => {
  let processes: RealNetwork
  let folder: string
  let failed = false
  let keys: string
  let environment: Record<string, string>

  beforeAll(async () => {
    processes = await RealNetwork.start(4, { processes: true })
    folder = mkdtempSync(join(tmpdir(), 'etalon-examples-'))
    const genesis = join(folder, 'genesis.json')
    writeFileSync(genesis, JSON.stringify(processes.genesis))
    const [first] = processes.genesis.organizations
    keys = dirname(dirname(processes.adminKeyFile(first?.id ?? '')))
    environment = {
      ETALON_URL: [0, 1, 2, 3].map((id) => processes.node(id).url).join(' '),
      ETALON_GENESIS: genesis,
    }
  })

  afterAll(async () => {
    await processes.close(failed)
    rmSync(folder, { recursive: true, force: true })
  })

  it.for([...HOW_TOS, ...pages.map((page) => join(PAGES, page))])('in %s run as shown', async (page, { skip }) => {
    skip(page === IN_C && !hasClang, 'clang-19 is not installed')
    const cwd = join(folder, page)
    mkdirSync(join(cwd, '.etalon'), { recursive: true })
    symlinkSync(keys, join(cwd, '.etalon', 'up'))
    symlinkSync(resolve('examples'), join(cwd, 'examples'))
    const shell = new Terminal(cwd, environment)
    onTestFinished(() => shell.close())
    onTestFailed(() => {
      failed = true
    })
    await followPage(page, shell)
  })
})
