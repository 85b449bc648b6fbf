// Runs `etalon start CONFIG`, and compacts both databases of its ledger on SIGUSR2.
import { Level } from 'level'

interface Compactable extends Level<Buffer, Buffer> {
  compactRange(start: Buffer, end: Buffer): Promise<void>
}

const databases = new Map<string, Compactable>()
const { open } = Level.prototype
Level.prototype.open = function (this: Compactable, options: object = {}): Promise<void> {
  if (/ledger(.contents)?$/.test(this.location)) databases.set(this.location, this)
  return open.call(this, options)
}

async function compact(database: Compactable): Promise<void> {
  // LevelDB rewrites a table only if a newer one overlaps it.
  await database.batch([0, 254].map((byte) => ({ type: 'del', key: Buffer.of(byte) })))
  await database.compactRange(Buffer.of(0), Buffer.of(255))
}

process.on('SIGUSR2', () => {
  void Promise.allSettled([...databases.values()].map(compact)).then(() =>
    process.stderr.write(`compacted ${process.pid}\n`),
  )
})
await import(new URL('../../../bundle/cli/main.js', import.meta.url).href)
