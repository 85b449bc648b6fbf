import { expect, it, onTestFinished, vi } from 'vitest'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { EtalonClient } from '../../../../src/entries/client.ts'
import { Admission } from '../../../../src/replica/intake/admission.ts'
import { InProcessNetwork, TEST_CLIENT, TEST_TOKEN, until } from '../../../support/in-process.ts'

it('under overload, the API queues submissions, reports the queue length, and eventually refuses the queued submissions as busy', async () => {
  // Without a quorum, accepted transactions never free their slots.
  const network = await InProcessNetwork.start(2)
  onTestFinished(() => network.close())
  const url = await network.serve(0)
  await network.stop(1)
  const identity = { organization: 'org0', client: TEST_CLIENT }
  const client = new EtalonClient({ genesis: network.genesis, urls: [url], token: TEST_TOKEN, suite: nativeSuite })
  const entry = { category: 'test', subject: 'overload', payload: '' }
  const call = (query) =>
    fetch(`${url}/v1/calls/logbook/append${query}`, {
      method: 'POST',
      headers: { authorization: `Bearer ${TEST_TOKEN}`, 'content-type': 'application/json' },
      body: JSON.stringify(entry),
    })
  const channel = await client.channel()
  onTestFinished(() => channel.close())
  const many = await Promise.all(
    Array.from({ length: 1_030 }, () => network.encode(identity, 'logbook', 'append', entry)),
  )
  const outcomes = many.map((it) => channel.submit(it))
  const { replica } = network.get(0)
  await until(() => replica.status().queued === 6, 'queued transactions')
  expect(await (await fetch(`${url}/v1/health`)).json()).toMatchObject({ queued: 6 })

  const waiting = call('')
  expect((await call('?wait=accepted')).status).toBe(202)
  expect(await outcomes.at(-1)).toMatchObject({ code: 'replica/busy' })
  expect((await waiting).status).toBe(429)
  expect(await (await fetch(`${url}/metrics`)).text()).toContain('\netalon_submissions_queued_total 7\n')
})

it("in a network of two, a replica counts half of a block's transactions as its share for admission control", async () => {
  const network = await InProcessNetwork.start(2)
  onTestFinished(() => network.close())
  const finished = vi.spyOn(Admission.prototype, 'finished')
  onTestFinished(() => finished.mockRestore())
  const entry = { category: 'test', subject: 'share', payload: '' }
  const call = await network.encode({ organization: 'org0', client: TEST_CLIENT }, 'logbook', 'append', entry)
  const { block } = await network.submit(0, call, TEST_CLIENT)
  expect(finished).toHaveBeenLastCalledWith(1, block.transactions.length / 2)
})
