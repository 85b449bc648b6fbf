import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { operatorHeaders } from '../../../../bench/gateway/processes.ts'
import { BUILT } from '../../../cli/support.ts'
import { eventually } from '../../../support/eventually.ts'
import { COSTLY_MESSAGES } from '../costly-messages.ts'
import { at, Caller, reading, World } from '../support.ts'

const world = new World()

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await new Promise((done) => server.close(done))
  return port
}

it.each([0, 2])(
  'a gateway with %i workers and a heap of 256 MB survives each costly message',
  { timeout: 900_000 },
  async (workers) => {
    const meter = await world.enrol()
    const port = await freePort()
    const network = ['--url', world.urls[0] ?? '', '--genesis', world.nodes.genesisPath]
    const data = world.newFolder()
    const own = ['--data', data, '--port', `${port}`, '--workers', `${workers}`, '--wait', '1s']
    const args = ['gateway', ...network, ...own, '--key', world.nodes.adminKeyFile('utility')]
    const child = spawn(process.execPath, ['--max-old-space-size=256', BUILT, ...args], { stdio: 'ignore' })
    const exited = once(child, 'exit')
    const stop = async (): Promise<void> => {
      child.kill('SIGKILL')
      await exited
    }
    onTestFinished(stop)
    const gateway = new Caller({ url: `http://127.0.0.1:${port}`, stop })
    await gateway.healthy()

    const hasEnded = (): boolean => child.exitCode !== null || child.signalCode !== null
    for (const [name, message] of Object.entries(COSTLY_MESSAGES)) {
      expect((await gateway.send(message(), '/v1/records?wait=false')).status, name).toBe(202)
      await eventually(async () => hasEnded() || (await gateway.health()).backlog === 0, name)
      expect(hasEnded(), name).toBe(false)
    }
    await gateway.send(reading(meter, 1))
    const headers = operatorHeaders(join(data, 'operator.token'))
    await eventually(
      async () => (await fetch(`${gateway.url}${at(meter.instrument, 1)}/proof`, { headers })).ok,
      'a proof',
    )
  },
)
