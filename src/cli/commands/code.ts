import { buildCode, sampleGenesisWarnings, writeBuiltFile, writeSourceMap } from '../../apps/code/index.ts'
import { findCode } from '../../apps/operations/index.ts'
import { refuseExisting, writePublicFile } from '../../platform/new-file.ts'
import { command, group, reading } from '../command.ts'
import { printResult, say, usage, wholeNumber } from '../output.ts'
import { PROPOSAL_MAX } from '../submit/org-change.ts'
import { readerOf } from '../submit/submit-call.ts'
import { codeCard, codeDocument } from '../text/code-text.ts'
import { run } from './code-run.ts'

const build = command('build')
  .description('bundle a contract or a measuring algorithm into one readable file for the sandbox')
  .argument('<source>', 'TypeScript or JavaScript file that exports it')
  .requiredOption('--out <file>', 'file to write, with a source map in FILE.map; an earlier build is replaced')
  .action(async (source, { out, json }) => {
    const built = await buildCode(source)
    writeBuiltFile(out, built.text)
    for (const warning of [...writeSourceMap(out, built.sourceMap), ...sampleGenesisWarnings(built)]) say(warning)
    const { loadFuel } = built
    const text = codeCard(built, ['loading', `${loadFuel} fuel`], ['file', out])
    printResult(json, { ...codeDocument(built), loadFuel, file: out }, text)
  })

const show = reading('show')
  .description('show deployed or proposed code, verified by a proof, and optionally save it')
  .argument('[name]', 'name of a deployed contract, or hash of a file')
  .option('--proposal <number>', 'show the code that this proposal deploys')
  .option('--out <file>', 'write the code to a file')
  .action(async (name, options) => {
    const proposal = wholeNumber('--proposal', options.proposal, 0, PROPOSAL_MAX)
    if (name === undefined && proposal === undefined) throw usage('no code given', 'Give a name, a hash or --proposal.')
    refuseExisting(options.out)
    const file = await findCode(readerOf(options), name, proposal)
    if (options.out !== undefined) writePublicFile(options.out, file.text)
    printResult(options.json, { ...codeDocument(file), file: options.out }, codeCard(file))
    say(`proven by the signatures of a quorum${options.out === undefined ? '' : `; written to ${options.out}`}`)
  })

export const code = group('code').addCommand(build).addCommand(run).addCommand(show)
