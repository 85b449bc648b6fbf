import { errorMessage } from '../../base/thrown.ts'
import { Memory } from '../../contracts/sandbox/memory.ts'
import { machineOfCalls } from '../../contracts/sandbox/sandbox.ts'
import type { Finding } from './finding.ts'

/**
 * A known-answer test that includes a host call. Engine 1 must produce this answer and use this much fuel on every
 * machine.
 */
const KNOWN = {
  source: 'var etalon = (request, host) => host(JSON.stringify([request.toUpperCase(), 0.1 + 0.2, String(2n ** 70n)]))',
  request: 'zähler',
  answer: '["ZÄHLER",0.30000000000000004,"1180591620717411303424"]',
  fuel: 2_475,
}
/** Fuel limit for the known-answer test, far above what it needs. */
const FUEL_MAX = 1_000_000

const MEMORY_PROBLEM =
  'its WebAssembly memory cannot be reserved. That takes about 20 GiB of extra address space, so remove any limit such as `ulimit -v`'

let hasPassed = false

/**
 * Tests the sandbox. Unlike the rest of the self-test, a failure does not prevent startup, because a network without
 * deployed code never needs the sandbox.
 * @returns why this thread cannot run the sandbox, or `undefined` if it can
 */
export function sandboxProblem(): string | undefined {
  if (hasPassed) return undefined
  try {
    runKnownCall()
    hasPassed = true
    return undefined
  } catch (error) {
    const message = errorMessage(error)
    return error instanceof RangeError && message.startsWith('WebAssembly.Memory') ? MEMORY_PROBLEM : message
  }
}

function runKnownCall(): void {
  // Queries use a second sandbox instance. Booting it would double the cost of this test, so only check that its memory
  // can be reserved. Do that first, so that a process with room for only one instance does not keep that memory after
  // the test fails.
  const queryMemory = new Memory()
  const machine = machineOfCalls()
  // Keep `queryMemory` alive until here, so that both memories exist at the same time.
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
