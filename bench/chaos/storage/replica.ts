// Runs `etalon` when its parent says so, which can attach strace first.
import { once } from 'node:events'
import { write } from 'node:fs'
import { stat } from 'node:fs/promises'
import { promisify } from 'node:util'

/** The planted bug: the write-ahead log reports each append as done, but makes it only with the next one. */
function delayAppends(): void {
  type Write = [descriptor: number, bytes: Uint8Array, offset: number, length: number, position: number]
  const writeAt: (...args: Write) => Promise<unknown> = promisify(write)
  const delayed = new Map<number, Write>()
  const writeLate = async (...args: Write): Promise<unknown> => {
    const [descriptor, , , length, position] = args
    const earlier = delayed.get(descriptor)
    // A new file may have the descriptor of a closed one.
    delayed.delete(descriptor)
    if (position === 0) return writeAt(...args)
    if (earlier !== undefined) await writeAt(...earlier)
    delayed.set(descriptor, args)
    return { bytesWritten: length }
  }
  // The log is the only user of this form of `write`.
  Object.assign(write, { [promisify.custom]: writeLate })
}

// strace attaches to the threads that exist, and Node starts its pool only with the first task.
await stat('.')
process.send?.('waiting')
const [{ planted }] = await once(process, 'message')
if (planted) delayAppends()
await import(new URL('../../../bundle/cli/main.js', import.meta.url).href)
