import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { FastifyInstance } from 'fastify'
import Schema from 'typebox/schema'
import { describe, expect, it, onTestFinished } from 'vitest'
import { inProcess } from '../../cli/support.ts'
import { at, type Caller, during, hourly, newMeter, World } from './support.ts'

const world = new World()

interface Operation {
  readonly operationId: string
  readonly parameters: readonly { readonly name: string; readonly required: boolean }[]
  readonly responses: Readonly<
    Record<string, { readonly description: string; readonly content: Readonly<Record<string, { schema: object }>> }>
  >
}

/** Returns the operations of a gateway's description, by names such as `GET /v1/records/:id`. */
async function operationsOf(gateway: Caller): Promise<Map<string, Operation>> {
  const { paths } = await gateway.json<{ paths: Record<string, Record<string, Operation>> }>('/openapi.json')
  return new Map(
    Object.entries(paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, it]) => [`${method.toUpperCase()} ${path.replace(/{(\w+)}/g, ':$1')}`, it]),
    ),
  )
}

/** The description allows further fields, for later releases. This one must send none. */
const closed = (schema: object): object =>
  JSON.parse(JSON.stringify(schema).replaceAll('"additionalProperties":true', '"additionalProperties":false'))

describe("a gateway's OpenAPI document", () => {
  it("lists exactly the server's routes, and is served without a token", async () => {
    const routes: string[] = []
    const watch = (message: unknown): void => {
      const { fastify } = message as { fastify: FastifyInstance }
      fastify.addHook('onRoute', ({ method, url }) => void routes.push(`${method} ${url}`))
    }
    subscribe('fastify.initialization', watch)
    onTestFinished(() => void unsubscribe('fastify.initialization', watch))
    const gateway = await world.start({
      http: { host: '127.0.0.1', port: 0, tokens: { operator: world.tokenFile('secret') } },
    })
    const operations = await operationsOf(gateway)
    const served = routes.filter((it) => !it.startsWith('HEAD '))
    expect([...operations.keys(), 'GET /openapi.json'].sort()).toEqual(served.sort())
    expect(new Set([...operations.values()].map((it) => it.operationId)).size).toBe(operations.size)
  })

  it('matches the parameters, statuses and response fields of sample calls to every route', async () => {
    const meter = await world.enrol()
    const gateway = await world.startArchive()
    const operations = await operationsOf(gateway)
    const untried = new Set(operations.keys())
    const call = async (method: string, target: string, status = 200, body: string | null = null): Promise<void> => {
      const url = new URL(target, gateway.url)
      const pattern = (name: string): RegExp => new RegExp(`^${name.replace(/:\w+/g, '[^/]+')}$`)
      const name = [...operations.keys()].find((it) => pattern(it).test(`${method} ${url.pathname}`)) ?? target
      const { parameters = [], responses = {} } = operations.get(name) ?? {}
      expect(
        parameters.map((it) => it.name),
        name,
      ).toEqual(expect.arrayContaining([...url.searchParams.keys()]))
      const answer = await fetch(url, { method, body })
      const text = await answer.text()
      expect(answer.status, text).toBe(status)
      if (status >= 400) return expect(responses[status]?.description, name).toContain(JSON.parse(text).code)
      const [type = ''] = answer.headers.get('content-type')?.split(';') ?? []
      const schema = responses[status]?.content[type]?.schema ?? { not: {} }
      const [, errors] = Schema.Errors(closed(schema), type === 'application/json' ? JSON.parse(text) : text)
      expect(errors, name).toEqual([])
      untried.delete(name)
    }

    const { instrument } = meter
    const strangers = [1, 2, 3].map(() => hourly(newMeter(), 1))
    const body = [hourly(meter, 1, 3), hourly(meter, 3), hourly(meter, 6), ...strangers].join('\n')
    await call('POST', '/v1/records', 200, body)
    await call('POST', `/v1/instruments/${instrument}/records?wait=false`, 202, hourly(meter, 1))
    await call('POST', `/v1/instruments/${instrument}/records`, 200, hourly(meter, 7))
    await call('POST', '/v1/closings')
    const { records } = await gateway.json<{ records: { id: string }[] }>(at(instrument, 1))
    for (const path of [`/v1/records/${records[0]?.id}`, at(instrument, 1)]) {
      await call('GET', path)
      await call('GET', `${path}/proof`)
    }
    await call('GET', `${at(instrument, 1)}?key=0&stream=F`)
    await call('GET', `${at(instrument, 4)}/proof`, 404)
    await call('GET', during(meter, 'records', 0, 9))
    await call('GET', during(newMeter(), 'records', 0, 9))
    await call('GET', at('nobody', 1))
    await call('GET', `${during(meter, 'series', 1, 3)}&user=a&counters=1`)
    await call('GET', during(newMeter(), 'series', 1, 3), 409)
    await call('GET', `/v1/findings?instrument=${instrument}&code=counter-gap&after=`)
    await gateway.healthy()
    await call('GET', '/v1/health')
    await call('GET', '/metrics')
    await call('DELETE', '/v1/findings')

    await call('PUT', during(meter, 'holds', 1, 3))
    await call('GET', '/v1/holds')
    await call('DELETE', during(meter, 'records', 1, 3), 409)
    await call('DELETE', during(meter, 'holds', 1, 3))
    await call('DELETE', during(meter, 'records', 1, 3))
    await call('POST', '/v1/records', 200, hourly(meter, 2))
    await call('GET', '/v1/erasures?after=')
    await call('POST', '/v1/archive?replace=1')

    await call('GET', '/v1/aside?code=gateway/unknown-instrument&after=0')
    await call('GET', '/v1/aside/1')
    await call('DELETE', '/v1/aside/1')
    await call('POST', '/v1/aside/2/retry')
    await call('POST', '/v1/aside/retry')
    await call('DELETE', '/v1/aside')
    expect([...untried]).toEqual([])
  })
})

describe('an unknown instrument', () => {
  it('is distinguished from an instrument without records, both over HTTP and on the command line', async () => {
    const [silent, unknown] = [await world.enrol(), newMeter()]
    const gateway = await world.start()
    await gateway.healthy()
    const cases = [
      { meter: silent, mark: {}, cause: '' },
      { meter: unknown, mark: { known: false }, cause: ', and the gateway does not know this instrument' },
    ]
    for (const { meter, mark, cause } of cases) {
      expect(await gateway.json(during(meter, 'records', 0, 9))).toEqual({ records: [], next: null, ...mark })
      expect(await gateway.json(at(meter.instrument, 1))).toEqual({ records: [], ...mark })
      const period = ['--from', '2025-01-01T00:00:00Z', '--to', '2025-01-02T00:00:00Z']
      const places = ['--gateway', gateway.url, '--out', world.newFolder()]
      const { stderr } = await inProcess('meter', 'series', meter.instrument, ...period, ...places)
      expect(stderr).toContain(`gateway/not-closed: the archive has no closed record of ${meter.instrument}${cause}\n`)
    }
  })
})
