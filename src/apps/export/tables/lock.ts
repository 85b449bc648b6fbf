import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { EtalonError } from '../../../base/errors.js'

/**
 * Creates a file with the id of this process, so that a scheduled export does not start while the previous one runs. The
 * file of a process that has ended is replaced.
 * @returns a function that removes the file
 * @throws EtalonError `export/busy`
 */
export function lock(path: string): () => void {
  const unlock = (): void => rmSync(path, { force: true })
  const create = (): void => writeFileSync(path, `${process.pid}\n`, { flag: 'wx' })
  try {
    create()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    const pid = Number(readFileSync(path, 'utf8'))
    // In a container, each run may have the same id.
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
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}
