import { expect, onTestFinished, test } from 'vitest'
import { isInstalled, launchBrowser, violations } from '../../support/browser.ts'
import { admittedObserver, caughtUp } from '../../support/forwarding-observer.ts'
import { seemingIdle } from '../../support/seeming-idle.ts'

// Needs Chromium, which CI installs.
test.skipIf(!isInstalled)(
  "an observer is labelled as such on its own dashboard, is not counted as a voter, and appears on a voter's dashboard",
  async () => {
    const [observer, browser] = await Promise.all([admittedObserver(), launchBrowser()])
    onTestFinished(() => browser.close().then(() => observer.network.close()))
    await caughtUp(observer, observer.network.urls())
    const page = await browser.newPage()
    page.setDefaultTimeout(120_000)
    await page.goto(`${observer.url}/#/network`)
    await page.getByText('This is an observer run by National Metrology Institute').waitFor()
    await page.getByText('4 of 4 replicas are voting').waitFor()
    await page.getByText(/^Observer lag[\d,]+ ms$/).waitFor()
    expect(await page.getByText('voting', { exact: true }).count()).toBe(4)
    await page
      .getByText(
        'Held by National Metrology Institute, Notified Body, Meter Manufacturer, Utility and Market Surveillance (self-reported).',
      )
      .waitFor()
    expect(await violations(page)).toEqual([])

    await page.goto(`${observer.url}/#/governance`)
    await page.locator('details.plain summary').click()
    await page.getByText('add an observer of National Metrology Institute (nmi)', { exact: true }).first().waitFor()
    await page.getByText('it receives the whole ledger').waitFor()

    await page.goto(`${observer.network.node(1).url}/#/network`)
    await page
      .getByRole('row', { name: `National Metrology Institute ${observer.parts.context.self} connected` })
      .waitFor()
    expect(await page.getByText('This is an observer').count()).toBe(0)

    // An instrument's page needs a recent block, which an observer can only get from the voters.
    const { height } = seemingIdle(observer)
    const { requestBlock } = seemingIdle(observer.network.node(1))
    await fetch(`${observer.url}/v1/state/pki/instruments/any?recent=true`)
    await observer.reaches(height + 1)
    expect(requestBlock).toHaveBeenCalledOnce()
  },
)
