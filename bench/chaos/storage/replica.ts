// Runs `etalon start CONFIG` when its parent says so, which can attach strace first.
import { once } from 'node:events'
import { type FileHandle, open, stat } from 'node:fs/promises'

/** The planted bug: the write-ahead log reports each append as done, but makes it only with the next one. */
async function delayAppends(): Promise<void> {
  const handle = await open(process.execPath)
  const prototype = Object.getPrototypeOf(handle)
  await handle.close()
  const { write } = prototype
  const delayed = new WeakMap<FileHandle, unknown[]>()
  prototype.write = async function (this: FileHandle, ...args: [Uint8Array, number, number, number]) {
    const [, , length, position] = args
    if (position === 0) return write.apply(this, args)
    if (delayed.has(this)) await write.apply(this, delayed.get(this))
    delayed.set(this, args)
    return { bytesWritten: length }
  }
}

// strace attaches to the threads that exist, and Node 24 starts its pool only with the first task.
await stat('.')
process.send?.('waiting')
const [{ planted }] = await once(process, 'message')
if (planted) await delayAppends()
await import(new URL('../../../bundle/cli/main.js', import.meta.url).href)
