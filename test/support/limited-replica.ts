import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { createDevelopmentNetwork, type DevelopmentNetwork } from '../../src/node/config/network-files.js'

const BUILT = resolve('dist/bundle/cli/main.js')

/** The process of a network with one replica, under a limit of open files. For tests of its resources on Linux. */
export class LimitedReplica {
  readonly url: string
  readonly network: DevelopmentNetwork
  readonly #child: ChildProcess
  readonly #folder: string

  private constructor(url: string, network: DevelopmentNetwork, child: ChildProcess, folder: string) {
    this.url = url
    this.network = network
    this.#child = child
    this.#folder = folder
  }

  static async start(openFilesMax: number): Promise<LimitedReplica> {
    const folder = mkdtempSync(join(tmpdir(), 'etalon-limited-'))
    const ports = [{ p2p: 0, api: 0 }]
    const network = await createDevelopmentNetwork({ folder, replicas: 1, ports, createdMs: Date.now() })
    const config = network.replicas[0]?.config ?? ''
    const script = `ulimit -n ${openFilesMax} && exec "$0" "$@"`
    const args = ['-c', script, process.execPath, BUILT, 'start', config, '--json']
    const child = spawn('sh', args, { stdio: ['ignore', 'pipe', 'ignore'] })
    for await (const line of createInterface({ input: child.stdout })) {
      const { url } = JSON.parse(line) as { url: string }
      return new LimitedReplica(url, network, child, folder)
    }
    throw new Error('the replica ended before it started')
  }

  openFiles(): number {
    return readdirSync(`/proc/${this.#child.pid}/fd`).length
  }

  /** Resident memory, bytes. */
  memory(): number {
    const [, kib = ''] = /^VmRSS:\s*(\d+) kB$/m.exec(readFileSync(`/proc/${this.#child.pid}/status`, 'utf8')) ?? []
    return Number(kib) * 1024
  }

  async stop(): Promise<void> {
    const ended = new Promise((done) => this.#child.once('exit', done))
    this.#child.kill('SIGKILL')
    await ended
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
