import { createSocket } from 'node:dgram'
import { expect, it } from 'vitest'
import { claimPorts, freePorts } from '../../../src/node/cluster/local-ports.ts'

/** Whether another process could choose the port now. */
function isClaimed(port: number): Promise<boolean> {
  const socket = createSocket('udp4')
  return new Promise((resolve) => {
    socket.once('error', () => resolve(true))
    socket.bind(port, '127.0.0.1', () => socket.close(() => resolve(false)))
  })
}

it('freePorts reserves the chosen ports, so that no other network on this machine chooses them before they are bound', async () => {
  const ports = await freePorts(8)
  expect(new Set(ports).size).toBe(8)
  expect(await Promise.all(ports.map(isClaimed))).toEqual(ports.map(() => true))
})

it('claimPorts refuses a range of ports that overlaps a range that is already claimed', async () => {
  const claimed = async (first: number): Promise<number> => ((await claimPorts(first, 4)) ? first : claimed(first + 10))
  const first = await claimed(33_000)
  expect(await claimPorts(first + 3, 4)).toBe(false)
})
