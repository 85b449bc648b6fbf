import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Browser, chromium, type Page } from 'playwright-core'

/** Chromium as Debian installs it, or any other that the variable names. */
const CHROMIUM = process.env.CHROMIUM ?? '/usr/bin/chromium'
/** Needs far less CPU time than the full browser, which renders its toolbar even in headless mode. */
const HEADLESS_SHELL = `${CHROMIUM}-headless-shell`

export const isInstalled = existsSync(CHROMIUM)
if (!isInstalled) process.stderr.write(`no ${CHROMIUM}: tests in a browser are skipped\n`)

/** Chromium writes to the folder of settings, which for tests lies in the checkout. */
const env = { ...process.env, XDG_CONFIG_HOME: join(tmpdir(), 'etalon-chromium') }

const launch = (
  executablePath: string,
  args: readonly string[] = [],
  ignoreDefaultArgs: string[] = [],
): Promise<Browser> =>
  chromium.launch({ executablePath, args: ['--no-sandbox', ...args], ignoreDefaultArgs, timeout: 200_000, env })

export const launchBrowser = (): Promise<Browser> => launch(existsSync(HEADLESS_SHELL) ? HEADLESS_SHELL : CHROMIUM)

/** Playwright turns the back/forward cache off, and the headless shell has none. */
export const launchCachingBrowser = (): Promise<Browser> => launch(CHROMIUM, [], ['--disable-back-forward-cache'])

/** The camera tests do not work in the headless shell. */
export const launchFullBrowser = (...args: readonly string[]): Promise<Browser> => launch(CHROMIUM, args)

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core'), 'utf8')

/** Returns the accessibility violations that axe calls serious or critical. */
export async function violations(page: Page): Promise<readonly string[]> {
  const isLoaded = await page.evaluate(() => 'axe' in globalThis)
  if (!isLoaded) await page.evaluate(AXE)
  return page.evaluate(async () => {
    const { axe } = globalThis as unknown as { axe: typeof import('axe-core') }
    const found = (await axe.run()).violations.filter(({ impact }) => impact === 'serious' || impact === 'critical')
    return found.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(' ')}`)
  })
}
