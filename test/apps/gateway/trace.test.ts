import { hash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { openApiDocument } from '../../../src/apps/gateway/http/openapi.ts'
import { temporaryFolder } from '../../cli/support.ts'
import { jsonLines } from '../../node/api/trace/support.ts'
import { eventually } from '../../support/eventually.ts'
import { during, hourly, World } from './support.ts'

const world = new World()
const at = temporaryFolder()
const fingerprint = (token: string): string => hash('sha256', token).slice(0, 8)

async function start(http: object = {}) {
  const tokens = { operator: world.tokenFile('op-secret'), sender: world.tokenFile('send-secret') }
  const readerTokens = world.tokenFile('read-secret')
  const gateway = await world.start({ http: { host: '127.0.0.1', port: 0, tokens, readerTokens, ...http } })
  const ask = async (token: string, method: string, path: string, body?: string) => {
    const headers = { authorization: `Bearer ${token}`, 'x-forwarded-for': '192.0.2.7' }
    const response = await fetch(gateway.url + path, { method, headers, body: body ?? null })
    return { status: response.status, text: await response.text() }
  }
  return { gateway, ask, readerTokens }
}

it.each([{}, { tokens: 'own' }])("a reader's token opens every GET route and no other, with %j", async (http) => {
  const { ask } = await start(http)
  const routes = Object.entries((openApiDocument() as { paths: Record<string, object> }).paths).flatMap(
    ([path, methods]) =>
      Object.keys(methods).map((method) => [method.toUpperCase(), path.replace(/\{\w+\}/g, '1')] as const),
  )
  for (const [method, path] of routes)
    expect((await ask('read-secret', method, path)).status === 401, `${method} ${path}`).toBe(method !== 'GET')
  const writes = routes.filter(([method]) => method !== 'GET').length
  expect(writes).toBeGreaterThan(10)
  expect((await ask('read-secret', 'GET', '/metrics')).text).toContain(
    `etalon_gateway_credentials_refused_total{code="gateway/unauthorized"} ${writes}\n`,
  )
})

it('a gateway logs refusals, exports, erasures and reloads with who asked, and keeps an access log', async () => {
  const meter = await world.enrol()
  const { gateway, ask, readerTokens } = await start({ accessLog: at('access.log'), trustedProxies: ['127.0.0.0/8'] })
  await ask('send-secret', 'POST', '/v1/records', hourly(meter, 1))
  for (const token of ['wrong-secret', 'wrong-secret', 'read-secret'])
    await ask(token, 'DELETE', during(meter, 'records', 0, 2))
  await ask('read-secret', 'GET', during(meter, 'records', 0, 2))
  await ask('op-secret', 'DELETE', during(meter, 'records', 0, 2))
  writeFileSync(readerTokens.path, 'new-secret')
  await eventually(() => gateway.log.some(({ message }) => message === 'reloaded a token file'), 'the reload')
  await gateway.stop()

  const [sender, reader, operator] = [
    `sender:${fingerprint('send-secret')}`,
    `reader:${fingerprint('read-secret')}`,
    `operator:${fingerprint('op-secret')}`,
  ]
  const address = '192.0.2.7'
  const period = { instrument: meter.instrument, from: '2025-01-01T00:00:00.000Z', to: '2025-01-01T02:00:00.000Z' }
  expect(gateway.log.filter(({ message }) => /^(refused|served|reloaded)/.test(message))).toMatchObject([
    { message: 'refused a credential', address, caller: undefined },
    { message: 'refused a credential', address, caller: reader },
    { message: 'served an export', address, caller: reader, ...period },
    { message: 'served an erasure', address, caller: operator, ...period },
    { message: 'reloaded a token file', added: fingerprint('new-secret'), removed: fingerprint('read-secret') },
    { message: 'refused credentials in the last minute', address, codes: 'gateway/unauthorized=2' },
  ])
  expect(jsonLines(at('access.log')).map(({ caller, status }) => [caller, status])).toEqual([
    [sender, 200],
    [null, 401],
    [null, 401],
    [reader, 401],
    [reader, 200],
    [operator, 200],
  ])
  expect(readFileSync(at('access.log'), 'utf8')).not.toMatch(/secret|meter-/)
  expect(JSON.stringify(gateway.log)).not.toContain('secret')
})
