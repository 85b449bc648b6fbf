import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { EtalonError } from '../../../base/errors.ts'
import { errorCode } from '../../../base/thrown.ts'

/**
 * Creates a lock file containing this process's id, so that a scheduled export cannot start while the previous one is
 * running. A stale lock file, whose process has exited, is replaced.
 * @returns a function that removes the file
 * @throws EtalonError `export/busy`
 */
export function lock(path: string): () => void {
  const unlock = (): void => rmSync(path, { force: true })
  const create = (): void => writeFileSync(path, `${process.pid}\n`, { flag: 'wx' })
  try {
    create()
  } catch (error) {
    if (errorCode(error) !== 'EEXIST') throw error
    const pid = Number(readFileSync(path, 'utf8'))
    // In a container, every run may get the same process id, so a lock with our own id is stale.
    if (pid !== process.pid && isRunning(pid)) throw new EtalonError('export/busy', `process ${pid} holds ${path}`)
    unlock()
    create()
  }
  return unlock
}

function isRunning(pid: number): boolean {
  try {
    return pid > 0 && process.kill(pid, 0)
  } catch (error) {
    return errorCode(error) === 'EPERM'
  }
}
