#!/usr/bin/env node
import module from 'node:module'
import '../base/polyfill.js'
import { isolateLookups } from './lookups.js'

/** Time in ms that open handles of a finished command may keep the process alive. */
const LINGER_MS = 1_000

// `etalon contracts | head` closes the pipe early. This is no error.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error
  process.exit()
})

// Saves a third of the time to load the program. Node has this function from version 22.1 on.
const { enableCompileCache } = module as { readonly enableCompileCache?: () => unknown }
enableCompileCache?.()
isolateLookups()
const { run } = await import('./program.js')
process.exitCode = await run(process.argv.slice(2))
// Supervisors wait for the end of a replica that could not start.
setTimeout(() => process.exit(), LINGER_MS).unref()
