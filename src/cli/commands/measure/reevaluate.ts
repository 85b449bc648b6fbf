import { readSavedCode } from '../../../apps/code/built-file.js'
import {
  evaluateAgain,
  type Measured,
  measuredOf,
  readAlgorithm,
  readVersion,
} from '../../../apps/measuring/results.js'
import type { Evaluated } from '../../../contracts/measuring/evaluation.js'
import { programKind } from '../../../contracts/measuring/v1-2/records.js'
import { readTextFile } from '../../../node/files/whole-file.js'
import { parseArguments } from '../../arguments.js'
import { lightOf } from '../../check.js'
import { reading } from '../../command.js'
import { failUnless, printResult, say, usage } from '../../output.js'
import { readerOf } from '../../submit-call.js'
import { recomputeProgram } from './program-results.js'
import { RAW_DATA, readRawData, withTableOptions } from './raw-data.js'
import { measuredText } from './systems.js'

/**
 * Computes a disputed result again without trusting anyone. The receipt is verified against the genesis. It has the
 * hashes of the raw data, the parameters and the code, so these may come from anywhere.
 */
export const reevaluate = withTableOptions(reading('reevaluate'))
  .description("recompute a receipt's result locally from its raw data")
  .argument('<receipt>', 'receipt file of the result')
  .argument('[inputs]', `${RAW_DATA} (default for a program: the folder RECEIPT.data)`)
  .option('--parameters <file>', 'parameters saved by `etalon measure show`, to work offline')
  .option('--code <file>', 'code saved by `etalon measure show`, for a custom algorithm')
  .option('--salt <hex>', "salt of a program's raw data")
  .action(async (receipt, rawData, options) => {
    const measured = measuredOf(lightOf(options), receipt)
    const { finding, origin = 'operator', signed = null, attestation = null } = measured
    const { software, version } = finding
    const kind = programKind(finding)
    const evaluated = await (kind === undefined
      ? recomputeAlgorithm(measured, rawData, options)
      : recomputeProgram(measured, kind, { receipt, rawData }, options))
    const again = 'finding' in evaluated ? evaluated.finding : null
    const same = 'hash' in evaluated && evaluated.hash === measured.findingHash
    // The replicas answer only for the result in the receipt.
    const computedBy = same ? undefined : (['computed by', 'this machine'] as const)
    printResult(
      options.json,
      { same, software, version, recorded: finding, again, origin, signed, attestation },
      again === null ? 'the raw data produces no result' : measuredText({ ...measured, finding: again }, computedBy),
    )
    say(same ? 'identical to the receipt' : 'DIFFERENT from the receipt')
    failUnless(same)
  })

type AlgorithmOptions = Parameters<typeof readRawData>[1] & {
  readonly code?: string
  readonly parameters?: string
  readonly salt?: string
}

async function recomputeAlgorithm(
  measured: Measured,
  rawData: string | undefined,
  options: AlgorithmOptions,
): Promise<Evaluated> {
  if (rawData === undefined) throw usage('no raw data given', 'Pass it after the receipt.')
  if (options.salt !== undefined) throw usage('only a program uses a salt', 'Leave out --salt.')
  const { software, version, codeHash } = measured.finding
  const inputs = await readRawData(rawData, options)
  const code = options.code === undefined ? undefined : readSavedCode(options.code, codeHash)
  const path = options.parameters
  if (path !== undefined)
    return evaluateAgain(measured, inputs, { parameters: parseArguments(readTextFile(path), path), code })
  const client = readerOf(options)
  const record = await readVersion(client, software, version)
  return evaluateAgain(measured, inputs, {
    parameters: record.parameters,
    code: code ?? (await readAlgorithm(client, record)),
  })
}
