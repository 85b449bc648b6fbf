import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { onTestFinished } from 'vitest'
import { eventually } from './processes.js'
import type { RealNode } from './real-node.js'

export const MAIN = fileURLToPath(new URL('../../dist/bundle/cli/main.js', import.meta.url))

/** `etalon start` for the files of a node. The process is killed at the end of the test. */
export class ReplicaProcess {
  readonly child: ChildProcess
  readonly url: string
  /** Exit status and signal, after all output has been read. */
  readonly closed: Promise<unknown[]>
  /** Standard error so far, if it is a pipe. */
  log = ''

  constructor(node: RealNode, nodeArgs: readonly string[] = [], stdio: StdioOptions = 'pipe') {
    this.url = `http://127.0.0.1:${node.config().api.port}`
    this.child = spawn(process.execPath, [...nodeArgs, MAIN, 'start', node.path('config.json'), '--json'], { stdio })
    this.closed = once(this.child, 'close')
    this.child.stdout?.resume()
    this.child.stderr?.on('data', (chunk) => {
      this.log += chunk
    })
    onTestFinished(() => void this.child.kill('SIGKILL'))
  }

  /** Waits until the API answers. */
  async started(): Promise<this> {
    const answers = () =>
      fetch(`${this.url}/v1/health`).then(
        ({ ok }) => ok,
        () => false,
      )
    await eventually(answers, 'the start')
    return this
  }

  async metric(name: string): Promise<number> {
    const text = await (await fetch(`${this.url}/metrics`)).text()
    return Number(new RegExp(`^${name} (.+)$`, 'm').exec(text)?.[1])
  }
}
