import { readSavedCode } from '../../../apps/code/built-file.js'
import {
  evaluateAgain,
  measuredOf,
  readAlgorithm,
  readVersion,
  type Software,
} from '../../../apps/measuring/results.js'
import { readTextFile } from '../../../node/files/whole-file.js'
import { parseArguments } from '../../arguments.js'
import { lightOf } from '../../check.js'
import { reading } from '../../command.js'
import { failUnless, printResult, say } from '../../output.js'
import { readerOf } from '../../submit-call.js'
import { RAW_DATA, readRawData, withTableOptions } from './raw-data.js'
import { measuredText } from './systems.js'

/**
 * Computes a disputed result again without trusting anyone. The receipt is verified against the genesis. It has the
 * hashes of the raw data, the parameters and the code, so these may come from anywhere.
 */
export const reevaluate = withTableOptions(reading('reevaluate'))
  .description("recompute a receipt's result locally from its raw data")
  .argument('<receipt>', 'receipt file of the result')
  .argument('<inputs>', RAW_DATA)
  .option('--parameters <file>', 'parameters saved by `etalon measure show`, to work offline')
  .option('--code <file>', 'code saved by `etalon measure show`, for a custom algorithm')
  .action(async (receiptFile, inputsText, options) => {
    const measured = measuredOf(lightOf(options), receiptFile)
    const { finding, origin = 'operator', signed = null } = measured
    const { software, version } = finding
    const inputs = await readRawData(inputsText, options)
    const code = options.code === undefined ? undefined : readSavedCode(options.code, finding.codeHash)
    const fromLedger = async (): Promise<Software> => {
      const client = readerOf(options)
      const record = await readVersion(client, software, version)
      return { parameters: record.parameters, code: code ?? (await readAlgorithm(client, record)) }
    }
    const path = options.parameters
    const used =
      path === undefined ? await fromLedger() : { parameters: parseArguments(readTextFile(path), path), code }
    const evaluated = evaluateAgain(measured, inputs, used)
    const again = 'finding' in evaluated ? evaluated.finding : null
    const same = 'hash' in evaluated && evaluated.hash === measured.findingHash
    printResult(
      options.json,
      { same, software, version, recorded: finding, again, origin, signed },
      again === null ? 'the raw data produces no result' : measuredText({ ...measured, finding: again }),
    )
    say(same ? 'identical to the receipt' : 'DIFFERENT from the receipt')
    failUnless(same)
  })
