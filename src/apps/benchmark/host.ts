import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { PROGRAM } from '../../base/compiled-file.ts'
import { EtalonError } from '../../base/errors.ts'
import { Agent } from './agent.ts'

/**
 * The link between the benchmark command and an agent: lines of JSON on the agent's stdin and stdout, carried by ssh if
 * the agent is remote. When the link ends for any reason, the agent cleans up and exits.
 */

/** A machine that takes part in a benchmark. */
export interface Place {
  /** The ssh destination. Absent for the local machine. */
  readonly destination?: string
  /** The IP address at which the other machines reach this machine, if that differs from the address that ssh uses. */
  readonly address?: string
  /** A module and its arguments, to run on this machine instead of `etalon bench agent`. */
  readonly agent?: readonly string[]
}

export interface SshOptions {
  /** The ssh command, with its options. */
  readonly ssh: readonly string[]
  /** The command that runs etalon on the other machines. */
  readonly remoteEtalon: string
}

interface Request {
  readonly id: number
  readonly method: keyof Agent
  readonly argument: unknown
}

interface Reply {
  readonly id: number
  readonly result?: unknown
  readonly error?: { readonly code?: string; readonly message: string }
}

const HEARTBEAT_MS = 1_000
/**
 * Time without any message after which `etalon bench run` and its agents consider their connection lost.
 * @limit seconds. Beyond the limit: `cluster/host-failed`, and the agent stops its replicas.
 */
const SILENT_SECONDS_MAX = 30
const ERROR_TAIL_CHARACTERS = 1_000
/** How long an agent may take to clean up before its process is killed. */
const CLOSE_MS = 15_000

/**
 * Passes incoming messages to `onMessage`, and sends heartbeats. Resolves when the other side closes the link or goes
 * silent.
 */
function listen<Message>(input: Readable, output: Writable, onMessage: (message: Message) => void): Promise<void> {
  // Count timer ticks instead of elapsed time, so that a stall in this process is not blamed on the other side.
  let silentBeats = 0
  return new Promise((resolve) => {
    const timer = setInterval(() => {
      silentBeats += 1
      if (silentBeats * HEARTBEAT_MS > SILENT_SECONDS_MAX * 1_000) end()
      else output.write('\n')
    }, HEARTBEAT_MS)
    const end = (): void => {
      clearInterval(timer)
      resolve()
    }
    output.on('error', end)
    const lines = createInterface({ input }).on('close', end)
    lines.on('line', (line) => {
      silentBeats = 0
      // Search for the start of the message, because a login shell may print a greeting before it on the same line.
      const start = line.indexOf('{"id":')
      if (start >= 0) onMessage(JSON.parse(line.slice(start)) as Message)
    })
  })
}

/** Serves as an agent until the link ends or a signal arrives, and then cleans up. */
export async function serveAgent(agent: Agent = new Agent()): Promise<void> {
  const answer = async ({ id, method, argument }: Request): Promise<void> => {
    let reply: Reply
    try {
      reply = { id, result: await agent[method](argument as never) }
    } catch (error) {
      const { code, message } = error as EtalonError
      reply = { id, error: { ...(error instanceof EtalonError && { code }), message } }
    }
    process.stdout.write(`${JSON.stringify(reply)}\n`)
  }
  // The CLI's default listener would exit on a broken pipe, before the replicas are stopped.
  process.stdout.removeAllListeners('error')
  const signalled = new Promise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, resolve)
  })
  await Promise.race([signalled, listen<Request>(process.stdin, process.stdout, (request) => void answer(request))])
  await agent.stop()
}

/** The benchmark command's handle on an agent. */
export class Host {
  readonly name: string
  readonly #child: ChildProcessWithoutNullStreams
  readonly #waiting = new Map<number, (reply: Reply) => void>()
  readonly #exited: Promise<unknown>
  #requests = 0
  #lastWords = ''
  /** Rejects when the link has ended. */
  readonly lost: Promise<never>

  constructor(
    { destination, agent = [fileURLToPath(PROGRAM), 'bench', 'agent'] }: Place,
    { ssh, remoteEtalon }: SshOptions,
  ) {
    this.name = destination ?? 'this machine'
    const [program, ...args] =
      destination === undefined
        ? [process.execPath, ...agent]
        : [...ssh, '-T', '-o', 'BatchMode=yes', '--', destination, `${remoteEtalon} bench agent`]
    // Use a separate process group, so that Ctrl-C reaches only the command, which then closes the link.
    const child = spawn(program as string, args, { detached: true })
    this.#child = child
    const keep = (text: unknown): void => {
      this.#lastWords = `${this.#lastWords}${text}`.slice(-ERROR_TAIL_CHARACTERS)
    }
    child.on('error', keep).stderr.on('data', keep)
    this.#exited = new Promise((resolve) => child.once('close', resolve))
    this.lost = listen<Reply>(child.stdout, child.stdin, (reply) => this.#waiting.get(reply.id)?.(reply)).then(
      async () => {
        await this.close()
        throw new EtalonError(
          'cluster/host-failed',
          `${this.name}: ${this.#lastWords.trim() || 'the connection was lost'}`,
        )
      },
    )
    this.lost.catch(() => undefined)
  }

  /** Calls a method of the agent. @throws EtalonError the method's own error, or `cluster/host-failed` */
  async call<Method extends keyof Agent>(
    method: Method,
    ...[argument]: Parameters<Agent[Method]>
  ): Promise<Awaited<ReturnType<Agent[Method]>>> {
    this.#requests += 1
    const id = this.#requests
    const replied = new Promise<Reply>((resolve) => this.#waiting.set(id, resolve))
    this.#child.stdin.write(`${JSON.stringify({ id, method, argument })}\n`)
    const { result, error } = await Promise.race([replied, this.lost])
    if (error === undefined) return result as never
    throw new EtalonError(
      (error.code ?? 'cluster/host-failed') as 'cluster/host-failed',
      `${this.name}: ${error.message}`,
    )
  }

  /** Ends the link. Resolves when the child process has exited, killing it if it takes longer than `CLOSE_MS`. */
  async close(): Promise<void> {
    this.#child.stdin.end()
    const timer = setTimeout(() => {
      this.#child.kill('SIGKILL')
      this.#child.stdout.destroy()
      this.#child.stderr.destroy()
    }, CLOSE_MS)
    await this.#exited
    clearTimeout(timer)
  }
}
