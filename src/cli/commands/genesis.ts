import { dirname } from 'node:path'
import { compareFolder, type KeyComparison, refuseWrongKeys } from '../../node/checkup/index.ts'
import { writePublicFile } from '../../platform/new-file.ts'
import type { Genesis } from '../../protocol/types/index.ts'
import { command } from '../command.ts'
import { verificationPage } from '../files/verification-page.ts'
import { genesisOf } from '../network.ts'
import { failUnless, printResult, say, usage } from '../output.ts'
import { genesisSummary, genesisText } from '../text/genesis-text.ts'

/** Shows a genesis file's contents and network id. Also tells a founder whether the file contains their admin key. */
export const genesis = command('genesis')
  .argument('[file]', 'genesis file (or ETALON_GENESIS, or that of .etalon/up)')
  .option('--up <dir>', 'folder created by `etalon up`')
  .option(
    '--founder <dir>',
    "folder from `etalon init organization` whose admin key must be in the genesis (default: the file's folder, or the current one)",
  )
  .option('--page <file>', 'also write a verification page with this genesis built in, to publish for customers')
  .action((path, options) => {
    const genesis = genesisOf(path === undefined ? options : { ...options, genesis: path })
    const comparison = compareKeys(genesis, options.founder, path)
    refuseWrongKeys(comparison)
    if (options.page !== undefined) {
      writePublicFile(options.page, verificationPage(JSON.stringify(genesis)))
      say(`page written to ${options.page}`)
    }
    const summary = genesisSummary(genesis)
    printResult(options.json, { ...summary, ...(comparison && { adminKey: comparison }) }, genesisText(summary))
    if (comparison !== undefined) say(`${comparison.verdict === 'same' ? '' : 'warning: '}${comparison.text}`)
    // With --founder, success must mean that the key was confirmed.
    failUnless(options.founder === undefined || comparison?.verdict === 'same')
  })

/** @throws EtalonError `cli/usage` if the `--founder` folder does not belong to a founder in this genesis */
function compareKeys(genesis: Genesis, founder?: string, path?: string): KeyComparison | undefined {
  if (founder === undefined) return compareFolder(genesis, dirname(path ?? '.')) ?? compareFolder(genesis, '.')
  const comparison = compareFolder(genesis, founder)
  if (comparison !== undefined) return comparison
  throw usage(
    `${founder} does not belong to a founder in this genesis file`,
    'Pass the folder created by `etalon init organization`. If this is that folder, your organization or its replica is missing from the genesis file.',
  )
}
