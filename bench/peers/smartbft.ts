import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { compiledFile } from '../../src/base/compiled-file.ts'
import { BenchError } from '../report/bench-error.ts'
import { drawCommands, framesOf } from './commands.ts'
import { cpuMicrosOf, freePorts, stopNodes } from './processes.ts'
import { type Load, NODES, type RunFigures, type Sites } from './rows.ts'

const SOURCES = fileURLToPath(compiledFile('../bench/peers/smartbft'))
/** Go compiles nothing at run time, so a short warm-up is enough. */
const WARM_UP_SECONDS_MAX = 3

export interface SmartBftRun extends Load {
  /** The folder that `buildSmartBft` has filled. */
  readonly programs: string
  /** Whether the callers run in the leader's process, instead of in their own. */
  readonly isEmbedded: boolean
  /** Requests in a full block. */
  readonly batch: number
}

/** Builds the node and the load generator into a folder, and returns SmartBFT's version. */
export function buildSmartBft(programs: string): string {
  try {
    execFileSync('go', ['build', '-buildvcs=false', '-o', `${programs}/`, './...'], {
      cwd: SOURCES,
      stdio: ['ignore', 2, 2],
    })
  } catch {
    throw new BenchError('SmartBFT could not be built; it needs Go 1.27 or later, and access to a Go module proxy')
  }
  return /SmartBFT (\S+)/.exec(readFileSync(join(SOURCES, 'go.mod'), 'utf8'))?.[1] ?? 'unknown'
}

interface Program {
  readonly child: ChildProcess
  /** Skips output until a line starts with the text, and returns that line. @throws BenchError if the program ends */
  until(start: string): Promise<string>
}

function startProgram([program, ...args]: readonly [string, ...string[]], logPath: string): Program {
  const log = openSync(logPath, 'a')
  // Like replicas, each gets its own session, and so an equal share of the CPU. It exits when its input closes.
  const child = spawn(program, args, {
    stdio: ['pipe', 'pipe', log],
    detached: true,
    env: { ...process.env, GOGC: '400' },
  })
  closeSync(log)
  const lines = createInterface(child.stdout as Readable)[Symbol.asyncIterator]()
  async function until(start: string): Promise<string> {
    for (;;) {
      const { done, value } = await lines.next()
      if (done) throw new BenchError(`SmartBFT stopped: ${readFileSync(logPath, 'utf8').slice(-500)}`)
      if (value.startsWith(start)) return value
    }
  }
  return { child, until }
}

const flagsOf = (options: object): string[] => Object.entries(options).map(([name, value]) => `-${name}=${value}`)

/** Measures four new SmartBFT nodes. @param folder an empty folder for their data */
export async function runSmartBft(run: SmartBftRun, sites: Sites, folder: string): Promise<RunFigures> {
  const { programs, isEmbedded, batch, callers } = run
  const commands = join(folder, 'commands')
  writeFileSync(commands, framesOf(drawCommands(run, 0)))
  const ports = await freePorts(2 * NODES)
  const ids = Array.from({ length: NODES }, (_, id) => id)
  const peers = ids.map((id) => `${sites.addressOf(id)}:${ports[id]}`)
  const clients = ids.map((id) => `${sites.addressOf(id)}:${ports[NODES + id]}`)
  const warmUp = Math.min(run.warmUpSeconds, WARM_UP_SECONDS_MAX)
  const load = flagsOf({ callers, commands, 'warm-up': `${warmUp}s`, measured: `${run.seconds}s` })
  const started: Program[] = []
  const start = (command: readonly [string, ...string[]]): Program => {
    const program = startProgram(command, join(folder, `${started.length}.log`))
    started.push(program)
    return program
  }
  const startNode = async (id: number, more: readonly string[] = []): Promise<Program> => {
    const flags = flagsOf({
      id: id + 1,
      peers,
      clients: clients[id],
      dir: join(folder, `n${id}`),
      batch,
      interval: '40ms',
    })
    const node = start(sites.commandAt(id, [join(programs, 'node'), ...flags, ...more]))
    await node.until('READY')
    return node
  }
  try {
    // The leader starts last, because its callers begin at once.
    await Promise.all(ids.slice(1).map((id) => startNode(id)))
    const leader = await startNode(0, isEmbedded ? load : [])
    const pids = started.flatMap(({ child }) => child.pid ?? [])
    return await measure(isEmbedded ? leader : start([join(programs, 'load'), `-nodes=${clients}`, ...load]), pids)
  } finally {
    await stopNodes(started.map(({ child }) => child))
  }
}

async function measure(callers: Program, pids: readonly number[]): Promise<RunFigures> {
  await callers.until('BEGIN')
  const before = cpuMicrosOf(pids)
  await callers.until('END')
  const micros = cpuMicrosOf(pids) - before
  const printed: Record<'commands' | 'seconds' | 'p50Ms' | 'p99Ms', number> = JSON.parse(await callers.until('{'))
  const { commands, seconds, p50Ms, p99Ms } = printed
  return { perSecond: commands / seconds, p50Ms, p99Ms, cpuMicros: micros / commands / NODES }
}
