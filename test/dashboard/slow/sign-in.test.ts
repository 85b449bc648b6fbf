import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, request, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { ed25519Signer } from '../../../src/client/keys.ts'
import { encryptSecret } from '../../../src/node/keys/encrypted-secret.ts'
import { isInstalled, launchCachingBrowser, violations } from '../../support/browser.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { overflowing, PHONE } from '../page-width.ts'

const NMI = 'National Metrology Institute'
const PREFIX = '/some/prefix'

let processes: RealNetwork
let browser: Browser
let proxy: Server
/** Everything that the browser has sent. */
let sent = ''
/** Paths that were refused, or requested outside the prefix. */
const failed: string[] = []

const append = () => processes.client(0).submit('logbook', 'append', { category: 'c', subject: 's', payload: 'p' })

function prefixProxy(target: string): Server {
  return createServer((incoming, response) => {
    const { url = '', method, headers } = incoming
    sent += JSON.stringify([url, headers])
    incoming.on('data', (part) => {
      sent += part
    })
    const forwarded = request(`${target}${url.slice(PREFIX.length)}`, { method, headers }, (answer) => {
      const { statusCode = 502 } = answer
      if (statusCode >= 400 || !url.startsWith(PREFIX)) failed.push(url)
      response.writeHead(statusCode, answer.headers).flushHeaders()
      answer.pipe(response)
    })
    forwarded.on('error', () => response.destroy())
    response.on('close', () => forwarded.destroy())
    incoming.pipe(forwarded)
  })
}

async function open(address: string): Promise<Page> {
  const page = await (await browser.newContext()).newPage()
  page.setDefaultTimeout(120_000)
  await page.goto(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}${PREFIX}/#/${address}`)
  await page.getByRole('heading', { name: 'Sign in' }).waitFor()
  return page
}

/** Expects that a new block appears by itself, and that the browser verifies its receipt. */
async function expectToRead(page: Page): Promise<void> {
  await page.getByText('As reported by the replica of National Metrology Institute').waitFor()
  const { height, transaction } = await append()
  await page.getByRole('link', { name: String(height), exact: true }).click()
  await page.locator(`a[href$="${transaction}"]`).click()
  await page.getByText('Your browser checked this receipt').waitFor()
  expect(await page.getByText('As reported by ').count()).toBe(0)
}

