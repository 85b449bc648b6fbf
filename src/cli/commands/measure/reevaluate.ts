import { evaluateAgain, measuredOf } from '../../../apps/measuring/results.js'
import { lightOf } from '../../check.js'
import { reading } from '../../command.js'
import { failUnless, printResult, say } from '../../output.js'
import { readerOf } from '../../submit-call.js'
import { RAW_DATA, readRawData, withTableOptions } from './raw-data.js'
import { findingText } from './software.js'

/**
 * Computes a disputed result again without trusting anyone. The receipt is verified against the genesis, the version is
 * read with proof, and the approved algorithm runs on this machine.
 */
export const reevaluate = withTableOptions(reading('reevaluate'))
  .description('compute the result of a receipt again from its raw data on this machine')
  .argument('<receipt>', 'receipt file of the result')
  .argument('<inputs>', RAW_DATA)
  .action(async (receiptFile, inputsText, options) => {
    const client = readerOf(options)
    const measured = measuredOf(lightOf(options), receiptFile)
    const { finding } = measured
    const { software, version } = finding
    const inputs = await readRawData(inputsText, options)
    const { same, again } = await evaluateAgain(client, measured, inputs)
    printResult(
      options.json,
      { same, software, version, recorded: finding, again: again ?? null },
      again === undefined ? 'the raw data have no result' : findingText(again),
    )
    say(same ? 'identical to the receipt' : 'DIFFERENT from the receipt')
    failUnless(same)
  })
