import { expect, it, onTestFinished } from 'vitest'
import { admittedObserver, caughtUp } from '../../support/forwarding-observer.js'
import { importReleased } from '../builds.js'

it("the 0.5.0 client does not count a refusal forwarded by an observer as a second voter's confirmation", async () => {
  const { EtalonClient } = await importReleased<typeof import('../../../src/client/index.js')>(
    '7129efe',
    'src/client/index.js',
  )
  const observer = await admittedObserver()
  onTestFinished(() => observer.network.close())
  const [first, second] = observer.network.urls()
  const { genesis } = (await caughtUp(observer, [first])).context
  const member = observer.network.identity(0)
  const stranger = { ...observer.network.identity(1), organization: 'nmi' }
  const append = (identity, ...urls) =>
    new EtalonClient({ genesis, urls, identity }).submit('logbook', 'append', {
      category: 'c',
      subject: 's',
      payload: 'p',
    })

  expect(await append(member, observer.url)).toMatchObject({ code: '' })
  const { code, message, unconfirmed } = await append(stranger, first, second).catch((error) => error)
  expect([code, unconfirmed]).toEqual([expect.stringMatching(/^identity\//), undefined])
  await expect(append(stranger, observer.url)).rejects.toMatchObject({ code, message, unconfirmed: true })
  await expect(append(stranger, observer.url, first)).rejects.toMatchObject({
    code: 'transaction/outcome-unknown',
    reportedCode: code,
  })
})
