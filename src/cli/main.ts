#!/usr/bin/env node
import module from 'node:module'
import { isolateLookups } from './lookups.js'

/** How long open handles may keep the process alive after a command has finished, in milliseconds. */
const LINGER_MS = 1_000

// `etalon contracts | head` closes the pipe early, which is not an error.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error
  process.exit()
})

// Enable the compile cache, which cuts the program's load time by a third. `enableCompileCache` exists only from Node
// 22.8 on.
const { enableCompileCache } = module as { readonly enableCompileCache?: () => unknown }
enableCompileCache?.()
isolateLookups()
const { run } = await import('./program.js')
process.exitCode = await run(process.argv.slice(2))
// Force the exit if handles linger. Otherwise a replica that failed to start could stay alive, and its supervisor would
// never restart it.
setTimeout(() => process.exit(), LINGER_MS).unref()
