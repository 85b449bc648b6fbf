import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { SandboxFault } from '../../../src/contracts/sandbox/faults.ts'
import { Machine } from '../../../src/contracts/sandbox/machine.ts'
import { type Case, type Member, OPERATORS } from './cases.ts'

/** Runs probe.js in the sandbox and in Node. */

/** What a case returned and what became of its arguments, or `null` if it threw. */
export type Outcome = string | null

/** Defines the global `operators`. */
export const OPERATORS_SOURCE = `globalThis.operators = { ${OPERATORS.map((it) => `'${it}': (a, b) => a ${it} b`)} };`

const PROBE = readFileSync(new URL('probe.js', import.meta.url), 'utf8')
const FUEL = 2_000_000_000
const CASES_PER_CALL = 200

let machine: Machine | undefined

/** Loads a built file, so that the probe sees the globals that the code in that file sees. */
export function sandboxWith(file: string) {
  machine ??= new Machine()
  const engine = machine
  const serve = 'etalon = (request) => JSON.stringify(probe[JSON.parse(request)[0]](JSON.parse(request)[1]) ?? null)'
  const image = engine.load(`${file}\n${PROBE};${serve}`, FUEL)
  const call = (...request: unknown[]) => JSON.parse(engine.send(JSON.stringify(request)))

  /** A fault, such as reading the clock, ends all cases of a call. Halving the list finds the one that caused it. */
  function run(cases: readonly Case[]): Outcome[] {
    if (cases.length <= CASES_PER_CALL) {
      try {
        engine.begin(image, FUEL, () => '')
        call('start', cases)
        engine.runJobs()
        return call('outcomes')
      } catch (error) {
        if (!(error instanceof SandboxFault)) throw error
        if (cases.length === 1) return [null]
      }
    }
    const half = cases.length >> 1
    return [...run(cases.slice(0, half)), ...run(cases.slice(half))]
  }

  return {
    members(): Member[] {
      engine.begin(image, FUEL, () => '')
      const globals = (member: Member) =>
        /^(globalThis"|)(etalon|probe|operators|mentions)\b/.test(member.owner + member.key)
      return call('members').filter((member: Member) => !globals(member))
    },
    run,
  }
}

/** A process of its own has the zone UTC, and globals that no test has touched. It answers on descriptor 3. */
function inNode(expression: string, input: unknown) {
  const script = `${OPERATORS_SOURCE}${PROBE}
    const input = JSON.parse(require('node:fs').readFileSync(0, 'utf8'))
    process.on('unhandledRejection', () => {})
    const answer = ${expression}
    setImmediate(() => new (require('node:net').Socket)({ fd: 3, readable: false }).end(JSON.stringify(answer ?? probe.outcomes())))`
  const { output } = spawnSync(process.execPath, ['--no-warnings', '--eval', script], {
    input: JSON.stringify(input),
    stdio: ['pipe', 'ignore', 'pipe', 'pipe'],
    env: { TZ: 'UTC', LANG: 'en_US.UTF-8' },
    maxBuffer: 2 ** 30,
    encoding: 'utf8',
  })
  if (!output[3]) throw new Error(`the probe failed in Node: ${output[2]?.slice(-2_000)}`)
  return JSON.parse(output[3])
}

export const node = {
  members: (globals: readonly string[]): Member[] => inNode('probe.members(input)', globals),
  run: (cases: readonly Case[]): Outcome[] => inNode('probe.start(input)', cases),
}
