import { spawnSync } from 'node:child_process'
import { init, killThreads, Z3_error_code, Z3_lbool } from 'z3-solver'

/** Z3's work per obligation, in its own units. Unlike a time limit, it gives the same result on every machine. */
const Z3_WORK_MAX = 300_000
const CVC5_MS_MAX = 120_000

/** `unsat` is a proof. Anything else, including `unknown`, is a failure. */
export type Answer = 'unsat' | 'sat' | 'unknown'

const ANSWERS: Readonly<Record<Z3_lbool, Answer>> = {
  [Z3_lbool.Z3_L_FALSE]: 'unsat',
  [Z3_lbool.Z3_L_TRUE]: 'sat',
  [Z3_lbool.Z3_L_UNDEF]: 'unknown',
}

export interface Solver {
  readonly name: string
  /** @throws Error if the solver cannot read the script */
  check(script: string): Promise<Answer>
  close(): Promise<void>
}

export async function z3(): Promise<Solver> {
  const { Z3, em } = await init()
  return {
    name: `Z3 ${Z3.get_full_version().split(' ')[0]}`,
    async check(script) {
      // In a shared context, an answer would depend on the earlier questions.
      const config = Z3.mk_config()
      const context = Z3.mk_context(config)
      try {
        const solver = Z3.mk_solver(context)
        Z3.solver_inc_ref(context, solver)
        const parameters = Z3.mk_params(context)
        Z3.params_inc_ref(context, parameters)
        Z3.params_set_uint(context, parameters, Z3.mk_string_symbol(context, 'rlimit'), Z3_WORK_MAX)
        Z3.solver_set_params(context, solver, parameters)
        Z3.params_dec_ref(context, parameters)
        // `eval_smtlib2_string` would read the script on another thread after its memory is freed.
        Z3.solver_from_string(context, solver, script)
        const error = Z3.get_error_code(context)
        if (error !== Z3_error_code.Z3_OK) throw new Error(`Z3 rejected a script: ${Z3.get_error_msg(context, error)}`)
        const answer = await Z3.solver_check(context, solver)
        Z3.solver_dec_ref(context, solver)
        return ANSWERS[answer]
      } finally {
        Z3.del_context(context)
        Z3.del_config(config)
      }
    },
    close: () => killThreads(em),
  }
}

/** @param program the path of cvc5 */
export function cvc5(program: string): Solver {
  return {
    name: 'cvc5',
    async check(input) {
      const options = ['--lang=smt2', '--enum-inst', `--tlimit-per=${CVC5_MS_MAX}`]
      const { stdout, stderr, error } = spawnSync(program, options, { input, encoding: 'utf8' })
      if (error !== undefined) throw new Error(`cannot run ${program}: ${error.message}`)
      const answer = Object.values(ANSWERS).find((it) => it === stdout.trim())
      if (answer === undefined) throw new Error(`cvc5 failed: ${stdout}${stderr}`)
      return answer
    },
    close: async () => undefined,
  }
}
