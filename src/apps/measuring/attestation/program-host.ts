import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { assert } from '../../../base/assert.ts'
import { debugAlgorithm } from './debug-algorithm.ts'
import { findNaN, type LoadedProgram, loadProgram, type ProgramOutcome } from './program.ts'
import type { HostAnswer, HostOptions, HostRequest, Source } from './program-process.ts'

/** Entry point of the child process that program-process.ts starts. */

/**
 * A watchdog thread that kills the process if it uses too much memory. Making `memory.grow` fail instead would let the
 * program continue, so the limit could affect its result. The parent enforces the time limit, and the deadline here
 * only cleans up an orphaned process.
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
// V8 keeps only ten frames of a backtrace by default.
Error.stackTraceLimit = 40

const options = JSON.parse(process.argv[2] ?? '') as HostOptions
/** The current run's deadline in ms since 1970, or 0 while idle. */
const deadline = new BigInt64Array(new SharedArrayBuffer(8))
const programs = new Map<string, Source & { readonly run: LoadedProgram }>()

function outcomeOf({ key, load, diagnosed, ...input }: HostRequest): ProgramOutcome {
  if (load !== undefined) programs.set(key, { ...load, run: loadProgram(load.kind, load.file, load.profile) })
  const program = programs.get(key)
  assert(program !== undefined, 'the parent sends the file of a program before its first run')
  if (diagnosed === undefined) return program.run(input)
  const { kind, file } = program
  return {
    ...diagnosed,
    ...(kind === 'js' ? debugAlgorithm(key, file, input, diagnosed) : findNaN(file, input, diagnosed)),
  }
}

function answer(request: HostRequest): HostAnswer {
  Atomics.store(deadline, 0, BigInt(Date.now() + options.timeMsMax + ORPHAN_GRACE_MS))
  Atomics.notify(deadline, 0)
  const outcome = outcomeOf(request)
  Atomics.store(deadline, 0, 0n)
  return { outcome, memoryBytes: process.memoryUsage.rss() }
}

await once(new Worker(WATCHDOG, { eval: true, workerData: { ...options, deadline } }), 'message')
process.on('message', (request: HostRequest) => process.send?.(answer(request)))
// Kill the process outright, because a normal exit would wait for V8's compiler threads.
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'))
process.send?.('ready')
