import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { TestNetwork } from '../../../src/contracts/index.ts'
import type { EtalonClient } from '../../../src/entries/client.ts'
import type { NodeParts } from '../../../src/node/create-node.ts'
import { expectProblem, post } from '../../support/http.ts'
import { soleNode } from '../../support/real-network.ts'
import type { RealNode } from '../../support/real-node.ts'

let files: RealNode
let node: NodeParts
let client: EtalonClient

beforeAll(async () => {
  files = await soleNode()
  node = await files.start()
  client = files.client()
})

afterAll(() => files.network.close())

const entry = (length: number) => ({ category: 'c', subject: 's', payload: 'x'.repeat(length) })
const call = (body: string): Promise<Response> => {
  const authorization = `Bearer ${readFileSync(files.path('client.token'), 'utf8').trim()}`
  return post(`${node.url}/v1/calls/logbook/append`, body, { authorization })
}

it.each([
  { length: 50_000, code: 'transaction/malformed', overHttp: 'transaction/malformed', limit: 49_152 },
  { length: 100_000, code: 'transaction/too-large', overHttp: 'api/too-large', limit: 65_536 },
  { length: 5_000_000, code: 'transaction/too-large', overHttp: 'api/too-large', limit: 65_536 },
])(
  'the error for a value of $length bytes states the size, the limit and a remedy',
  async ({ length, code, overHttp, limit }) => {
    const size = `${String(length).slice(0, -3)}\\d{3} bytes, and the limit is ${limit}`
    const error = { message: expect.stringMatching(size), remedy: expect.stringMatching(/^(?!.*SDK).*split.*hash/i) }
    await expect(client.submit('logbook', 'append', entry(length))).rejects.toMatchObject({ code: overHttp, ...error })
    const inTest = () => new TestNetwork([]).submit('nmi', 'logbook', 'append', entry(length))
    expect(inTest).toThrow(expect.objectContaining({ code, ...error }))

    const channel = await client.channel()
    onTestFinished(() => channel.close())
    const large = await client.encode('logbook', 'append', entry(length))
    const small = await client.encode('logbook', 'append', entry(1))
    const refusal = { kind: 'refused', code, detail: expect.stringMatching(`${size}; split`) }
    expect(await Promise.all([channel.submit(large), channel.submit(small)])).toMatchObject([
      refusal,
      { kind: 'final' },
    ])
    expect(await new Promise((resolve) => node.replica.submit(large.bytes, {}, resolve))).toMatchObject(refusal)
  },
)

it('the error for an oversized JSON call states the size of its arguments and the limit', async () => {
  const problem = await expectProblem(await call(JSON.stringify(entry(50_000))), 400, 'transaction/malformed')
  expect(problem.detail).toContain('the arguments have 50043 bytes, and the limit is 49152')
})

it('the error for an overlong contract name states its length and the limit', async () => {
  await expect(client.submit('c'.repeat(70), 'append', {})).rejects.toThrow('70 characters, and the limit is 64')
})

it('the error for arguments that would overflow the stack states their nesting depth', async () => {
  const text = `${'['.repeat(20_000)}${']'.repeat(20_000)}`
  const depth = '20000 levels, and the limit is 8; flatten'
  await expect(client.encode('logbook', 'append', JSON.parse(text))).rejects.toThrow(depth)
  await expect(client.query('any', 'any', JSON.parse(text))).rejects.toThrow(depth)
  expect((await expectProblem(await call(text), 400, 'api/invalid-request')).detail).toContain(depth)
})

it('a short query with deep arguments is refused for its depth', async () => {
  const text = `${'{"0":'.repeat(10_000)}0${'}'.repeat(10_000)}`
  const response = await post(`${node.url}/v1/query/identity/organizations`, text)
  expect([response.status, (await response.json()).detail]).toEqual([422, expect.stringContaining('8 levels')])
})

it.each([
  ['64 levels', `${'['.repeat(40_000)}${']'.repeat(40_000)}`],
  ['65536 values', `[${'0,'.repeat(65_536)}0]`],
])('a JSON body with more than %s is rejected without being parsed', async (limit, text) => {
  const problem = await expectProblem(await post(`${node.url}/v1/query/any/any`, text), 413, 'api/too-large')
  expect(problem.detail).toBe(`the body has more than ${limit} of JSON`)
})
