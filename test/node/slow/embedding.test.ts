import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { isAbsolute, join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { build } from 'rolldown'
import { expect, it, onTestFinished, vi } from 'vitest'
import { createNode } from '../../../src/entries/node.ts'
import { readConfig } from '../../../src/node/config/config.ts'
import { startNode } from '../../../src/node/create-node.ts'
import { createLogger } from '../../../src/node/monitoring/logger.ts'
import { soleNode } from '../../support/real-network.ts'
import type { RealNode } from '../../support/real-node.ts'
import { writeCertificate } from '../../support/tls-files.ts'

const PROGRAM = resolve('test/support/embedding-program.mjs')
const run = promisify(execFile)

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-embedding-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

async function networkFiles(): Promise<RealNode> {
  const files = await soleNode()
  onTestFinished(() => files.network.close())
  return files
}

it("etalon runs inside an application's bundle, reports unavailable features, and does not mistake the application's files for its own", async () => {
  const folder = temporaryFolder()
  const file = join(folder, 'app/bin/program.mjs')
  const external = (name: string): boolean => !isAbsolute(name) && !/^([.#]|etalon\b)/.test(name)
  await build({
    input: PROGRAM,
    platform: 'node',
    external,
    logLevel: 'silent',
    output: { file, codeSplitting: false },
  })
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'))
  writeFileSync(join(folder, 'app/bin/worker.js'), 'setInterval(() => {}, 1000)')
  mkdirSync(join(folder, 'dashboard/assets'), { recursive: true })
  writeFileSync(join(folder, 'dashboard/assets/private.txt'), 'private')
  writeFileSync(join(folder, 'build.json'), 'the build of the application')
  const { stdout, stderr } = await run(process.execPath, [file, 'bundled', folder])
  expect(JSON.parse(stdout)).toEqual({ final: 40, page: 404, remedy: expect.stringContaining('outside the bundle') })
  // The program passes no logger.
  expect(stderr).toMatch(/"level":40.*a worker thread failed.*outside the bundle/)
  expect(stderr).not.toContain('"level":30')
})

it('restarts and failed starts of an embedded node leak no resources, and the process exits by itself', async () => {
  const { stdout } = await run(process.execPath, [PROGRAM, 'restarts', temporaryFolder()])
  const [first, second] = JSON.parse(stdout) as readonly unknown[]
  expect(first).toMatchObject({ failures: ['api/port-in-use', 'p2p/port-in-use'], timers: 0 })
  expect(second).toEqual(first)
})

it('a start that fails before the replica exists releases the data folder', async () => {
  const files = await networkFiles()
  const wrapTransport = (): never => {
    throw new Error('no transport')
  }
  const failing = startNode(readConfig(files.path('config.json')), { logger: createLogger('error'), wrapTransport })
  await expect(failing).rejects.toThrow('no transport')
  expect(existsSync(files.path('data', 'running.json'))).toBe(false)
  await files.start()
})

it('stopping a node a second time does not affect a new node in the same folder', async () => {
  const files = await networkFiles()
  const first = await createNode(readConfig(files.path('config.json')), {})
  await Promise.all([first.stop(), first.stop()])
  await files.start()
  const starts = readFileSync(files.path('data', 'starts'), 'utf8')
  await first.stop()
  expect(readFileSync(files.path('data', 'starts'), 'utf8')).toBe(starts)
  expect(existsSync(files.path('data', 'running.json'))).toBe(true)
})

it('stopping a node closes the ledger even if another component fails to stop', async () => {
  const files = await networkFiles()
  const node = (await createNode(readConfig(files.path('config.json')))) as Awaited<ReturnType<RealNode['start']>>
  const stop = node.transport.stop.bind(node.transport)
  vi.spyOn(node.transport, 'stop').mockImplementation(() => stop().then(() => Promise.reject(new Error('broken'))))
  await expect(node.stop()).rejects.toThrow('broken')
  expect((await files.start()).replica.status().health).toBe('running')
})

it('stopping a node closes a connection that has not begun its TLS handshake', async () => {
  const files = await networkFiles()
  const { api } = files.config()
  files.configure({ api: { ...api, tls: writeCertificate(files.network.folder, 'localhost') } })
  const node = await files.start()
  const socket = connect(api.port, '127.0.0.1').on('error', () => undefined)
  const closed = new Promise((done) => socket.on('close', done))
  await once(socket, 'connect')
  // Lets the server accept the connection.
  await new Promise((done) => setImmediate(done))
  await node.stop()
  await closed
})
