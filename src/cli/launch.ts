// Until the version is checked, this file may load only what every Node has.
import module from 'node:module'
import { constants } from 'node:os'
import { nodeRefusal } from '../platform/node-version.ts'

/** How long open handles may keep the process alive after a command has finished, in milliseconds. */
const LINGER_MS = 1_000

interface Program {
  run(args: readonly string[]): Promise<number>
}

/** Prepares the process, and then loads a program and runs it. */
export async function launch(load: () => Promise<Program>): Promise<void> {
  const args = process.argv.slice(2)

  // `etalon contracts | head` closes the pipe early, which is not an error.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error
    process.exit()
  })

  // In a container, Linux drops a signal to PID 1 unless it has a handler. This one stands in for the default action.
  for (const signal of process.pid === 1 ? (['SIGINT', 'SIGTERM'] as const) : []) {
    process.on(signal, () => {
      if (process.listenerCount(signal) === 1) process.exit(128 + constants.signals[signal])
    })
  }

  const refusal = nodeRefusal()
  if (refusal !== undefined) {
    process.stderr.write(`error ${refusal.code}: ${refusal.message}\n  what to do: ${refusal.remedy}\n`)
    if (args.includes('--json')) process.stdout.write(`${JSON.stringify({ error: refusal })}\n`)
    process.exit(1)
  }

  // The compile cache cuts the program's load time by a third.
  module.enableCompileCache()
  const { isolateLookups } = await import('./lookups.ts')
  isolateLookups()
  const { run } = await load()
  process.exitCode = await run(args)
  // Force the exit if handles linger. Otherwise a replica that failed to start could stay alive, and its supervisor would
  // never restart it.
  setTimeout(() => process.exit(), LINGER_MS).unref()
}
