import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { get as getPlain } from 'node:http'
import { get as getSecure } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { LocalCluster } from '../../../src/node/cluster/local-cluster.ts'
import { readConfig } from '../../../src/node/config/config.ts'
import { startNode } from '../../../src/node/create-node.ts'
import { InProcessNetwork, silent } from '../../support/in-process.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { writeCertificate } from '../../support/tls-files.ts'

const READ = '/v1/entries?prefix=identity/'

it('a config without api.reads serves only members, unless it is a demo', async () => {
  const files = await RealNetwork.found(1)
  onTestFinished(() => files.close())
  const { configPath } = files.node(0).configure({ api: { host: '127.0.0.1', port: 0 } })
  const node = await startNode(readConfig(configPath), { logger: silent })
  try {
    expect(await (await fetch(node.url + READ)).json()).toMatchObject({ code: 'api/unauthorized' })
    expect(node.replica.status().reads).toBe('members')
  } finally {
    await node.stop()
  }
  await LocalCluster.prepare({ folder: files.folder, replicas: 1 })
  expect(readConfig(configPath).api.reads).toBe('open')
})

describe('an open API on loopback', () => {
  const network = new InProcessNetwork(1)
  let url: string
  beforeAll(async () => {
    await network.start(0)
    url = await network.serve(0)
  })
  afterAll(() => network.close())

  async function statusAt(address: string, headers: Record<string, string>): Promise<number> {
    const get = address.startsWith('https:') ? getSecure : getPlain
    const request = get(address, { headers, agent: false, rejectUnauthorized: false })
    const [response] = await Promise.race([once(request, 'response'), once(request, 'upgrade')])
    response.socket.destroy()
    return response.statusCode
  }

  it.each([
    ...['localhost', 'LOCALHOST:80', '127.0.0.2:1', '[::1]:8001', '[::1]'].map((host) => [host, true]),
    ...['page.example', 'localhost.page.example:1', '127.0.0.1.page.example', '0.0.0.0'].map((host) => [host, false]),
  ])('answers as %s: %s', async (host, isServed) => {
    const key = { 'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA==', 'sec-websocket-version': '13' }
    const upgrade = { host, connection: 'upgrade', upgrade: 'websocket', ...key }
    const read = await statusAt(url + READ, { host, 'x-forwarded-host': 'localhost' })
    expect([read, await statusAt(`${url}/v1/channel`, upgrade)]).toEqual(isServed ? [200, 101] : [403, 403])
  })

  it('answers under any name behind a configured proxy', async () => {
    const proxied = await network.serve(0, { trustedProxies: ['127.0.0.1'] })
    expect(await statusAt(proxied + READ, { host: 'replica.example' })).toBe(200)
  })

  it('answers under the name of its certificate', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'etalon-hosts-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const secure = await network.serve(0, { tls: writeCertificate(folder, 'a.example') })
    expect(await statusAt(secure + READ, { host: 'a.example' })).toBe(200)
    expect(await statusAt(secure + READ, { host: 'b.example' })).toBe(403)
  })
})
