import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { assert } from '../../base/assert.js'
import type { Digest } from '../../protocol/types/index.js'
import { type LoadedProgram, loadProgram } from './program.js'
import type { HostAnswer, HostOptions, HostRequest } from './program-process.js'

/** The main module of the child in program-process.ts. */

/**
 * Kills the process once it has too much memory. Letting `memory.grow` fail instead would allow a program to continue, and
 * a limit to shape its result. The parent enforces the time limit, so the deadline here only ends an orphan.
 */
const WATCHDOG = `
const { parentPort, workerData } = require('node:worker_threads')
const { memoryBytesMax, outOfMemory, deadline } = workerData
const [RUNNING_POLL_MS, IDLE_POLL_MS] = [5, 100]
parentPort.postMessage('watching')
for (;;) {
  const deadlineMs = Atomics.load(deadline, 0)
  const isTooLarge = process.memoryUsage.rss() > memoryBytesMax
  if (isTooLarge || (deadlineMs > 0n && Date.now() > deadlineMs)) {
    try {
      if (isTooLarge) require('node:fs').writeSync(2, outOfMemory)
    } finally {
      process.kill(process.pid, 'SIGKILL')
    }
  }
  Atomics.wait(deadline, 0, deadlineMs, deadlineMs > 0n ? RUNNING_POLL_MS : IDLE_POLL_MS)
}`
const ORPHAN_GRACE_MS = 5_000

const options = JSON.parse(process.argv[2] ?? '') as HostOptions
/** The end of the current run in ms since 1970, or 0. */
const deadline = new BigInt64Array(new SharedArrayBuffer(8))
const programs = new Map<Digest, LoadedProgram>()

function answer({ hash, load, ...input }: HostRequest): HostAnswer {
  Atomics.store(deadline, 0, BigInt(Date.now() + options.timeMsMax + ORPHAN_GRACE_MS))
  Atomics.notify(deadline, 0)
  if (load !== undefined) programs.set(hash, loadProgram(load.kind, load.file))
  const program = programs.get(hash)
  assert(program !== undefined, 'the parent sends the file of a program before its first run')
  const outcome = program(input)
  Atomics.store(deadline, 0, 0n)
  return { outcome, memoryBytes: process.memoryUsage.rss() }
}

await once(new Worker(WATCHDOG, { eval: true, workerData: { ...options, deadline } }), 'message')
process.on('message', (request: HostRequest) => process.send?.(answer(request)))
// An orderly exit would wait for the compiler's threads.
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'))
process.send?.('ready')
