import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { RELEASES } from '../../../scripts/releases.mjs'
import { buildCode } from '../../../src/apps/code/build.js'
import { SHORT, statement } from '../../support/statements.js'
import { fourPorts, packBuilt, run } from '../installs.js'
import { hasWine, Wine } from './wine.js'

const PACKAGE = 'node_modules/etalon'
const MAIN = `${PACKAGE}/dist/bundle/cli/main.js`
/** Beside other tests, npm and Wine run up to ten times slower than alone. */
const TIMEOUT_MS = 1_800_000

describe.skipIf(!hasWine)('the package under Wine', { timeout: TIMEOUT_MS }, () => {
  let folder: string
  let wine: Wine
  const at = (path: string): string => join(wine.work, path)
  const attempt = (line: string) => wine.start(MAIN, ...line.split(' ')).ended

  async function etalon(line: string): Promise<string> {
    const { exit, printed } = await attempt(line)
    expect(exit, printed).toBe(0)
    return printed
  }

  /** Starts a network that runs until the test ends. */
  async function startUp(options: string) {
    onTestFinished(() => wine.endPrograms())
    return wine.start(MAIN, 'up', ...options.split(' '), '--port', `${await fourPorts()}`)
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'etalon-windows-'))
    wine = new Wine(join(folder, 'wine'))
    writeFileSync(at('package.json'), '{ "type": "module" }')
    const options = ['--os=win32', '--cpu=x64', '--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline']
    await run(wine.work, 'npm', 'install', ...options, await packBuilt(folder))
    cpSync(`test/fixtures/${RELEASES.at(-1)}`, at('stored'), { recursive: true })
  }, TIMEOUT_MS)

  afterAll(() => {
    wine?.stop()
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  })

  it('runs a fuel survey', async () => {
    writeFileSync(at('statement.csv'), statement())
    expect(await etalon('fuel survey statement.csv')).toMatch(new RegExp(`^lead .* ${SHORT}, `, 'm'))
  })

  it('verifies a receipt and a ledger from Linux, and restores a backup', async () => {
    const genesis = '--genesis stored\\network\\genesis.json'
    expect(await etalon(`verify stored\\receipts\\fuel-inspection.json ${genesis}`)).toMatch(/^valid\n/)
    expect(await etalon(`verify stored\\network\\nmi\\data ${genesis}`)).toContain('the ledger is valid')
    rmSync(at('stored/network/notified/data'), { recursive: true })
    expect(await etalon('restore stored\\backup --config stored\\network\\notified\\config.json')).toContain('restored')
  })

  it('rejects a key file outside the user profile because other users can read it, and suggests an icacls command', async () => {
    cpSync(at('stored/network/nmi/admin.key.json'), at('../../../open.key.json'))
    const { exit, printed } = await attempt('keys show C:\\open.key.json')
    expect([exit, printed]).toEqual([1, expect.stringMatching(/keys\/too-open.*icacls "C:\\open\.key\.json"/s)])
  })

  it("runs the demo, and verifies the charging session file that the demo's gateway writes", async () => {
    const up = await startUp('--replicas 1 --data demo')
    await up.until(() => existsSync(at('demo/session.json')))
    const verdict = await etalon('verify demo\\session.json --genesis demo\\genesis.json --session --billed 18.432kWh')
    expect(verdict).toContain('the bill matches')
  })

  it('shuts down a replica gracefully, and starts it again', async () => {
    const line = `up --replicas 1 --no-demo --for 1s --data again --port ${await fourPorts()}`
    await etalon(line)
    await etalon(line)
    expect(readFileSync(at('again/replicas.log'), 'utf8').match(/stopped in order/g)).toHaveLength(2)
  })

  it('builds a contract with the same hash as on Linux, and runs it on a network', async () => {
    const source = 'examples/own-contract/contract.ts'
    const { hash } = await buildCode(source)
    expect(await etalon(`code build ${PACKAGE}/${source} --out weights.js`)).toContain(hash)
    const up = await startUp('--module weights.js --no-demo')
    await up.until(() => /dashboard +\S+\n/.test(up.printed()))
    const [, url] = /dashboard +(\S+)\n/.exec(up.printed()) ?? []
    expect(url, up.printed()).toBeDefined()

    const weight = JSON.stringify({ id: 'kg-7', nominalGram: 1_000, accuracyClass: 'F1' })
    const signer = '--key .etalon\\up\\maker\\admin.key.json'
    expect(await etalon(`tx submit weights register ${weight} ${signer}`)).toContain('weights/registered')
    const program = readFileSync('examples/submit.mjs', 'utf8').replace(/urls: \[.*\]/, `urls: ['${url}']`)
    writeFileSync(at('submit.mjs'), program)
    const library = await wine.start('submit.mjs').ended
    expect(library).toEqual({ exit: 0, printed: expect.stringMatching(/^final at height \d+: done\n$/) })

    const page = await (await fetch(`${url}`)).text()
    expect((await fetch(`${url}${/src="\.(\/assets\/[^"]+)"/.exec(page)?.[1]}`)).status).toBe(200)
    expect(await etalon('doctor .etalon\\up\\nmi\\config.json')).toMatch(/^WARNING +system +on Windows/m)
  })
})
