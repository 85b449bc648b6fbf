import { Payloads, READING_BYTES } from '../../src/base/payloads.ts'
import type { Load } from './rows.ts'

/** Commands repeat after this many bytes, which is far more than a compressor remembers. */
const POOL_BYTES = 8 * 1024 * 1024

/** Draws the commands that a sender submits in turn. That happens before the run, so it costs neither system time. */
export function drawCommands({ content, payload }: Pick<Load, 'content' | 'payload'>, seed: number): Uint8Array[] {
  const payloads = new Payloads(seed)
  const count = Math.ceil(POOL_BYTES / (content === 'readings' ? READING_BYTES : payload))
  return Array.from({ length: count }, () => payloads.bytes(content, payload))
}

/** Returns commands as SmartBFT's callers read them: each after its length, in four bytes. */
export function framesOf(commands: readonly Uint8Array[]): Buffer {
  return Buffer.concat(
    commands.flatMap((command) => {
      const length = Buffer.alloc(4)
      length.writeUInt32BE(command.length)
      return [length, command]
    }),
  )
}
