import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { eventually } from '../support/processes.js'
import { RealNode } from '../support/real-node.js'

const MAIN = fileURLToPath(new URL('../../dist/bundle/cli/main.js', import.meta.url))

it('a replica goes on after the signals of a log rotation, opens no debugger, and stops in order', async () => {
  const node = await RealNode.create()
  const child = spawn(process.execPath, ['--inspect-port=127.0.0.1:0', MAIN, 'start', node.path('config.json')])
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await node.close()
  })
  const closed = once(child, 'close')
  let errors = ''
  child.stderr.on('data', (chunk) => {
    errors += chunk
  })
  const url = () => /at (http\S+), finalized/.exec(errors)?.[1]
  await eventually(() => url() !== undefined, 'the start')
  for (const signal of ['SIGUSR1', 'SIGHUP'] as const) {
    child.kill(signal)
    expect((await fetch(`${url()}/v1/genesis`)).status).toBe(200)
  }
  child.kill('SIGTERM')
  expect(await closed).toEqual([0, null])
  expect(errors).not.toContain('Debugger')
})
