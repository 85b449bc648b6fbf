import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import WebSocket from 'ws'
import { tokenHash } from '../../../src/node/config/network-files.ts'
import { encodeChannelRequest } from '../../../src/protocol/codec/channel.ts'
import { eventually } from '../../support/eventually.ts'
import { soleNode } from '../../support/real-network.ts'
import { etalonStart, MAIN } from '../../support/real-node.ts'

it('a replica reloads its config on SIGHUP, opens no debugger on SIGUSR1, and shuts down gracefully', async () => {
  const node = await soleNode()
  onTestFinished(() => node.network.close())
  const withToken = (token: string) => ({ clients: [{ name: 'billing', tokenHash: tokenHash(token) }] })
  node.configure({ ...withToken('old'), logLevel: 'error', api: { ...node.config().api, reads: 'members' } })
  const replica = await node.spawn(etalonStart(MAIN, '--inspect-port=127.0.0.1:0'))
  const read = async (token: string) =>
    (await fetch(`${replica.url}/v1/evidence`, { headers: { authorization: `Bearer ${token}` } })).status
  const reload = async (line: RegExp) => {
    replica.child?.kill('SIGHUP')
    await eventually(() => line.test(replica.log), `the line ${line}`)
  }
  replica.child?.kill('SIGUSR1')
  expect([await read('old'), await read('new')]).toEqual([200, 401])
  const channel = new WebSocket(`${replica.url}/v1/channel`, { headers: { authorization: 'Bearer old' } })
  await once(channel, 'open')

  node.configure({ ...withToken('new'), logLevel: 'info', retainBlocks: 5 })
  await reload(/reloaded the config.*\n.*"options":"retainBlocks".*need a restart/)
  expect([await read('old'), await read('new')]).toEqual([401, 200])
  channel.send(encodeChannelRequest([]))
  expect((await once(channel, 'close'))[0]).toBe(1008)

  writeFileSync(node.path('config.json'), '{')
  await reload(/not JSON.*the old options stay in force/)
  expect(await read('new')).toBe(200)

  replica.child?.kill('SIGTERM')
  expect(await replica.closed).toEqual([0, null])
  expect(replica.log).not.toContain('Debugger')
})
