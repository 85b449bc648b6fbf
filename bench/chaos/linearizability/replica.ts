// Runs `etalon start CONFIG` with embedded callers of the store. Its first arguments are the history's folder and the mode.
import { registerHooks } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Callers, type Store, TIMEOUT_MS } from './callers.ts'
import { Recorder } from './history.ts'

const CALLERS = 32

const [folder = '', mode] = process.argv.splice(2, 2)
if (mode === 'small-quorum') registerHooks(await import('./planted.ts'))
const { RestartingNode } = await import('../../../src/node/restarting-node.ts')
const { store } = await import(pathToFileURL(join(folder, 'store.mjs')).href)

const { start } = RestartingNode
RestartingNode.start = async (...args) => {
  const running = await start(...args)
  const callers = new Callers(new Recorder(folder, 'embedded'), mode !== 'stale-reads')
  const handleOf = (caller: number): unknown =>
    running.node?.contract(store, { client: `caller-${caller}`, timeoutMs: TIMEOUT_MS })
  callers.add(CALLERS, (caller) => handleOf(caller) as Store | undefined)
  process.on('SIGUSR2', () => void callers.stop())
  return running
}
await import(new URL('../../../src/cli/main.js', import.meta.url).href)
