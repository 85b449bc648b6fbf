import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { readBuiltFile } from '../../../src/apps/code/built-file.ts'
import { LocalCluster } from '../../../src/node/cluster/local-cluster.ts'
import { loadContracts } from '../../../src/node/config/contract-modules.ts'
import { isInstalled, launchBrowser, violations } from '../../support/browser.ts'
import { inProcess, lastJson, type Outcome, temporaryFolder } from '../support.ts'

/** A stranger's contract on one replica, that of nmi, whose vote decides alone. The tests build on each other. */

const MARKUP = '<img src=x onerror=alert(1)>'
/** The pattern backtracks for ages on `SLOW`, so a host that ran it would hang. */
const SOURCE = `import { defineContract, Type, table } from 'etalon/contracts'
const notes = table('notes')
const word = Type.String({ maxLength: 100, pattern: '^(a+)+$' })
export default defineContract({
  name: 'notes',
  summary: '${MARKUP}',
  genesis: () => [{ key: 'notes/first', value: 'hello' }],
  methods: {
    add: {
      summary: '${MARKUP}',
      args: { word },
      handler(ctx, { word }) {
        notes.set(ctx.state, word, word)
        ctx.emit('notes/added', { word, text: '\\u001b[2J\\u0000' })
        return { quantity: { unit: 5 }, text: '\\u001b[2J${MARKUP}' }
      },
    },
    sweep: { roles: ['nmi'], kinds: ['admin'], cost: 400, handler: (ctx) => ctx.refuse('notes/no', '\\u001b[2J') },
  },
  queries: { all: { args: { word: Type.Optional(word) }, handler: (ctx) => notes.list(ctx, {}) } },
})`
const SLOW = JSON.stringify({ word: `${'a'.repeat(90)}b` })

const at = temporaryFolder()
let cluster: LocalCluster
let url: string
let hash: string
let transaction: string

const by = (organization: string, ...args: readonly string[]): Promise<Outcome> =>
  inProcess(...args, '--key', cluster.adminKeyFile(organization))

beforeAll(async () => {
  const parameters = { proposalCostMax: 300 }
  cluster = await LocalCluster.prepare({ folder: at('up'), replicas: 1, organizations: 4, parameters })
  url = (await cluster.start())[0]?.url ?? ''
  vi.stubEnv('ETALON_URL', url)
  vi.stubEnv('ETALON_GENESIS', at('up', 'genesis.json'))
  writeFileSync(at('notes.ts'), SOURCE)
  hash = String(lastJson(await inProcess('code', 'build', at('notes.ts'), '--out', at('notes.js'), '--json')).hash)
})

afterAll(async () => {
  vi.unstubAllEnvs()
  await cluster?.stop()
})

it('the CLI proposes a code file with Windows line endings under its original hash, and warns if a method costs more than the block limit', async () => {
  writeFileSync(at('windows.js'), `\ufeff${readFileSync(at('notes.js'), 'utf8').replaceAll('\n', '\r\n')}`)
  const outcome = await by('maker', 'org', 'propose', 'code', at('windows.js'), '--json')
  expect(lastJson(outcome)).toMatchObject({ hash, result: { proposal: 0 } })
  expect(outcome.stderr).toContain('warning: sweep costs 400, but the block limit is 300')
})

it("the CLI shows voters the hash of proposed code and each method's cost and permitted callers, and can save the code for review", async () => {
  const sweep = 'sweep: cost 400, called by an organization with the role nmi, by its admin'
  expect((await inProcess('org', 'proposals')).stdout).toMatch(new RegExp(`${hash}.*${sweep}`, 's'))
  expect(lastJson(await inProcess('org', 'proposals', '--json')).code).toMatchObject([{ hash, name: 'notes' }])
  expect((await inProcess('code', 'show', 'notes')).stderr).toContain('notes is not a deployed contract')
  await inProcess('code', 'show', '--proposal', '0', '--out', at('proposed.js'))
  expect(readBuiltFile(at('proposed.js'), 'contract').hash).toBe(hash)
  const vote = await by('nmi', 'org', 'vote', '0', '--approve', '--yes')
  expect([vote.exit, vote.stderr]).toEqual([0, expect.stringMatching(new RegExp(`${hash}.*${sweep}`, 's'))])
  for (const wanted of ['notes', hash])
    expect(lastJson(await inProcess('code', 'show', wanted, '--json'))).toMatchObject({ hash, version: '1.0.0' })
})

