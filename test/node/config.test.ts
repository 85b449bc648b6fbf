import { readFileSync, writeFileSync } from 'node:fs'
import { beforeAll, expect, it } from 'vitest'
import { readConfig } from '../../src/node/config/config.ts'
import { createDevelopmentNetwork } from '../../src/node/config/network-files.ts'
import { temporaryFolder } from '../cli/support.ts'

const at = temporaryFolder()
let path: string

beforeAll(async () => {
  const ports = [{ p2p: 0, api: 0 }]
  const network = await createDevelopmentNetwork({ folder: at('net'), replicas: 1, ports, createdMs: 1 })
  path = network.replicas[0]?.config ?? ''
})

function withPeers(addresses: readonly string[]) {
  const config = JSON.parse(readFileSync(path, 'utf8')) as object
  writeFileSync(path, JSON.stringify({ ...config, peers: { 1: addresses } }))
  return () => readConfig(path)
}

it('the config reader rejects an empty list of peer addresses, and addresses that cannot be dialled', () => {
  expect(withPeers(['/dns4/b.example/tcp/4001'])().peers).toEqual({ 1: ['/dns4/b.example/tcp/4001'] })
  for (const addresses of [[], ['127.0.0.1:4001'], ['/ip4/127.0.0.1'], ['b.example']]) {
    expect(withPeers(addresses)).toThrow(/invalid value at \/peers/)
  }
})

it('the config reader accepts a peer address with an HTTP path, and says what is wrong with a bad path', () => {
  const address = '/dns4/b.example/tcp/443/wss/http-path/etalon'
  expect(withPeers([`${address}%2Fpeers`])().peers).toEqual({ 1: [`${address}%2Fpeers`] })
  expect(withPeers([`${address}/peers`])).toThrow('invalid value at /peers/1: each slash in the path must be written')
})

it('the config reader suggests the closest known field for an unknown field', () => {
  const config = JSON.parse(readFileSync(path, 'utf8')) as { readonly api: object }
  const reading = (changes: object) => {
    writeFileSync(at('wrong.json'), JSON.stringify({ ...config, ...changes }))
    return () => readConfig(at('wrong.json'))
  }
  expect(reading({ data: undefined, date: 'data' })).toThrow(/unknown field date; did you mean data\?/)
  expect(reading({ api: { ...config.api, prot: 1 } })).toThrow(/unknown field api\/prot; did you mean port\?/)
  expect(reading({ something: 1 })).toThrow(/unknown field something$/)
  const suggestsUpgrade = expect.objectContaining({ remedy: expect.stringContaining('upgrade etalon') })
  expect(reading({ something: 1 })).toThrow(suggestsUpgrade)
  expect(reading({ data: 1 })).not.toThrow(suggestsUpgrade)
})
