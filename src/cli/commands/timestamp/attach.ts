import { headersOf } from '../../../apps/evidence/index.ts'
import { attachments, judgeAge, StampFolder, writeAttachments } from '../../../apps/timestamp/index.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import { checking } from '../../command.ts'
import { PART } from '../../files/wrapped-file.ts'
import { genesisOf } from '../../network.ts'
import { printResult, say, sayError } from '../../output.ts'
import { openEvidence } from '../verify/evidence-file.ts'

export const attach = checking('attach')
  .description("write the proof of an evidence file's age: stamped headers, each with its evidence record (.ers)")
  .argument('<file>', 'receipt, state proof, batch record, series or logbook export')
  .requiredOption('--data <dir>', 'folder of `etalon timestamp`, which may keep running; it includes the genesis')
  .requiredOption('--out <dir>', 'output folder; it can be shared with other evidence')
  .option('--proof <file>', 'newer file from `etalon meter proof` whose age should be proven too')
  .option(...PART)
  .action(async (path, options) => {
    const { data, out, proof, part, json } = options
    const folder = new StampFolder(data)
    const genesis = (options.genesis ?? options.up) === undefined ? folder.genesis : genesisOf(options)
    const headers = await headersOf(await openEvidence(path, part), genesis, proof && readTextFile(proof))
    const files = attachments(folder, headers, sayError)
    judgeAge({ genesis, headers, files, trust: undefined, distrustAfterMs: undefined })
    const names = writeAttachments(out, files)
    printResult(json, { heights: [...headers.values()], files: names }, names.join('\n'))
    say('these copies are not renewed; attach again before the certificates of their authorities expire')
  })
