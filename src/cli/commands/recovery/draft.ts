import { checkStatement, draftOf } from '../../../apps/operations/index.ts'
import { refuseExisting, writeNewJson } from '../../../platform/new-file.ts'
import { checking, collect } from '../../command.ts'
import { genesisOf } from '../../network.ts'
import { say } from '../../output.ts'
import { printStatement } from './text.ts'

/** Step 2, once: creates the unsigned statement from the highest proven block. */
export const draft = checking('draft')
  .description('step 2, once: create the statement from the candidates of all members')
  .argument('<files...>', 'candidate files, in any order')
  .requiredOption('--reason <text>', 'reason for the recovery')
  .option('--without <organization>', 'organization without a candidate, to be left out; may be repeated', collect)
  .requiredOption('--out <file>', 'statement file to write')
  .action((paths, options) => {
    refuseExisting(options.out)
    const genesis = genesisOf(options)
    const document = draftOf(paths, genesis, options)
    const statement = checkStatement(options.out, document, genesis)
    writeNewJson(options.out, document)
    printStatement(options.json, statement, 'unsigned statement', { file: options.out })
    say(
      `administrators of ${statement.needed} organizations must sign it: etalon recovery sign ${options.out} --key ADMIN-KEY`,
    )
  })
