import {
  counted,
  LOCATED_COLUMNS,
  memberSummary,
  poolText,
  readLocatedStations,
  readPool,
  sumOf,
  unmatchedNames,
} from '../../../apps/fuel/index.ts'
import { refuseExisting, writeNewFile } from '../../../platform/new-file.ts'
import { collect, command } from '../../command.ts'
import { printResult, say } from '../../output.ts'
import { card, columns, escaped } from '../../table.ts'

/** Maximum number of unmatched names to print. `--json` includes them all. */
const NAMES_MAX = 20

export const pool = command('pool')
  .description("combine the fuel logs and OBD logs of a club's members into one statement, offline")
  .argument('<folder>', 'has one folder for each member, with the files of one car')
  .requiredOption('--register <file>', "an authority's table of stations, preferably with latitude and longitude")
  .requiredOption('--out <file>', 'statement to write, for `fuel survey` and `fuel report`')
  .option(
    '--product <name=kind>',
    'map a product, or the folder of a member whose app exports none, to diesel, gasoline, ethanol, gas or other; may be repeated',
    collect,
  )
  .option('--dates <order>', 'dmy or mdy: whether 03/04/2026 has the day or the month first, in files that allow both')
  .option(
    '--column <name=title>',
    `header or number of a register column, may be repeated: ${LOCATED_COLUMNS.join(', ')}`,
    collect,
  )
  .action(async (folder, options) => {
    refuseExisting(options.out)
    const stations = await readLocatedStations(options.register, options)
    const unlocated = stations.filter(({ position }) => position === undefined).length
    if (unlocated > 0)
      say(
        `${options.register}: ${unlocated} of ${counted(stations.length, 'station')} have no valid position, and can match only by name`,
      )
    const pooled = await readPool(folder, stations, options, say)
    writeNewFile(options.out, poolText(pooled))
    const [members, unmatched] = [pooled.map(memberSummary), unmatchedNames(pooled)]
    const [refuels = 0, withStation, withLevels] = (['refuels', 'withStation', 'withLevels'] as const).map((field) =>
      sumOf(members, (it) => it[field]),
    )
    const rows = members.map((it) => [
      it.folder,
      it.member ?? '-',
      it.apps.join(', ') || '-',
      ...[it.refuels, it.withStation, it.withLevels].map(String),
      it.lacks.join('; '),
    ])
    const parts = [
      escaped(
        `${options.out}: ${counted(refuels, 'refuel')} of ${counted(members.length, 'member')}, ${withStation} with a station, ${withLevels} with levels`,
      ),
      columns([['folder', 'member', 'app', 'refuels', 'with station', 'with levels', 'lacks'], ...rows]),
    ]
    if (unmatched.length > 0) {
      const names = unmatched.slice(0, NAMES_MAX).map((it) => [counted(it.refuels, 'refuel'), it.name] as const)
      parts.push(
        card(
          'The most frequent names without a match. Add them to a column "aliases" in your copy of the register:',
          names,
        ),
      )
    }
    printResult(
      options.json,
      { file: options.out, refuels, withStation, withLevels, members, unmatched },
      parts.join('\n\n'),
    )
  })
