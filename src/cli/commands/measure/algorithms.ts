import { fileURLToPath } from 'node:url'
import { hashOf } from '../../../apps/measuring/index.ts'
import { ALGORITHMS } from '../../../contracts/measuring/model.ts'
import { SEALS } from '../../../sealed/seals.ts'
import { command } from '../../command.ts'
import { failUnless, printResult } from '../../output.ts'
import { packageFile } from '../../package-file.ts'
import { columns } from '../../table.ts'

/** Lists the algorithms of this installation. */
export const algorithms = command('algorithms')
  .description('list the built-in algorithms and their code hashes')
  .option('--verify', 'recompute the hashes from the installed source files')
  .action((options) => {
    if (options.verify === true) return verify(options.json)
    const shipped = [...ALGORITHMS].map(([algorithm, { codeHash, summary }]) => ({ algorithm, codeHash, summary }))
    const text = columns(shipped.map(({ algorithm, codeHash, summary }) => [algorithm, codeHash, summary]))
    printResult(options.json, { algorithms: shipped }, text)
  })

function verify(json: true | undefined): void {
  const folder = packageFile('src/sealed/')
  const checked = Object.entries(SEALS).map(([algorithm, seal]) => {
    return { algorithm, ...seal, intact: hashOf(folder, seal) === seal.codeHash }
  })
  const intact = checked.every((it) => it.intact)
  const rows = checked.map((it) => [it.algorithm, it.codeHash, it.intact ? 'matches' : 'DIFFERS from its files'])
  const result = { intact, folder: fileURLToPath(folder), algorithms: checked }
  printResult(json, result, `${columns(rows)}\nsources: ${result.folder}`)
  failUnless(intact)
}
