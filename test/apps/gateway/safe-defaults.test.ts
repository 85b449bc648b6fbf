import { readFileSync, statSync } from 'node:fs'
import { request } from 'node:http'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { inProcess } from '../../cli/support.ts'
import { ocmfOf } from '../../contracts/pki-support.ts'
import { at, during, hourly, type Meter, newMeter, outcomes, World } from './support.ts'

const world = new World()

it("a gateway's own operator token is private, outlives a restart, and guards all but probes and local deliveries", async () => {
  const data = world.newFolder()
  const options = { data, http: { host: '127.0.0.1', port: 0, tokens: 'own' } } as const
  const file = join(data, 'operator.token')
  const first = await world.start(options)
  expect(first.log).toContainEqual({ file, message: 'wrote an operator token' })
  expect(statSync(file).mode & 0o777).toBe(0o600)
  const authorization = `Bearer ${readFileSync(file, 'utf8').trim()}`
  await first.stop()

  const { url } = await world.start(options)
  // `fetch` cannot send another host name.
  const statusOf = (method: string, path: string, headers: Record<string, string>) =>
    new Promise((resolve) =>
      request(url + path, { method, headers }, (it) => resolve(it.resume().statusCode)).end(
        method === 'POST' ? 'text' : undefined,
      ),
    )
  const origin = 'https://page.example'
  const callers = [{}, { authorization }, { origin }, { origin, authorization }, { host: 'page.example' }]
  const statuses = (method: string, path: string) => Promise.all(callers.map((it) => statusOf(method, path, it)))
  for (const path of ['/v1/aside', '/metrics']) expect(await statuses('GET', path)).toEqual([401, 200, 401, 401, 401])
  for (const method of ['GET', 'DELETE'])
    expect(await statusOf(method, during(newMeter(), 'records', 0, 1), {})).toBe(401)
  expect(await statuses('POST', '/v1/records?wait=false')).toEqual([202, 202, 401, 401, 401])
  expect(await statuses('GET', '/v1/health')).not.toContain(401)

  const period = ['--from', '2025-01-01T00:00:00Z', '--to', '2025-01-02T00:00:00Z']
  const series = await inProcess('meter', 'series', 'm', ...period, '--gateway', url, '--out', world.newFolder())
  expect(series.stderr).toMatch(/gateway\/unauthorized.*--token-file.*operator\.token/s)
})

function withCard(meter: Meter, counter: number): string {
  const payload = JSON.parse(hourly(meter, counter).split('|')[1] ?? '')
  return ocmfOf(meter.key, 'ECDSA-secp256r1-SHA256', { ...payload, IS: true, IT: 'ISO14443', ID: '04A1B2C3' })
}

it('a gateway with --single batches a record that names a user, also one that an earlier run has queued', async () => {
  const meter = await world.enrol()
  const options = { mode: 'single', data: world.newFolder() } as const
  const earlier = await world.start({ ...options, publishPersonalData: true, waitMs: 3_600_000 })
  await earlier.deliver(withCard(meter, 1))
  await earlier.stop()

  // Only members of the institute may read contents at its replica.
  const client = world.client(0)
  const from = await client.height()
  const gateway = await world.start(options)
  expect(outcomes(await gateway.deliver(`${withCard(meter, 2)}\n${hourly(meter, 3)}`))).toEqual([
    'accepted',
    'accepted',
  ])
  const proofs = await Promise.all([1, 2, 3].map((counter) => gateway.proof(at(meter.instrument, counter))))
  for (const proof of proofs) expect(await world.verify(proof)).toMatchObject({ valid: true })
  expect(proofs.map((it) => JSON.parse(it).format.includes('fleet'))).toEqual([true, true, false])
  await gateway.drained()
  for await (const { transactions } of client.blocks({ from, to: await client.height() })) {
    for (const { id } of transactions) expect(JSON.stringify((await client.content(id)).args)).not.toContain('04A1B2C3')
  }
})
