import { installSnapshot, writeSnapshot } from '../../apps/operations/index.ts'
import { timeText } from '../../base/time-text.ts'
import { askReplica } from '../../client/transport/ask.ts'
import type { Snapshots } from '../../node/api/index.ts'
import { readConfig } from '../../node/config/index.ts'
import { refuseExisting } from '../../platform/new-file.ts'
import type { Logger } from '../../protocol/ports.ts'
import type { SealedHeader } from '../../protocol/types/index.ts'
import { command, contacting, group } from '../command.ts'
import { endpointsOf } from '../network.ts'
import { printResult, say } from '../output.ts'
import { card, columns } from '../table.ts'

const list = contacting('list')
  .description('list the state snapshots that replicas hold for others')
  .action(async (options) => {
    const replicas = await Promise.all(
      endpointsOf(options).map(async ({ url }) => ({
        url,
        ...((await askReplica(url, '/v1/snapshots')) as Snapshots),
      })),
    )
    const rows = replicas.flatMap(({ replica, organization, snapshots }) =>
      snapshots.map(({ height, header, timeMs, bytes }) => [
        ...[replica, organization, height, bytes].map(String),
        timeText(timeMs),
        header,
      ]),
    )
    const table = columns([['replica', 'organization', 'height', 'bytes', 'time', 'header'], ...rows])
    printResult(options.json, { replicas }, rows.length === 0 ? 'no replica has a snapshot yet' : table)
  })

const exportSnapshot = command('export')
  .description("write a stopped replica's state to a file, to seed a new replica")
  .argument('<file>', 'file to write')
  .requiredOption('--config <file>', "the stopped replica's config file")
  .action(async (path, options) => {
    refuseExisting(path)
    const { sealed, bytes, hasCheckpoints } = await writeSnapshot(readConfig(options.config), path, LOGGER)
    const result = { file: path, height: sealed.header.height, header: sealed.hash, bytes }
    printResult(options.json, result, card(`snapshot in ${path}`, [...rowsOf(sealed), ['bytes', `${bytes}`]]))
    if (hasCheckpoints) say('the file holds no checkpoints of replicated services; `etalon backup` copies them')
  })

const importSnapshot = command('import')
  .description("seed a new replica's ledger from a snapshot file, verified against the genesis")
  .argument('<file>', 'file written by `etalon snapshot export`')
  .requiredOption('--config <file>', 'config file of the new, empty replica')
  .action(async (path, options) => {
    const config = readConfig(options.config)
    const sealed = await installSnapshot(config, path)
    const { height } = sealed.header
    const result = { replica: config.replica, height, header: sealed.hash, data: config.data }
    printResult(options.json, result, card(`snapshot installed in ${config.data}`, rowsOf(sealed)))
    say(`start the replica: etalon start ${options.config}`)
  })

const rowsOf = ({ hash, header }: SealedHeader): readonly (readonly [string, string])[] => [
  ['block', `${header.height}, header ${hash}`],
  ['time', timeText(header.timeMs)],
]

/** A logger that prints only warnings and errors. Those tell the user which data could not be read. */
const LOGGER: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: (fields, text) => say(`${text}: ${JSON.stringify(fields)}`),
  error: (fields, text) => say(`${text}: ${JSON.stringify(fields)}`),
}

export const snapshot = group('snapshot').addCommand(list).addCommand(exportSnapshot).addCommand(importSnapshot)
