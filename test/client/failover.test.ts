import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { inTurn } from '../../src/client/transport/failover.ts'
import { EtalonClient, parseGenesis } from '../../src/entries/client.ts'

const up = (name: string) => async () => name
const down = (name: string) => () => Promise.reject(new Error(name))

it('failover rotates through the replicas, skipping any that are down', async () => {
  const open = inTurn([up('a'), down('b'), up('c')])
  expect([await open(), await open(), await open()]).toEqual(['a', 'c', 'a'])
})

it('failover gives up once every replica has been tried, or when it is stopped', async () => {
  await expect(inTurn([down('a'), down('b')])()).rejects.toThrow(/^b$/)
  await expect(inTurn([down('a'), up('b')], AbortSignal.abort())()).rejects.toThrow(/^a$/)
  await expect(inTurn([])()).rejects.toMatchObject({ code: 'client/unreachable' })
})

it('a confirmed query does not start with the replica that failed last time', async () => {
  const genesis = parseGenesis(
    readFileSync(new URL('../fixtures/f2da1a4/network/genesis.json', import.meta.url), 'utf8'),
  )
  const asked: string[] = []
  const fetch = async (url: string): Promise<Response> => {
    const { hostname } = new URL(url)
    if (url.includes('/v1/query/')) asked.push(hostname)
    if (hostname === 'a') throw new Error('no answer')
    return Response.json({ height: 1, value: 7 })
  }
  const client = new EtalonClient({ genesis, urls: ['http://a', 'http://b', 'http://c'], fetch })
  await client.confirmedQuery('any', 'query', {})
  asked.length = 0
  await client.confirmedQuery('any', 'query', {})
  expect(asked[0]).toBe('b')
})
