import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { extname, join } from 'node:path'
import { promisify } from 'node:util'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { anchoredRecords, EtalonClient, parseGenesis, readMemberKey } from '../../../src/entries/client.ts'
import { LocalCluster } from '../../../src/node/cluster/local-cluster.ts'
import { isInstalled, launchBrowser } from '../../support/browser.ts'

const run = promisify(execFile)
const ENTRY = { category: 'note', subject: 'meter-17', payload: 'seal replaced' }

const folder = mkdtempSync(join(tmpdir(), 'etalon-examples-'))
const network = join(folder, 'network')
const records = join(folder, 'records')
const genesisPath = join(network, 'genesis.json')
const environment = { ...process.env, ETALON_NETWORK: network }

/** The replica of examples/embedded-node.mjs, which the other examples use. */
let replica: ChildProcess
let url: string
/** Serves the checkout to browsers. */
let site: Server
let origin: string

const example = (name: string, ...args: readonly string[]) =>
  run(process.execPath, [`examples/${name}`, ...args], { env: environment })

function clientOf(organization: string): EtalonClient {
  const identity = readMemberKey(readFileSync(join(network, organization, 'admin.key.json'), 'utf8'))
  return new EtalonClient({ genesis: parseGenesis(readFileSync(genesisPath, 'utf8')), identity, urls: [url] })
}

/** Resolves with the first match in the output of a process, which continues to run. */
function printed(child: ChildProcess, pattern: RegExp): Promise<RegExpExecArray> {
  return new Promise((resolve, reject) => {
    let text = ''
    child.stdout?.on('data', (chunk) => {
      text += chunk
      const match = pattern.exec(text)
      if (match !== null) resolve(match)
    })
    child.once('exit', () => reject(new Error(`the process ended without ${pattern}: ${text}`)))
  })
}

beforeAll(async () => {
  await run(process.execPath, ['scripts/build/pack.mjs', 'client', join(folder, 'dist/client-package')])
  const types: Readonly<Record<string, string>> = { '.html': 'text/html', '.js': 'text/javascript' }
  site = createServer((request, response) => {
    const { pathname } = new URL(request.url ?? '', 'http://localhost')
    const path = join(pathname.startsWith('/examples/') ? '.' : folder, pathname)
    const type = types[extname(path)] ?? 'application/json'
    if (existsSync(path)) response.writeHead(200, { 'content-type': type }).end(readFileSync(path))
    else response.writeHead(404).end()
  })
  await once(site.listen(0, 'localhost'), 'listening')
  origin = `http://localhost:${(site.address() as AddressInfo).port}`

  await LocalCluster.prepare({ folder: network, replicas: 1, organizations: 4 })
  const configPath = join(network, 'nmi/config.json')
  const config = JSON.parse(readFileSync(configPath, 'utf8')) as { readonly api: object }
  writeFileSync(configPath, JSON.stringify({ ...config, api: { ...config.api, origins: [origin] } }))
  replica = spawn(process.execPath, ['examples/embedded-node.mjs', network], { stdio: ['ignore', 'pipe', 'inherit'] })
  url = (await printed(replica, /replica at (\S+),/))[1] ?? ''
})

afterAll(() => {
  replica.kill('SIGKILL')
  site.close()
  rmSync(folder, { recursive: true })
})

describe('anchor-batch.mjs', () => {
  it('anchors each record exactly once, even if the script is killed and run again', async () => {
    await example('meter.mjs', 'station-1', records, '3')
    const killed = spawn(process.execPath, ['examples/anchor-batch.mjs', 'station-1', records], { env: environment })
    await printed(killed, /anchoring T1 to T3/)
    killed.kill('SIGKILL')
    await example('meter.mjs', 'station-1', records, '2')
    await example('anchor-batch.mjs', 'station-1', records)
    expect((await example('anchor-batch.mjs', 'station-1', records)).stdout).toBe('')
    const counters: number[] = []
    for await (const { data } of anchoredRecords(clientOf('nmi'), 'station-1')) {
      const { firstCounter, lastCounter } = data as { readonly firstCounter: number; readonly lastCounter: number }
      for (let counter = lastCounter; counter >= firstCounter; counter--) counters.push(counter)
    }
    expect(counters).toEqual([5, 4, 3, 2, 1])
    expect(readdirSync(records).filter((name) => name.endsWith('.proof.json'))).toHaveLength(5)
  })
})