it.each([[['0'.repeat(64)]], [['--proposal', '7']], [['pki']]])(
  'etalon code show reports unknown code for %j',
  async (wanted) => {
    const outcome = await inProcess('code', 'show', ...wanted, '--out', at('none.js'), '--json')
    expect([lastJson(outcome).error, existsSync(at('none.js'))]).toMatchObject([{ code: 'code/unknown' }, false])
  },
)

it("the CLI's commands work with a deployed contract, and escape control characters in its output", async () => {
  const added = await by('maker', 'tx', 'submit', 'notes', 'add', '{"word":"aa"}', '--out', at('receipt.json'))
  transaction = /^transaction (\w+)/.exec(added.stdout)?.[1] ?? ''
  const expected: readonly (readonly [Outcome, string])[] = [
    [added, `\\u001b[2J${MARKUP}`],
    [await inProcess('verify', at('receipt.json')), 'notes/added'],
    [await inProcess('contracts', 'notes'), `code ${hash}`],
    [await inProcess('contracts', 'notes', 'add'), 'called by any organization; cost 10'],
    [await inProcess('query', 'notes', 'all', '--json'), '["aa","hello"]'],
    [await inProcess('state', 'notes/notes/aa'), '"aa"'],
    [await inProcess('events', '--from', '1'), 'notes/added'],
    [await inProcess('status', '--json'), hash],
    [await inProcess('export', '--format', 'csv', '--out', at('tables')), ''],
  ]
  for (const [{ exit, stdout, stderr }, text] of expected) {
    expect([exit, stdout], stderr).toEqual([0, expect.stringContaining(text)])
    expect(stdout + stderr).not.toContain('\u001b')
  }
})

it("the CLI evaluates a deployed contract's regular expression only in the sandbox", async () => {
  expect((await by('maker', 'tx', 'submit', 'notes', 'add', SLOW)).stderr).toContain('ran out of fuel')
  expect((await inProcess('query', 'notes', 'all', SLOW)).stderr).toContain('ran out of fuel')
})

it.skipIf(!isInstalled)('the dashboard shows the proposal, the contract and a call, and saves the code', async () => {
  const browser = await launchBrowser()
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  page.setDefaultTimeout(120_000)
  const shows = async (text: string): Promise<void> => {
    await page.getByText(text).first().waitFor()
    expect([await page.locator('img[src=x]').count(), await violations(page)]).toEqual([0, []])
  }
  await page.goto(`${url}/#/governance`)
  await page.locator('summary', { hasText: 'Meter Manufacturer: deploy notes 1.0.0' }).click()
  await page.getByText('Read the code').click()
  await shows('cost 400; nmi; admin')
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Save the code').click()])
  expect(readFileSync(await download.path(), 'utf8')).toBe(readFileSync(at('notes.js'), 'utf8'))
  await page.goto(`${url}/#/contracts/notes`)
  await page.getByText(MARKUP).first().waitFor()
  await shows('verified the proof and the hash')
  await page.goto(`${url}/#/transaction/${transaction}`)
  await shows('notes/added')
})

it('the CLI retires a deployed contract, and a restored backup of the ledger still replays', async () => {
  expect((await by('maker', 'org', 'propose', 'retire', 'notes')).stdout).toContain('proposal 1: retire notes')
  await by('nmi', 'org', 'vote', '1', '--approve')
  expect((await by('maker', 'tx', 'submit', 'notes', 'add', '{"word":"a"}')).stderr).toContain('runtime/unknown-')
  expect(lastJson(await inProcess('code', 'show', hash, '--json')).hash).toBe(hash)
  const config = ['--config', at('up', 'nmi', 'config.json')]
  await cluster.stop()
  expect((await inProcess('backup', ...config, '--out', at('backup'))).exit).toBe(0)
  rmSync(at('up', 'nmi', 'data'), { recursive: true })
  expect((await inProcess('restore', at('backup'), ...config)).exit).toBe(0)
  const replay = await inProcess('ledger', 'verify', '--replay', ...config, '--json')
  expect(lastJson(replay)).toMatchObject({ holds: true, replayed: true })
})

it('the CLI never imports a built file as a trusted module', async () => {
  await expect(loadContracts([at('windows.js')])).rejects.toThrow(
    'is a code file for the sandbox, not a trusted module',
  )
})
