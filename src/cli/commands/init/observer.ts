import { API_ADDRESS, createObserver, FORWARD_URLS_MAX } from '../../../node/config/index.ts'
import { command } from '../../command.ts'
import { checkName } from '../../options/names.ts'
import { printResult, say, usage } from '../../output.ts'
import { columns, indent } from '../../table.ts'
import { readApi } from './organization.ts'

export const observer = command('observer')
  .description('create the keys and files of an observer, a replica that verifies the ledger and never votes')
  .requiredOption('--organization <id>', 'member organization that runs it')
  .option('--forward-to <url...>', "voters' API addresses, to which it forwards transactions (default: reads only)")
  .option('--allow-snapshots', 'let it skip blocks by a snapshot instead of executing them')
  .option('--api-host <host>', 'API host', '127.0.0.1')
  .option('--api-port <port>', 'API port', '8001')
  .option('--api-reads <who>', 'who may read through the API: members, or open to all', 'members')
  .requiredOption('--out <dir>', 'output folder')
  .action(async (options) => {
    const { organization, out, allowSnapshots = false } = options
    checkName('--organization', organization)
    const forwardTo = (options.forwardTo ?? []).flatMap((text) => text.split(','))
    const wrong = forwardTo.find((url) => !new RegExp(API_ADDRESS).test(url) || !URL.canParse(url))
    if (wrong !== undefined)
      throw usage(`invalid --forward-to "${wrong}"`, 'Use an API address such as https://replica.example:8001.')
    if (forwardTo.length > FORWARD_URLS_MAX) throw usage('too many addresses', `Use at most ${FORWARD_URLS_MAX}.`)
    const made = await createObserver(out, {
      organization,
      api: readApi(options),
      observer: { forwardTo, allowSnapshots },
    })
    const rows = [
      [made.keys, "secret: the observer's keys"],
      [made.config, 'observer configuration'],
      [made.public, 'public: an admin proposes it'],
    ]
    printResult(options.json, made, `observer ${made.replica} of ${organization}\n${indent(columns(rows))}`)
    say(`next: an admin runs \`etalon org propose add-observer ${made.public}\`, and the organizations vote`)
    say(`then: copy genesis.json to ${out}, and run \`etalon start ${made.config}\``)
  })