describe('inspector.mjs', () => {
  const inspect = (name: string) =>
    example('inspector.mjs', genesisPath, join(records, name), join(records, 'T2.ocmf.proof.json'))

  it('accepts a record that anchor-batch.mjs anchored', async () => {
    expect((await inspect('T2.ocmf')).stdout).toMatch(/^VALID\n.*\ninstrument {2}station-1\n/)
  })

  it('rejects a record that does not match the proof', async () => {
    await expect(inspect('T3.ocmf')).rejects.toMatchObject({ code: 1, stdout: expect.stringMatching(/^NOT VALID\n/) })
  })
})

describe('fuel-app.mjs', () => {
  it('registers a refuel that counts as evidence, and prints the ranking', async () => {
    const [nmi, utility] = [clientOf('nmi'), clientOf('utility')]
    await nmi.submit('fuel', 'openRegion', { region: 'north', country: 'br' })
    await utility.submit('fuel', 'registerStation', { station: 'market', region: 'north' })
    await utility.submit('fuel', 'registerDispenser', { dispenser: 'market-1', station: 'market' })
    await nmi.submit('fuel', 'analyse', { region: 'north' })
    const { stdout } = await example('fuel-app.mjs', 'market-1', 'north')
    expect(stdout).toMatch(/ measured 29\.75 L at market-1: counted\n1\. market-1: inconclusive, 0 readings\n$/)
    expect(await nmi.query('fuel', 'dispenser', { dispenser: 'market-1' })).toMatchObject({ counted: 1 })
  })
})

describe.skipIf(!isInstalled)('widget.html', () => {
  let browser: Browser

  beforeAll(async () => {
    browser = await launchBrowser()
  })

  afterAll(() => browser.close())

  /** Opens the widget, and submits a transaction when it waits for the next block. */
  async function open(prepare: (page: Page) => Promise<unknown> = async () => undefined): Promise<Page> {
    const page = await browser.newPage()
    page.setDefaultTimeout(120_000)
    await prepare(page)
    const waits = page.waitForRequest(/\/v1\/blocks\//)
    await page.goto(`${origin}/examples/widget.html?genesis=/network/genesis.json&replica=${url}`)
    await waits
    await clientOf('maker').submit('logbook', 'append', ENTRY)
    return page
  }

  it('shows a block that the browser verified', async () => {
    const page = await open()
    await page.getByText(/^Block \d+ is signed by 1 of 1 replicas$/).waitFor()
    expect(await page.getByRole('listitem').first().textContent()).toMatch(/^logbook\/appended/)
  })

  it('reports a block that was modified in transit', async () => {
    const page = await open((opened) =>
      opened.route('**/v1/blocks/**', async (route) => {
        const response = await route.fetch()
        await route.fulfill({ response, body: (await response.text()).replace('"done"', '"refused"') })
      }),
    )
    await page.getByText(/^Not verified: block \d+: /).waitFor()
    expect(await page.getByRole('listitem').count()).toBe(0)
  })

  it('uses a browser build of the client that can also submit transactions through a channel', async () => {
    const page = await browser.newPage()
    page.setDefaultTimeout(120_000)
    await page.goto(`${origin}/examples/widget.html`)
    const files = [genesisPath, join(network, 'maker/admin.key.json')].map((path) => readFileSync(path, 'utf8'))
    // As a text, because the test runner would replace the import.
    const kind = await page.evaluate(`(async ([genesis, key]) => {
      const { EtalonClient, parseGenesis, readMemberKey } = await import('/dist/client-package/browser.js')
      const client = new EtalonClient({ genesis: parseGenesis(genesis), identity: readMemberKey(key), urls: ['${url}'] })
      const channel = await client.channel()
      return (await channel.submit(await client.encode('logbook', 'append', ${JSON.stringify(ENTRY)}))).kind
    })(${JSON.stringify(files)})`)
    expect(kind).toBe('final')
  })
})

describe('embedded-node.mjs', () => {
  it('reports final blocks, and shuts down gracefully', async () => {
    const reported = printed(replica, /^final height \d+: 1 transactions$/m)
    await clientOf('nmi').submit('logbook', 'append', ENTRY)
    await reported
    replica.kill('SIGTERM')
    expect(await once(replica, 'exit')).toEqual([0, null])
  })
})
