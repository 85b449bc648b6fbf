import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { openSync } from 'node:fs'
import { Agent, request } from 'node:http'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { processUsage } from '../../src/apps/benchmark/process-usage.ts'

const READY_MS_MAX = 30_000
const READY_PAUSE_MS = 100

/** Returns the first line that a program prints with these arguments, or nothing if it is not installed. */
export function firstLine(program: string, ...args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync(program, args, { encoding: 'utf8' })
  return status === 0 ? stdout.split('\n')[0]?.trim() : undefined
}

/** Returns free ports of the loopback interface. */
export async function freePorts(amount: number): Promise<readonly number[]> {
  const servers = await Promise.all(
    Array.from({ length: amount }, async () => {
      const server = createServer()
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
      return server
    }),
  )
  const ports = servers.map((server) => (server.address() as { port: number }).port)
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))))
  return ports
}

/** Starts a node that writes its output to a file in the folder. */
export function startNode(program: string, args: readonly string[], folder: string, name: string): ChildProcess {
  const log = openSync(join(folder, `${name}.log`), 'a')
  return spawn(program, args, { stdio: ['ignore', log, log] })
}

export async function stopNodes(nodes: readonly ChildProcess[]): Promise<void> {
  await Promise.all(
    nodes.map(async (node) => {
      if (node.exitCode !== null || node.signalCode !== null) return
      const ended = new Promise((resolve) => node.once('exit', resolve))
      node.kill('SIGKILL')
      await ended
    }),
  )
}

/** Returns the CPU time that some processes have used together, in µs. */
export const cpuMicrosOf = (pids: readonly number[]): number =>
  pids.reduce((total, pid) => total + processUsage(pid).cpuMicros, 0)

const agent = new Agent({ keepAlive: true })

/**
 * Posts JSON and returns the answer.
 * @throws Error if the status is not 200
 */
export function postJson(port: number, path: string, body: unknown): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const headers = { 'content-type': 'application/json' }
    const sent = request({ agent, port, path, host: '127.0.0.1', method: 'POST', headers }, (response) => {
      const parts: Buffer[] = []
      response.on('data', (part: Buffer) => parts.push(part))
      response.on('error', reject)
      response.on('end', () => {
        const text = Buffer.concat(parts).toString('utf8')
        if (response.statusCode === 200) resolve(JSON.parse(text))
        else reject(new Error(`HTTP ${response.statusCode}: ${text.slice(0, 200)}`))
      })
    })
    sent.on('error', reject)
    sent.end(JSON.stringify(body))
  })
}

/** Repeats an attempt until it succeeds. @throws the last error after 30 s */
export async function untilReady(attempt: () => Promise<unknown>): Promise<void> {
  const endMs = performance.now() + READY_MS_MAX
  for (;;) {
    try {
      await attempt()
      return
    } catch (error) {
      if (performance.now() > endMs) throw error
      await new Promise((resolve) => setTimeout(resolve, READY_PAUSE_MS))
    }
  }
}
