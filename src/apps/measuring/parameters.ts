import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { encodeCanonical } from '../../contracts/engine/canonical.ts'
import type { Json } from '../../contracts/engine/contract.ts'
import { ContractMistake } from '../../contracts/engine/mistakes.ts'
import { explain } from '../../contracts/engine/schema.ts'
import { hashText } from '../../contracts/engine/text.ts'
import { ParametersText, parseObject } from '../../contracts/measuring/model.ts'
import { remedyOf } from '../../contracts/remedies.ts'
import { SandboxFault } from '../../contracts/sandbox/faults.ts'
import {
  LOAD_FUEL_MAX,
  machineOfCalls,
  type Program,
  Programs,
  parseMessage,
  sandboxed,
} from '../../contracts/sandbox/sandbox.ts'

/**
 * Checks the parameters of a custom algorithm. The `measuring` contract checks only those of built-in algorithms,
 * because proposals and approvals run no code. A version with bad parameters would supersede a working one, and then
 * refuse every measurement.
 */

/**
 * Prefix of the message with which an algorithm rejects its parameters. Algorithms built by any release use it, and
 * validate the parameters before the raw data.
 */
const PARAMETERS_PROBLEM = 'in the parameters, '
/**
 * The raw data for a trial run that only checks the parameters. No schema accepts `null`, so an algorithm with a raw
 * data schema stops right after validating the parameters.
 */
const NO_RAW_DATA = null

/**
 * Throws unless both the ledger and the algorithm accept the parameters.
 * @param code the built file of the algorithm
 * @throws EtalonError `measuring/bad-parameters`, `runtime/invalid-arguments` if they are too long, `code/invalid`
 */
export function checkParameters(code: string, parameters: object): void {
  const text = JSON.stringify(parameters)
  const tooLong = explain(ParametersText, text)
  if (tooLong !== undefined) throw refusal('runtime/invalid-arguments', `in the parameters, ${tooLong}`)
  const parsed = parseObject(text, 'the parameters')
  const problem = 'problem' in parsed ? parsed.problem : rejectionBy(load(code), parsed.value as Json)
  if (problem !== undefined) throw refusal('measuring/bad-parameters', problem)
}

const refusal = (code: string, detail: string): EtalonError => EtalonError.reported(code, detail, remedyOf(code))

function load(code: string): Program {
  try {
    return new Programs(0).get({ hash: hashText(nativeSuite, code), text: () => code })
  } catch (error) {
    if (!(error instanceof SandboxFault)) throw error
    throw new EtalonError('code/invalid', `the algorithm cannot run in the sandbox: ${error.message}`)
  }
}

function rejectionBy(program: Program, parameters: Json): string | undefined {
  try {
    const [kind, problem] = sandboxed(() => answerWithoutRawData(program, parameters))
    const isRejected = kind === 'problem' && typeof problem === 'string' && problem.startsWith(PARAMETERS_PROBLEM)
    return isRejected ? problem : undefined
  } catch (error) {
    if (!(error instanceof SandboxFault)) throw error
    // An algorithm without a raw data schema may accept the parameters, and then throw because the data is missing.
    return error.kind === 'threw' ? undefined : `with these parameters, ${error.message}`
  }
}

/**
 * Runs the algorithm with `null` as its raw data. It does not use `runAlgorithm`, because that reports an overlong
 * rejection message as a sandbox fault, which would hide that the parameters are the cause.
 */
function answerWithoutRawData({ image }: Program, parameters: Json): readonly unknown[] {
  const machine = machineOfCalls()
  machine.begin(image, LOAD_FUEL_MAX, () => {
    throw new ContractMistake('an algorithm cannot use the ledger')
  })
  const answer = parseMessage(machine.send(encodeCanonical([NO_RAW_DATA, parameters])))
  machine.end()
  return answer
}
