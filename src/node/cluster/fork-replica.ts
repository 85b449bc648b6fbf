import { type ChildProcess, fork } from 'node:child_process'
import { existsSync } from 'node:fs'
import { PROGRAM } from '../../base/compiled-file.ts'
import { EtalonError } from '../../base/errors.ts'

interface Program {
  readonly path: URL | string
  readonly args: readonly string[]
}

const ETALON_START: Program = { path: PROGRAM, args: ['start'] }

/**
 * Starts a replica as a child process, which sends an IPC message once its API is up. If this process dies, the IPC
 * channel closes and the replica stops itself.
 * @param log file descriptor for its output
 * @throws EtalonError `cluster/start-failed`
 */
export function forkReplica(configPath: string, log: number | 'ignore', program = ETALON_START): ChildProcess {
  if (program === ETALON_START && !existsSync(PROGRAM)) {
    const remedy = 'If this program is bundled, leave etalon outside the bundle.'
    throw new EtalonError('cluster/start-failed', `etalon's command-line program was not found at ${PROGRAM}`, {
      remedy,
    })
  }
  return fork(program.path, [...program.args, configPath], {
    stdio: ['ignore', log, log, 'ipc'],
    // Start each replica in its own session. Ctrl-C in a terminal then reaches only this process, which can compare the
    // replicas before stopping them. Linux also divides CPU time by session, so each replica gets an equal share.
    detached: true,
    // Limit malloc arenas, as deploy/etalon.service does. glibc reads this variable only at process start.
    env: { MALLOC_ARENA_MAX: '1', ...process.env },
  })
}
