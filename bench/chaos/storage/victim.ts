import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { compiledFile } from '../../../src/base/compiled-file.ts'

/** The replica or gateway process whose system calls fail. */
export class Victim {
  readonly process: ChildProcess
  /** Resolves when the process waits for `start`. */
  readonly waiting: Promise<unknown>
  readonly #planted: boolean
  readonly #closed: Promise<void>
  /** Standard error so far. */
  log = ''
  hasEnded = false

  /** @param args the arguments of `etalon` */
  constructor(args: readonly string[], planted: boolean) {
    this.#planted = planted
    this.process = fork(compiledFile('bench/chaos/storage/replica.js'), args, {
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      // The process ends before optimized code pays off.
      execArgv: ['--no-opt', '--no-maglev'],
      // strace counts the calls of each thread, and cannot see those of io_uring.
      env: { ...process.env, UV_THREADPOOL_SIZE: '1', UV_USE_IO_URING: '0' },
    })
    this.process.stderr?.on('data', (data) => {
      this.log += data
    })
    this.waiting = once(this.process, 'message')
    this.#closed = once(this.process, 'close').then(() => {
      this.hasEnded = true
    })
  }

  get hasStarted(): boolean {
    return this.log.includes(', finalized height ')
  }

  /** The reason that it gave for a halt or an exit. */
  get problem(): string | undefined {
    const [, halted, exited] = /"problem":"(.*)","msg":"replica halted"|^error (.*)\n/m.exec(this.log) ?? []
    return halted ?? exited
  }

  async start(): Promise<void> {
    await this.waiting
    this.process.send({ planted: this.#planted })
  }

  kill(): Promise<void> {
    this.process.kill('SIGKILL')
    return this.#closed
  }
}
