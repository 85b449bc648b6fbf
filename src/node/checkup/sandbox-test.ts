import { Memory } from '../../contracts/sandbox/memory.js'
import { machineOfCalls } from '../../contracts/sandbox/sandbox.js'
import type { Finding } from './finding.js'

/** A call through the host and back, with the answer and the fuel that engine 1 gives on every machine. */
const KNOWN = {
  source: 'var etalon = (request, host) => host(JSON.stringify([request.toUpperCase(), 0.1 + 0.2, String(2n ** 70n)]))',
  request: 'zähler',
  answer: '["ZÄHLER",0.30000000000000004,"1180591620717411303424"]',
  fuel: 2_475,
}
/** Far more than loading and calling it need. */
const FUEL_MAX = 1_000_000

const MEMORY_PROBLEM =
  'its WebAssembly memory cannot be reserved. That takes about 20 GiB of extra address space, so remove any limit such as `ulimit -v`'

let hasPassed = false

/**
 * Runs code in the sandbox. Unlike the rest of the self-test, a failure does not prevent the start, because a network
 * without deployed code never needs the sandbox.
 * @returns why this thread cannot run it
 */
export function sandboxProblem(): string | undefined {
  if (hasPassed) return undefined
  try {
    runKnownCall()
    hasPassed = true
    return undefined
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error)
    return error instanceof RangeError && message.startsWith('WebAssembly.Memory') ? MEMORY_PROBLEM : message
  }
}

function runKnownCall(): void {
  // Queries have a second machine. Booting it would double the cost of this test, and only its memory can still fail.
  // That is reserved first, so a process with room for one memory is not left holding it.
  const queryMemory = new Memory()
  const machine = machineOfCalls()
  // Keeps the garbage collector from releasing it any earlier.
  queryMemory.written()
  machine.begin(machine.load(KNOWN.source, FUEL_MAX), FUEL_MAX, (request) => request)
  const answer = machine.send(KNOWN.request)
  machine.end()
  if (answer !== KNOWN.answer || machine.fuelUsed !== KNOWN.fuel)
    throw new Error('it computes a wrong result. Run an official build of Node')
}

export const sandboxProblemText = (problem: string): string =>
  `this replica cannot run the sandbox, so it will halt at the first call of deployed code: ${problem}`

/** @param hasCode whether a contract is deployed, which turns the warning into a problem */
export function sandboxFindings(problem: string | undefined, hasCode: boolean): readonly Finding[] {
  if (problem === undefined) return []
  const remedy = 'Fix the cause and restart the replica. Until then, do not approve or call deployed code.'
  return [{ what: 'sandbox', isGood: !hasCode, isWarning: !hasCode, text: sandboxProblemText(problem), remedy }]
}
