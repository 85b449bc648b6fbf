import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, expect, it } from 'vitest'
import type { NodeStatus } from '../../src/node/api/responses.ts'
import { stateOf } from './states.ts'
import { inProcess } from './support.ts'

const servers: Server[] = []
afterEach(() => {
  for (const server of servers.splice(0)) server.close()
})

/** Answers as a replica with this state. */
async function serve(replica: number, changes: Partial<NodeStatus> = {}): Promise<string> {
  const { status } = stateOf(replica, changes)
  const server = createServer((_request, response) => response.end(JSON.stringify(status)))
  servers.push(server)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

const status = (urls: readonly string[]) => inProcess('status', ...urls.flatMap((url) => ['--url', url]))

it("etalon status reports that two processes are using one replica's key, even if only one peer has noticed", async () => {
  const urls = await Promise.all([serve(0), serve(1, { twins: [2] }), serve(2), serve(3)])
  const { exit, stdout } = await status(urls)
  expect(exit).toBe(1)
  expect(stdout).toContain('two processes are using the key of replica 2 of maker: stop both')
})

it('etalon status includes queued transactions in the number of waiting transactions', async () => {
  const url = await serve(0, { waiting: 1_024, queued: 6 })
  expect((await status([url])).stdout).toMatch(new RegExp(` 1030 +${url}`))
})

it.each(['status', 'why'])(
  'etalon %s names the replicas that are limited by their uplink, and still succeeds',
  async (command) => {
    const uplink = {
      limited: true,
      bytesPerS: 1_100_000,
      queuedBytes: 1_900_000,
      windowBytes: 1,
      queueingDelayMs: 90,
      mode: 'whole',
    }
    const unlimited = await Promise.all([serve(0), serve(1, { uplink: { ...uplink, limited: false } })])
    const limited = await Promise.all([serve(2, { uplink }), serve(3, { uplink })])
    const run = (urls: readonly string[]) => inProcess(command, ...urls.flatMap((url) => ['--url', url]))
    expect((await run(unlimited)).stdout).not.toMatch(/uplink|sizing/)
    const { exit, stdout } = await run([...unlimited, ...limited])
    expect(exit).toBe(0)
    expect(stdout.replace(/\s+/g, ' ')).toContain(
      'Replica 2 of maker is limited by its uplink: it sends transactions at 8.8 Mbit/s, with 1.9 MB waiting.',
    )
    expect(stdout.match(/uplink|sizing\.md/g)).toEqual(['uplink', 'uplink', 'sizing.md'])
  },
)

it('etalon status names the replicas that do not respond', async () => {
  const urls = await Promise.all([serve(0), serve(1), serve(3)])
  const { stdout } = await status([...urls, 'http://127.0.0.1:1'])
  expect(stdout).toMatch(/^2 +maker +client\/unreachable/m)
  const two = await status([...urls.slice(0, 2), 'http://127.0.0.1:1', 'http://127.0.0.1:1/'])
  expect(two.stdout).toMatch(/^2 or 3 +maker or utility +client\/unreachable/m)
})

it('etalon status --wait prints what it is waiting for, once per reason', async () => {
  const forming = { quorum: 'forming', voting: 2 } as const
  const urls = await Promise.all([serve(0, forming), serve(1, { silent: 'barred' }), serve(2, { health: 'halted' })])
  const { exit, stderr } = await inProcess('status', '--wait', '600ms', ...urls.flatMap((url) => ['--url', url]))
  expect([exit, stderr]).toEqual([
    1,
    'waiting: nmi sees 2 of 3 needed votes; notified is not voting; maker has halted\n',
  ])
})

it("etalon status reports no stall if any replica sees a quorum, and prefixes a replica's advice with its organization", async () => {
  const late = { quorum: 'forming', voting: 1, noQuorumSinceMs: 0, advice: 'This replica catches up.' } as const
  const { stdout } = await status(await Promise.all([serve(0), serve(1), serve(3, late)]))
  expect(stdout).not.toContain('been stalled')
  expect(stdout).toContain('\nutility: This replica catches up.')
})

it('--safe-to-stop gives its verdict as the exit status, as text and as JSON', async () => {
  const peers = [stateOf(1).status.peers[0], ...stateOf(0).status.peers]
  const [voter, observer] = await Promise.all([serve(0), serve(9, { observer: {}, organization: 'lab', peers })])
  const refused = await inProcess('status', '--safe-to-stop', '--wait', '100ms', '--url', voter)
  expect(refused).toMatchObject({
    exit: 1,
    stdout: expect.stringMatching(/^Not safe to stop replica 0 of nmi\.\n0 of 4/),
  })
  const { exit, stdout } = await inProcess('status', '--safe-to-stop', '--json', '--url', observer)
  expect([exit, JSON.parse(stdout)]).toMatchObject([0, { safeToStop: true, replicas: [{ url: observer }] }])
})
