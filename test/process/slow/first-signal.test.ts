import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { BUILT } from '../../cli/support.ts'
import { RealNetwork } from '../../support/real-network.ts'

const AS_PID_1 = ['--map-root-user', '--pid', '--fork', '--kill-child']
const canRun = spawnSync('unshare', [...AS_PID_1, 'true']).status === 0
if (!canRun) console.warn('skipped: signals to PID 1 need `unshare` and user namespaces')

describe.skipIf(!canRun)('as PID 1, while it waits for a server that does not answer,', () => {
  let network: RealNetwork
  beforeAll(async () => {
    network = await RealNetwork.found(1)
  })
  afterAll(() => network.close())

  function tokenFile(): string {
    const path = join(network.folder, 'operator.token')
    writeFileSync(path, 'token', { mode: 0o600 })
    return path
  }

  it.each([
    [
      'a starting gateway',
      (at) => [
        'gateway',
        '--data',
        `postgres://etalon@${at}/etalon`,
        '--port',
        '0',
        '--operator-token-file',
        tokenFile(),
      ],
    ],
    ['any other command', () => ['log', 'append', 'note', 'subject', 'text']],
  ])('%s ends on SIGTERM', async (_, argsFor) => {
    const silent = createServer((socket) => socket.on('error', () => undefined)).listen(0, '127.0.0.1')
    onTestFinished(() => void silent.close())
    await once(silent, 'listening')
    const address = `127.0.0.1:${silent.address().port}`
    const source = [
      '--url',
      `http://${address}`,
      '--genesis',
      network.genesisPath,
      '--key',
      network.adminKeyFile('nmi'),
    ]
    const child = spawn('unshare', [...AS_PID_1, process.execPath, BUILT, ...argsFor(address), ...source])
    onTestFinished(() => void child.kill('SIGKILL'))
    const exited = once(child, 'exit')
    await once(silent, 'connection')
    const pid = Number(readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8'))
    process.kill(pid, 'SIGTERM')
    expect(await exited).toEqual([143, null])
  })
})
