import {
  checkStatement,
  combineCopies,
  openStatement,
  signedLink,
  signStatement,
} from '../../../apps/operations/index.ts'
import { refuseExisting, writeNewJson } from '../../../platform/new-file.ts'
import { checking } from '../../command.ts'
import { genesisOf } from '../../network.ts'
import { failUnless, say } from '../../output.ts'
import { memberIdentity } from '../../submit/submitter.ts'
import { printStatement } from './text.ts'

/** Step 3, by an administrator of each organization: adds a signature to the statement. */
export const sign = checking('sign')
  .description('step 3, by an administrator of each organization: sign the statement')
  .argument('<file>', 'statement file; other signatures in it are kept')
  .requiredOption('--key <file>', 'key file of the administrator')
  .requiredOption('--out <file>', 'statement file to write')
  .action(async (path, options) => {
    refuseExisting(options.out)
    const genesis = genesisOf(options)
    const { document, own } = await signStatement(
      openStatement(path, genesis),
      memberIdentity(options.key).signer,
      options.key,
    )
    const signed = checkStatement(options.out, document, genesis)
    writeNewJson(options.out, signed.document)
    printStatement(options.json, signed, `signed as ${own.name} of ${own.organization}`, { file: options.out })
  })

/** Combines the signatures of several copies of one statement. */
export const combine = checking('combine')
  .description('combine the signatures of several copies of a statement')
  .argument('<files...>', 'signed copies')
  .requiredOption('--out <file>', 'statement file to write')
  .action((paths, options) => {
    refuseExisting(options.out)
    const genesis = genesisOf(options)
    const combined = checkStatement(options.out, combineCopies(paths, genesis), genesis)
    signedLink(combined)
    writeNewJson(options.out, combined.document)
    printStatement(options.json, combined, 'combined statement', { file: options.out })
    say(`apply it at each replica: etalon recovery apply ${options.out} --config FILE`)
  })

/** Shows a statement and whether it has enough signatures. */
export const show = checking('show')
  .description('verify a statement against the genesis, and show it')
  .argument('<file>', 'statement file')
  .action((path, options) => {
    const statement = openStatement(path, genesisOf(options))
    const complete = statement.signatures.length >= statement.needed
    printStatement(options.json, statement, complete ? 'recovery' : 'statement without enough signatures', { complete })
    failUnless(complete)
  })
