import { writeSync } from 'node:fs'
import { LineSink, type WriteSome } from './line-sink.ts'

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
 * Routes all process output through the sinks, including Node's warnings and `console` calls in libraries. Node's own
 * streams would crash on an error, block on a terminal, and buffer without limit on a pipe.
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

/** Node's internal handle for pipes, sockets and terminals. There is no public API to make them non-blocking. */
interface WithHandle {
  readonly _handle?: { setBlocking?(isBlocking: boolean): unknown } | null
}

/**
 * Creates a non-blocking writer for a standard stream. It runs on the main thread, because a worker that is stuck in a
 * write would keep the process from exiting.
 */
function withoutWaiting(name: StreamName): WriteSome {
  return (bytes) => {
    const stream = process[name]
    const handle = (stream as WithHandle)._handle
    // Set the mode on every write, because all processes that inherited a pipe share its mode, and any of them may
    // change it.
    handle?.setBlocking?.(false)
    try {
      return writeSync(DESCRIPTORS[name], bytes)
    } finally {
      // Make a terminal blocking again, because a program that embeds a replica expects that.
      if (stream.isTTY) handle?.setBlocking?.(true)
    }
  }
}
