import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import { Links } from '../../../src/apps/benchmark/links.ts'
import { eventually } from '../../support/eventually.ts'

/** Three peers that keep what they receive, and the links of replica 0 to them. */
async function network(order: object) {
  const received: Buffer[][] = [[], [], []]
  const servers = received.map((chunks) => createServer((socket) => socket.on('data', (it) => chunks.push(it))))
  await Promise.all(servers.map((server) => once(server.listen(0, '127.0.0.1'), 'listening')))
  const peers = servers.map((server) => ({ address: '127.0.0.1', port: server.address().port }))
  const links = new Links()
  const addresses = await links.addressesOf(0, { peers, delays: [[0]], ...order })
  const sockets = [0, 1, 2].map((to) => connect(Number(addresses[to][0].split('/').at(-1)), '127.0.0.1'))
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy()
    for (const server of servers) server.close()
  })
  return { links, sockets, at: (to: number) => Buffer.concat(received[to]) }
}

it("the link emulator shares one uplink among a replica's links, and keeps the bytes in order", async () => {
  const { sockets, at } = await network({ bandwidthMbit: 8 })
  const data = randomBytes(300_000)
  const beganMs = performance.now()
  for (const to of [1, 2]) sockets[to].write(data)
  await eventually(() => at(1).length + at(2).length === 2 * data.length, 'all bytes')
  expect(performance.now() - beganMs).toBeGreaterThan(595)
  expect([at(1).equals(data), at(2).equals(data)]).toEqual([true, true])
})

it('the link emulator cuts only the links that cross a partition, and delivers their data once it heals', async () => {
  const { links, sockets, at } = await network({ cuttable: [0, 1] })
  links.partition([[0, 1]])
  for (const to of [2, 1]) sockets[to].write('vote')
  await eventually(() => at(1).length > 0, 'the vote within the group')
  await pause(50)
  expect(at(2).length).toBe(0)
  links.partition([])
  await eventually(() => `${at(2)}` === 'vote', 'the vote after the partition')
})
