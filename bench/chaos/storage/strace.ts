import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'

export const INJECTIONS = { kill: 'signal=KILL', EIO: 'error=EIO', ENOSPC: 'error=ENOSPC' } as const

/** Errors that pass. An outage fails every later call of that kind on that file, until the replica is restarted. */
const READ_INJECTIONS = { 'read-EIO': 'error=EIO', 'read-ENOENT': 'error=ENOENT', outage: 'error=EIO' } as const

export type Injection = keyof typeof INJECTIONS | keyof typeof READ_INJECTIONS

/** The n-th system call of one kind on one file. */
export interface Call {
  /** Relative to the folder of the replica. */
  readonly file: string
  readonly syscall: string
  /** The main thread, or another one. */
  readonly thread: 'main' | 'pool'
  /** From 1. As in strace, each thread counts for itself. */
  readonly nth: number
}

export interface Fault extends Call {
  readonly injection: Injection
}

export interface Trace {
  /** The calls so far. */
  calls(): readonly Call[]
  detach(): Promise<void>
}

const CHANGES = '/^(p?write(v2?|64)?|f(data)?sync|rename(at2?)?|link(at)?|ftruncate|copy_file_range|sendfile)$'
const READS = '/^(open(at)?|p?read(64)?|getdents(64)?|access|faccessat2?|stat|statx)$'

/** Reads the calls whose first path is in a folder, which excludes sockets, pipes and eventfds. */
function callsOf(output: string, folder: string, pid: number): readonly Call[] {
  const counts = new Map<string, number>()
  const lines = output.matchAll(/^(?:\[pid +(\d+)\] )?(\w+)\((?:AT_FDCWD[^,]*, )?(?:\d+<|")([^>"]+)/gm)
  return [...lines].flatMap(([, thread = `${pid}`, syscall = '', path = '']) => {
    if (!`${path}/`.startsWith(`${folder}/`)) return []
    const key = `${thread} ${syscall} ${path}`
    const nth = (counts.get(key) ?? 0) + 1
    counts.set(key, nth)
    return [{ file: path.slice(folder.length + 1) || '.', syscall, thread: thread === `${pid}` ? 'main' : 'pool', nth }]
  })
}

/** Attaches to a process. With a fault, it traces only the calls of that kind, file and thread. */
export async function attach(pid: number, folder: string, kind: 'changes' | 'reads', fault?: Fault): Promise<Trace> {
  const injections = { ...INJECTIONS, ...READ_INJECTIONS }
  const filter =
    fault === undefined
      ? ['-f', `--trace=${kind === 'reads' ? READS : CHANGES}`]
      : [
          `--trace=${fault.syscall}`,
          `--trace-path=${join(folder, fault.file)}`,
          `--inject=${fault.syscall}:${injections[fault.injection]}:when=${fault.nth}${fault.injection === 'outage' ? '+' : ''}`,
        ]
  const threads = fault?.thread === 'pool' ? readdirSync(`/proc/${pid}/task`).filter((id) => id !== `${pid}`) : [pid]
  const tracer = spawn('strace', ['-y', '-s0', ...filter, '-p', threads.join()], {
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  const closed = once(tracer, 'close')
  let output = ''
  await new Promise<void>((resolve, reject) => {
    tracer.stderr.on('data', (data) => {
      output += data
      if (output.split(' attached').length > threads.length) resolve()
    })
    closed.then(() => reject(new Error(`strace did not attach: ${output}`)), reject)
  })
  return {
    calls: () => callsOf(output, folder, pid),
    async detach() {
      tracer.kill()
      await closed
    },
  }
}
