import type { CandidateDocument } from '../../../apps/operations/index.ts'
import { candidateOf } from '../../../apps/operations/index.ts'
import { readConfig } from '../../../node/config/index.ts'
import { withWritableKeys } from '../../../node/identity/index.ts'
import { refuseExisting, writeNewJson } from '../../../platform/new-file.ts'
import { command } from '../../command.ts'
import { printResult, say } from '../../output.ts'
import { card } from '../../table.ts'

/**
 * Step 1, at each organization: creates its replica's key for the new view, and proves the newest block in its ledger.
 */
export const key = command('key')
  .description("step 1, at each organization: create the replica's key for the new view, and prove its newest block")
  .requiredOption('--config <file>', "the stopped replica's config file")
  .option('--out <file>', 'candidate file to write')
  .action(async (options) => {
    refuseExisting(options.out)
    const config = withWritableKeys(readConfig(options.config))
    const candidate = await candidateOf(config)
    const { base, consensusKey } = candidate
    if (options.out !== undefined) writeNewJson(options.out, candidate)
    const rows: readonly (readonly [string, string])[] = [
      ['replica', `${candidate.replica} of ${candidate.organization}`],
      ['new key', consensusKey],
      ['newest block', base === null ? 'none, the ledger is empty' : `${base.height}, header ${base.hash}`],
      ...(options.out === undefined ? [] : [['file', options.out] as const]),
    ]
    printResult(
      options.json,
      options.out === undefined ? candidate : summary(candidate, options.out),
      card('recovery candidate', rows),
    )
    say('if an observer or a backup has newer blocks, add them with `etalon ledger import`, and repeat this step')
    if (options.out === undefined) say('use --out FILE to write the file for `etalon recovery draft`')
  })

function summary({ base, ...candidate }: CandidateDocument, file: string) {
  return { ...candidate, base: base && { height: base.height, hash: base.hash }, file }
}
