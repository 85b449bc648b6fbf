import { writeSync } from 'node:fs'
import { LineSink, type WriteSome } from './line-sink.js'

const DESCRIPTORS = { stdout: 1, stderr: 2 } as const
type StreamName = keyof typeof DESCRIPTORS

const sinks = new Map<StreamName, LineSink>()

/** Returns the sink of a standard stream, which all loggers of the process share. */
export function sinkOf(name: StreamName): LineSink {
  const known = sinks.get(name)
  if (known !== undefined) return known
  const sink = new LineSink(withoutWaiting(name))
  sinks.set(name, sink)
  process.on('exit', () => sink.flush())
  return sink
}

/** Returns the number of lines that this process could not write to its standard streams. */
export const droppedLines = (): number => [...sinks.values()].reduce((sum, { dropped }) => sum + dropped, 0)

/**
 * Leads all output of the process through the sinks, also warnings of Node and the `console` of libraries. Node's own
 * streams would end the process on an error, wait for a terminal, and buffer without a limit for a pipe.
 */
export function guardStandardStreams(): void {
  for (const name of ['stdout', 'stderr'] as const) {
    const sink = sinkOf(name)
    const write = (chunk: string | Uint8Array, encoding: BufferEncoding, done: () => void): void => {
      sink.write(typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk)
      done()
    }
    Object.assign(process[name], { _write: write, _writev: undefined })
  }
}

/** Pipes, sockets and terminals have a handle. Node has no public way to set their mode. */
interface WithHandle {
  readonly _handle?: { setBlocking?(isBlocking: boolean): unknown } | null
}

/** Writes on the main thread, because a thread that is stuck in a write keeps the process from exiting. */
function withoutWaiting(name: StreamName): WriteSome {
  return (bytes) => {
    const stream = process[name]
    const handle = (stream as WithHandle)._handle
    // Each time, because all processes that inherited a pipe share its mode, and any of them may change it.
    handle?.setBlocking?.(false)
    try {
      return writeSync(DESCRIPTORS[name], bytes)
    } finally {
      // A program that embeds a replica expects its terminal to block.
      if (stream.isTTY) handle?.setBlocking?.(true)
    }
  }
}
