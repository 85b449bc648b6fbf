import { expect, onTestFinished, test } from 'vitest'
import { JOBS } from '../../../src/contracts/identity/model.ts'
import { generateMemberKey } from '../../../src/node/config/index.ts'
import { isInstalled, launchBrowser, violations } from '../../support/browser.ts'
import { RealNetwork } from '../../support/real-network.ts'

test.skipIf(!isInstalled)("an organization's page shows what each member may call", async () => {
  const [network, browser] = await Promise.all([RealNetwork.start(1), launchBrowser()])
  onTestFinished(async () => {
    await browser.close()
    await network.close()
  })
  const client = network.client(0, 0)
  const limits = { anna: ['*'], gateway: JOBS.gateway, gone: [], lab: ['logbook.*', 'pki.endorse'], viewer: [] }
  for (const [name, allow] of Object.entries(limits)) {
    const { keyType, publicKey } = generateMemberKey('nmi', name)
    await client.submit('identity', 'enroll', { name, keyType, publicKey, kind: 'operator', allow })
  }
  await client.submit('identity', 'retire', { name: 'gone' })

  const page = await browser.newPage()
  await page.goto(`${network.node(0).url}/#/organizations`)
  await page.locator('tbody').getByRole('link').first().click()
  await expect
    .poll(() => page.locator('[data-label=Rights]').allTextContents(), { timeout: 60_000 })
    .toEqual([
      'every call',
      'every call except an admin’s',
      'the calls of a gateway',
      expect.stringContaining('none, retired'),
      'logbook.*, pki.endorse',
      'read-only',
    ])
  expect(await violations(page)).toEqual([])
})
