import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { ACTIONS } from './actions/index.ts'
import { describeFinding, type Finding, judgeGuard } from './guards.ts'
import { allObligations, type Obligation } from './obligations.ts'
import { scriptOf } from './tools/smt.ts'
import { type Answer, cvc5, type Solver, z3 } from './tools/solvers.ts'

const USAGE = `npm run prove -- [options]

Checks the proof of agreement in spec/. Exits with 1 unless every obligation is proved.

  --only TEXT     only the obligations, or guards, whose name contains TEXT
  --guards        instead: remove each guard in turn, and fail unless the proof then has a counterexample
  --cvc5 PROGRAM  use cvc5 instead of Z3
  --save DIR      also save each obligation as an SMT-LIB file
  --json          print one JSON object as the last line of standard output
`

const OPTIONS = {
  only: { type: 'string', default: '' },
  guards: { type: 'boolean', default: false },
  cvc5: { type: 'string' },
  save: { type: 'string' },
  json: { type: 'boolean', default: false },
  help: { type: 'boolean', default: false },
} as const

interface Report {
  readonly isSuccess: boolean
  readonly summary: string
  readonly fields: object
}

const say = (text: string): boolean => process.stderr.write(`${text}\n`)
const answerTo = (solver: Solver, { premises, goal }: Obligation): Promise<Answer> =>
  solver.check(scriptOf(premises, goal))

async function prove(solver: Solver, obligations: readonly Obligation[]): Promise<Report> {
  const failed: string[] = []
  for (const obligation of obligations) {
    const answer = await answerTo(solver, obligation)
    if (answer === 'unsat') continue
    failed.push(obligation.name)
    say(`not proved: ${obligation.name} (${answer})`)
  }
  const proved = obligations.length - failed.length
  return {
    isSuccess: proved > 0 && failed.length === 0,
    summary: `${solver.name} proved ${proved} of ${obligations.length} obligations`,
    fields: { obligations: obligations.length, proved, failed },
  }
}

/** A guard that the proof does not need must be declared spare, so that nobody believes it to be proved necessary. */
async function removeGuards(solver: Solver, only: string): Promise<Report> {
  const names: Record<Finding['kind'], string[]> = { needed: [], undecided: [], unneeded: [] }
  for (const action of ACTIONS) {
    for (const rule of Object.keys(action.guards)) {
      const name = `${action.name}: ${rule}`
      if (!name.includes(only)) continue
      const finding = await judgeGuard(solver, action, rule)
      names[finding.kind].push(name)
      say(`${name} -> ${describeFinding(finding)}`)
    }
  }
  const { needed, undecided, unneeded } = names
  const guards = needed.length + undecided.length + unneeded.length
  return {
    isSuccess: guards > 0 && needed.length === guards,
    summary: `the proof needs ${needed.length} of ${guards} guards (${undecided.length} undecided)`,
    fields: { guards, needed: needed.length, unneeded, undecided },
  }
}

function save(folder: string, obligations: readonly Obligation[]): void {
  mkdirSync(folder, { recursive: true })
  for (const { name, premises, goal } of obligations)
    writeFileSync(join(folder, `${name.replace(/\W+/g, '-')}.smt2`), `; ${name}\n${scriptOf(premises, goal)}\n`)
}

function readOptions(): ReturnType<typeof parseArgs<{ options: typeof OPTIONS }>>['values'] {
  try {
    return parseArgs({ options: OPTIONS }).values
  } catch (error) {
    say(`${error instanceof Error ? error.message : error}\n\n${USAGE}`)
    return process.exit(2)
  }
}

const options = readOptions()
if (options.help) process.stdout.write(USAGE)
else {
  const startMs = performance.now()
  const obligations = allObligations().filter(({ name }) => name.includes(options.only))
  if (options.save !== undefined) save(options.save, obligations)
  const solver = options.cvc5 === undefined ? await z3() : cvc5(options.cvc5)
  const work = options.guards ? removeGuards(solver, options.only) : prove(solver, obligations)
  const { isSuccess, summary, fields } = await work.finally(() => solver.close())
  const seconds = Math.round((performance.now() - startMs) / 1_000)
  say(`${summary} in ${seconds} s`)
  if (options.json) process.stdout.write(`${JSON.stringify({ ...fields, solver: solver.name, seconds })}\n`)
  process.exitCode = isSuccess ? 0 : 1
}