describe.skipIf(!isInstalled)('on a members-only dashboard behind a proxy,', () => {
  beforeAll(async () => {
    ;[processes, browser] = await Promise.all([
      RealNetwork.start(1, { api: { reads: 'members' }, processes: true }),
      launchCachingBrowser(),
    ])
    proxy = prefixProxy(processes.node(0).url).listen(0, '127.0.0.1')
    await once(proxy, 'listening')
  })

  afterAll(async () => {
    await browser?.close()
    proxy?.close()
    await processes?.close()
  })

  test('a reader signs in with a token, keeps following blocks after a lost connection, and signs out', async () => {
    const page = await open('blocks')
    const signIn = async (token: string): Promise<void> => {
      await page.getByLabel('Token').fill(token)
      await page.getByRole('button', { name: 'Sign in' }).click()
    }
    await signIn('wrong')
    await page.getByText('Not signed in: the bearer token is not known here').waitFor()
    expect(failed.splice(0)).toHaveLength(1)
    expect(await violations(page)).toEqual([])
    await page.setViewportSize(PHONE)
    expect(await overflowing(page)).toEqual([])
    await page.setViewportSize({ width: 1_280, height: 720 })
    const following = page.waitForResponse(/v1\/events/)
    await signIn(processes.token('nmi'))
    await following
    proxy.closeAllConnections()
    await expectToRead(page)
    await page.getByRole('button', { name: 'Menu' }).click()
    await page.getByRole('button', { name: 'Sign out' }).click()
    await page.getByRole('heading', { name: 'Sign in' }).waitFor()
    expect(await page.evaluate('sessionStorage.length + localStorage.length')).toBe(0)
    // The verifying client sends the token only after the replica has demanded it.
    expect(failed.filter((path) => !path.startsWith(`${PREFIX}/v1/transactions/`))).toEqual([])
    await page.close()
  })

  test('a member can sign in with a key file despite a wrong clock, and the private key never leaves the browser', async () => {
    const page = await open('blocks')
    await page.clock.setSystemTime(Date.now() - 3_600_000)
    const choose = (buffer: Buffer) =>
      page.getByLabel('key file').setInputFiles({ name: 'key.json', mimeType: 'application/json', buffer })
    await choose(Buffer.from('{}'))
    await page.getByText('this is not a member key file').waitFor()
    const file = readFileSync(processes.adminKeyFile('nmi'))
    await choose(file)
    await expectToRead(page)
    const { seed, publicKey } = JSON.parse(file.toString()) as { seed: string; publicKey: string }
    expect([sent.includes(publicKey), sent.includes(seed)]).toEqual([true, false])
    await page.close()
  })

  test('signing out ends the other tabs, and the pages in the back/forward cache', async () => {
    const page = await open('organizations')
    const [dashboard, bill] = [page.url(), new URL('verify.html', page.url()).href]
    await page.context().addInitScript(() =>
      addEventListener('pageshow', ({ persisted }) => {
        if (persisted) sessionStorage.setItem(`restored ${location.pathname.split('/').at(-1)}`, '')
      }),
    )
    // Playwright loses track of a page that returns from the cache, so the test asks the browser directly.
    const tab = await page.context().newCDPSession(page)
    const run = async (expression: string): Promise<unknown> =>
      (await tab.send('Runtime.evaluate', { expression, returnByValue: true }).catch(() => undefined))?.result.value
    const shown = () => expect.poll(() => run('document.body.innerText'), { timeout: 60_000 })
    const chooseFile = async (on: Page): Promise<void> => {
      const file = { name: 'private-bill.json', mimeType: 'application/json', buffer: Buffer.from('{}') }
      await on.locator('input[type=file]').first().setInputFiles(file)
      await on.getByText('private-bill.json').first().waitFor()
    }
    await page.getByLabel('Token').fill(processes.token('nmi'))
    await page.getByRole('button', { name: 'Sign in' }).click()
    await page.getByRole('cell', { name: NMI }).waitFor()
    const [copy] = await Promise.all([page.waitForEvent('popup'), page.evaluate('void open(location.href)')])
    await copy.getByRole('cell', { name: NMI }).waitFor()
    const billTab = await page.context().newPage()
    await billTab.goto(bill)
    await chooseFile(billTab)
    await copy.getByRole('button', { name: 'Menu' }).click()
    await copy.getByRole('button', { name: 'Sign out' }).click()
    for (const it of [copy, page]) await it.getByRole('heading', { name: 'Sign in' }).waitFor()
    await billTab.getByText('private-bill.json').first().waitFor({ state: 'detached' })
    await Promise.all([copy.close(), billTab.close()])

    // Chromium delivers the storage events that a cached page has missed, which a page must not rely on.
    await page.addInitScript(() => addEventListener('storage', (event) => event.stopImmediatePropagation()))
    await page.reload()
    await page.getByLabel('Token').fill(processes.token('nmi'))
    await page.getByRole('button', { name: 'Sign in' }).click()
    await page.getByRole('cell', { name: NMI }).waitFor()
    await page.goto(bill)
    await chooseFile(page)
    await page.goto(dashboard)
    await page.getByRole('button', { name: 'Menu' }).click()
    await page.getByRole('button', { name: 'Sign out' }).click()
    await page.getByRole('heading', { name: 'Sign in' }).waitFor()
    for (const [file, text] of [
      ['verify.html', 'Check a bill'],
      ['', 'Or use a member key file'],
    ] as const) {
      await run('history.back()')
      await expect.poll(() => run(`'restored ${file}' in sessionStorage`), { timeout: 60_000 }).toBe(true)
      await shown().toContain(text)
      expect(await run('document.body.innerText')).not.toMatch(/private-bill|National Metrology/)
    }
    expect(await run('JSON.stringify([sessionStorage, localStorage])')).not.toContain(processes.token('nmi'))
    await page.close()
  })

  test('an encrypted key file signs in, and its member gets the form again once it is retired', async () => {
    const admin = processes.client(0, 'nmi')
    const seed = new Uint8Array(32).fill(7)
    const { keyType, publicKey } = ed25519Signer(seed)
    const enrolled = await admin.submit('identity', 'enroll', { name: 'reader', keyType, publicKey, kind: 'client' })
    expect(enrolled.code).toBe('')
    const key = { format: 'etalon-member-key-1', organization: 'nmi', keyType, seed: '07'.repeat(32) }
    const buffer = Buffer.from(JSON.stringify(encryptSecret(JSON.stringify(key), 'sch\u00f6ne Waage')))
    const page = await open('organizations')
    await page.getByLabel('key file').setInputFiles({ name: 'key.json', mimeType: 'application/json', buffer })
    const unlock = async (passphrase: string): Promise<void> => {
      await page.getByLabel('Passphrase').fill(passphrase)
      await page.getByRole('button', { name: 'Unlock' }).click()
    }
    await unlock('wrong')
    await page.getByText('wrong passphrase for this key file').waitFor()
    await unlock('scho\u0308ne Waage')
    await page.getByRole('cell', { name: NMI }).waitFor()
    await admin.submit('identity', 'retire', { name: 'reader' })
    await page.getByRole('link', { name: 'Governance' }).first().click()
    await page.getByText('Not signed in: the key is retired').waitFor()
    expect(await page.getByText(NMI).count()).toBe(0)
    expect(await page.evaluate('sessionStorage.length')).toBe(0)
    await page.close()
  })
})
