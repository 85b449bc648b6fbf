import { buildCode } from '../../apps/code/build.js'
import { writeBuiltFile } from '../../apps/code/built-file.js'
import { codeCard, codeDocument } from '../code-text.js'
import { command, group } from '../command.js'
import { printResult } from '../output.js'

const build = command('build')
  .description('bundle a contract or a measuring algorithm into one readable file for the sandbox')
  .argument('<source>', 'TypeScript or JavaScript file that exports it')
  .requiredOption('--out <file>', 'file to write; an earlier build is replaced')
  .action(async (source, { out, json }) => {
    const built = await buildCode(source)
    writeBuiltFile(out, built.text)
    printResult(json, { ...codeDocument(built), file: out }, codeCard(built, ['file', out]))
  })

export const code = group('code').addCommand(build)
