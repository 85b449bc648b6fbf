import { fromUtf8 } from '../../../base/bytes.js'
import { EtalonError } from '../../../base/errors.js'
import { LightClient } from '../../../client/index.js'
import { measuringKeys, type SoftwareRecord } from '../../../contracts/index.js'
import { evaluate, type Finding, findingHash, inputHash, isShipped } from '../../../contracts/measuring/evaluation.js'
import { nativeSuite } from '../../../crypto/native.js'
import type { Genesis } from '../../../types/index.js'
import { reading } from '../../command.js'
import { readTextFile } from '../../files.js'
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
    const { client, genesis } = readerOf(options)
    const { finding, findingHash: recorded } = measuredOf(genesis, receiptFile)
    const { software, version } = finding
    const inputs = await readRawData(inputsText, options)
    const hash = inputHash(nativeSuite, inputs)
    if (hash !== finding.inputHash) {
      const message = `the raw data have hash ${hash}, the receipt has ${finding.inputHash}`
      throw new EtalonError('measure/input-differs', message)
    }
    const record = (await client.state(measuringKeys.software(software, version))).value as SoftwareRecord | undefined
    if (record === undefined || !isShipped(record)) {
      const message = `this installation lacks ${finding.algorithm} with code ${finding.codeHash}`
      throw new EtalonError('measure/other-code', message, { remedy: 'Use a version of etalon that has it.' })
    }
    const evaluated = evaluate(nativeSuite, record, inputs)
    const again = 'finding' in evaluated ? evaluated.finding : undefined
    const same = again !== undefined && findingHash(nativeSuite, again) === recorded
    printResult(
      options.json,
      { same, software, version, recorded: finding, again: again ?? null },
      again === undefined ? 'the raw data have no result' : findingText(again),
    )
    say(same ? 'identical to the receipt' : 'DIFFERENT from the receipt')
    failUnless(same)
  })

interface Measured {
  readonly finding: Finding
  readonly findingHash: string
}

function measuredOf(genesis: Genesis, path: string): Measured {
  const read = new LightClient(genesis, nativeSuite).readReceipt(readTextFile(path))
  if ('problem' in read) {
    throw new EtalonError('receipt/not-proven', read.problem, {
      remedy: 'Run `etalon verify` for details, and request the receipt from a replica again.',
    })
  }
  const { receipt } = read.proven
  const isMeasured = receipt.events.some(({ name }) => name === 'measuring/measured')
  const result: unknown = isMeasured ? JSON.parse(fromUtf8(receipt.result) ?? 'null') : null
  if (result === null) {
    throw new EtalonError('measure/no-result', `${path} is not the receipt of a measurement`)
  }
  return result as Measured
}
