import { expect, it, onTestFinished } from 'vitest'
import { logbook } from '../../src/contracts/logbook/index.ts'
import { inProcess } from '../cli/support.ts'
import { avoidMidnight } from '../support/midnight.ts'
import { soleNode } from '../support/real-network.ts'

it('a used-up daily budget survives a restart, is shown to operators, and is enforced on single, batch, channel and embedded submissions', async () => {
  await avoidMidnight()
  const files = await soleNode()
  onTestFinished(() => files.network.close())
  const first = await files.start()
  const access = ['--url', first.url, '--genesis', files.network.genesisPath]
  const org = (...args) => inProcess('org', ...args, ...access, '--key', files.path('admin.key.json'))
  await org('propose', 'parameters', 'governance', '{"dailyBytesMax":65536}')
  await org('vote', '0', '--approve')
  while (first.replica.budget()?.warnings.nmi?.includes('used up') !== true) {
    expect(first.replica.budget()).toBeDefined()
    await files.append('a'.repeat(4_000))
  }
  const { bytes } = first.replica.budget()
  await files.stop()

  const node = await files.start()
  const get = (path) => fetch(node.url + path)
  expect((await (await get('/v1/status')).json()).budget).toMatchObject({ dailyBytesMax: 65_536, bytes })
  expect(await (await get('/metrics')).text()).toContain(`budget_used_ratio{organization="nmi"} ${bytes.nmi / 65_536}`)
  expect((await inProcess('status', '--url', node.url)).stdout).toMatch(
    /^daily budget: 65.5 kB per organization\nwarning: nmi has used up .* may continue at \S+T00:00:00.000Z$/m,
  )

  const refusal = { code: 'identity/over-budget', retryAfterMs: expect.any(Number) }
  const entry = { category: 'c', subject: 's', payload: 'p' }
  const client = files.client()
  const transaction = await client.encode('logbook', 'append', entry)
  const post = (path, type, body) => fetch(node.url + path, { method: 'POST', headers: { 'content-type': type }, body })
  const single = await post('/v1/transactions', 'application/octet-stream', transaction.bytes)
  expect([single.status, single.headers.has('retry-after'), await single.json()]).toMatchObject([403, true, refusal])
  const transactions = [Buffer.from(transaction.bytes).toString('base64')]
  const batch = await post('/v1/transactions/batch', 'application/json', JSON.stringify({ transactions }))
  expect(await batch.json()).toMatchObject({ results: [{ problem: refusal }] })
  const channel = await client.channel()
  expect(await channel.submit(transaction)).toMatchObject(refusal)
  channel.close()
  await expect(node.contract(logbook).append(entry)).rejects.toMatchObject({ code: refusal.code })
})
