import type { Browser, BrowserContextOptions, Page } from 'playwright-core'
import decodeQR from 'qr/decode.js'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { isInstalled, launchBrowser, violations } from '../../support/browser.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { overflowing, PHONE } from '../page-width.ts'

const DAY_MS = 86_400_000
const STATE = '**/v1/state/**'
/** Days as an authority in São Paulo enters them. */
const on = (day: string) => {
  const sinceMs = Date.parse(`${day}T00:00-03:00`)
  return { sinceMs, latestMs: sinceMs + DAY_MS - 1 }
}
const PASS = { ...on('2025-03-04'), passed: true, untilMs: on('2091-01-01').sinceMs }

describe.skipIf(!isInstalled)("without signing in, an instrument's page", () => {
  let network: RealNetwork
  let browser: Browser

  const submit = async (method: string, args: object) =>
    expect(await network.client(0, 0).submit('pki', method, args as never)).toMatchObject({ code: '' })
  const addressOf = (id: string) => `${network.node(0).url}/#/instrument/${encodeURIComponent(id)}`
  const says = (page: Page, name: string) => page.getByRole('heading', { level: 1, name, exact: true }).waitFor()

  async function verified(instrument: string, isPublic = true): Promise<void> {
    await submit('enter', { instrument, type: 'scale', serial: '0042', place: 'north/7', public: isPublic })
    await submit('inspect', { instrument, ...PASS })
  }

  async function open(id: string, options: BrowserContextOptions = {}): Promise<Page> {
    const page = await browser.newPage({ viewport: PHONE, ...options })
    onTestFinished(() => page.close())
    page.setDefaultTimeout(60_000)
    await page.clock.install()
    await page.goto(addressOf(id))
    return page
  }

  beforeAll(async () => {
    const api = { reads: 'members', publicInstruments: true }
    ;[network, browser] = await Promise.all([RealNetwork.start(1, { api }), launchBrowser()])
    await verified('nmi::1')
  })

  afterAll(async () => {
    await browser?.close()
    await network?.close()
  })

  test('follows a rejection, a repair, a withdrawal and a suspension', async () => {
    const instrument = 'nmi::2'
    await verified(instrument)
    const page = await open(instrument)
    const then = async (method: string, args: object, headline: string) => {
      await submit(method, { instrument, ...args })
      await page.clock.fastForward(5_000)
      await says(page, headline)
    }
    await says(page, 'Verified until Dec 31, 2090')
    await then('inspect', { ...on('2025-06-02'), passed: false, errorPpm: -21_000 }, 'Must not be used: rejected')
    await page.getByText('It failed an inspection on Jun 2, 2025.').waitFor()
    await submit('license', { repairer: 'nmi::R', kinds: ['scale'], sinceMs: 0, untilMs: PASS.untilMs })
    const repair = { ...on('2025-06-03'), repairer: 'nmi::R', seals: ['R-7'] }
    await then('repair', repair, 'Repaired: may be used while it awaits verification')
    const { value } = await network.client(0, 0).state(`pki/instruments/${instrument}`)
    const entry = (value as { history: { event: string }[] }).history.findIndex(({ event }) => event === 'repaired')
    await then('withdrawEntry', { entry, reason: 'another scale' }, 'Must not be used: rejected')
    await then('suspend', { case: 'AZ-17', reason: 'complaint' }, 'Must not be used: suspended')

    await page.getByRole('row', { name: /^(Case )?AZ-17/ }).waitFor()
    const history = page.getByRole('region', { name: 'History' })
    expect((await history.locator('strong').allTextContents()).map((it) => it.trim())).toEqual([
      ...['suspended', 'entry withdrawn', 'registered', 'repaired (withdrawn)', 'rejected', 'passed'],
    ])
    expect(await history.locator('s').last().textContent()).toContain('Repairer nmi::R; Seals R-7')
    expect(await history.textContent()).toMatch(/Error -2\.10\s%/)
    expect(await history.textContent()).toContain(network.genesis.organizations[0].name)
    expect(await page.locator('h2').allTextContents()).toEqual(['Instrument', 'Open cases', 'History'])
    expect([await overflowing(page), await violations(page)]).toEqual([[], []])
  })

  test('shows a spot check, and why a repair has not revived an expired instrument', async () => {
    const [instrument, repairer] = ['nmi::lapsed', 'nmi::R-lapsed']
    await submit('enter', { instrument, type: 'scale', public: true })
    await submit('license', { repairer, kinds: ['scale'], sinceMs: 0, untilMs: PASS.untilMs })
    const untilMs = on('2025-01-01').sinceMs
    await submit('inspect', { instrument, ...on('2024-01-02'), passed: true, kind: 'initial', untilMs })
    await submit('inspect', { instrument, ...on('2024-05-02'), passed: true, kind: 'spot-check' })
    await submit('inspect', { instrument, ...on('2025-06-02'), passed: false, kind: 'complaint' })
    await submit('repair', { instrument, ...on('2025-06-03'), repairer, dueMs: PASS.untilMs })
    const page = await open(instrument)
    await says(page, 'Must not be used: verification expired')
    await page.getByText('repaired it on Jun 3, 2025. That does not renew an expired period.').waitFor()
    const history = await page.getByRole('region', { name: 'History' }).textContent()
    expect(history).toMatch(/Dec 31, 2090; but only until Dec 31, 2024.*complaint.*no new period.*spot check.*initial/)
    expect(await overflowing(page)).toEqual([])
  })

  test.each([
    ['de', 'Europe/Berlin', 'Geeicht bis 31.12.2090'],
    ['pt', 'America/Sao_Paulo', 'Verificado até 31 de dez. de 2090'],
  ])('names the last valid day in %s', async (locale, timezoneId, headline) => {
    const page = await open('nmi::1', { locale, timezoneId })
    await says(page, headline)
    expect(await overflowing(page)).toEqual([])
  })

  test('says "unknown" without a current proof', async () => {
    const page = await open('nmi::1')
    const isUnknown = async (cause: string) => {
      await page.getByText(cause).waitFor()
      await says(page, 'Status unknown')
    }
    const recovers = async () => {
      await page.unrouteAll({ behavior: 'ignoreErrors' })
      await page.clock.setSystemTime(Date.now())
      await page.clock.fastForward(5_000)
      await says(page, 'Verified until Dec 31, 2090')
    }
    await recovers()

    // The replica keeps serving a valid proof, and the page asks in vain for a newer one.
    const json = await (await fetch(`${network.node(0).url}/v1/state/pki/instruments/nmi::1`)).json()
    await page.route(STATE, (route) => route.fulfill({ json }))
    const asked = page.waitForRequest(/recent=true/)
    await page.clock.fastForward(6 * 60_000)
    await Promise.all([asked, isUnknown('The record may be out of date')])
    await recovers()

    await page.clock.setSystemTime(Date.now() - DAY_MS)
    await isUnknown('Check your device’s clock')
    await recovers()

    await page.route('**/v1/status', async (route) =>
      route.fulfill({ json: { ...(await (await route.fetch()).json()), stale: 'it hears no voter' } }),
    )
    await isUnknown('This replica may be behind the network.')
    await recovers()

    await page.route(STATE, (route) => route.fulfill({ json: { ...json, value: btoa('{}') } }))
    await page.clock.fastForward(5_000)
    await isUnknown('The server gave no proof')
  })

  test('prints a sticker with its address, and without a status', async () => {
    const page = await open('nmi::1')
    await page.getByRole('link', { name: 'Print a sticker' }).click()
    await page.locator('.sticker').waitFor()
    await page.emulateMedia({ media: 'print' })
    expect((await page.locator('body').innerText()).split(/\n+/).filter(Boolean)).toEqual([
      ...['May this instrument be used? Scan to find out.', 'nmi::1', 'scale', 'Serial number 0042'],
    ])
    const data = await page.locator('.sticker img').evaluate(async (image: HTMLImageElement) => {
      await image.decode()
      const context = new OffscreenCanvas(200, 200).getContext('2d') as OffscreenCanvasRenderingContext2D
      context.fillStyle = 'white'
      context.fillRect(0, 0, 200, 200)
      context.drawImage(image, 0, 0, 200, 200)
      return [...context.getImageData(0, 0, 200, 200).data]
    })
    expect(decodeQR({ width: 200, height: 200, data: Uint8Array.from(data) })).toBe(addressOf('nmi::1'))
  })

  test('of a private instrument asks to sign in, and members find it in the lists', async () => {
    await verified('nmi::3', false)
    await submit('suspend', { instrument: 'nmi::3', reason: 'complaint' })
    const page = await open('nmi::3')
    await page.getByText('This server has no public record of nmi::3.').waitFor()
    await page.getByLabel('Token').fill(network.token('nmi'))
    await page.getByRole('button', { name: 'Sign in' }).click()
    await says(page, 'Must not be used: suspended')
    await page.goto(`${network.node(0).url}/#/home`)
    await page.getByRole('region', { name: 'Suspended instruments' }).getByRole('link', { name: 'nmi::3' }).waitFor()
    for (const address of ['instruments', 'instruments?serial=0042']) {
      await page.goto(`${network.node(0).url}/#/${address}`)
      await page.getByRole('row', { name: /nmi::1 .* verified until Dec 31, 2090$/ }).waitFor()
    }
  })
})
