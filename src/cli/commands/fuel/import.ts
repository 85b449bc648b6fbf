import {
  featuresOf,
  fileRows,
  listStations,
  planImport,
  REGISTER_COLUMNS,
  readListings,
  readRegister,
  surveyRules,
} from '../../../apps/fuel/index.ts'
import { atMostEvery } from '../../../apps/reporting/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { StationListing } from '../../../contracts/index.ts'
import type { EtalonClient } from '../../../entries/client.ts'
import { collect, submittingAs } from '../../command.ts'
import { confirm, YES } from '../../confirm.ts'
import { printResult, say } from '../../output.ts'
import { readerOf, submittingClient } from '../../submit/submit-call.ts'
import { card } from '../../table.ts'

export const importRegister = submittingAs('import')
  .description("add or update stations from an authority's register")
  .argument('<register>', 'table (CSV or xlsx) with the name, the address and usually the id of each station')
  .requiredOption('--region <id>', 'name of the list, such as `it`; a station is then called REGION/ID')
  .option('--close-missing', 'mark listed stations that are missing from the file as closed; their evidence is kept')
  .option('--same-owners', 'treat new tax numbers, names and addresses as corrections, not as changes of owner')
  .option('--dry-run', 'show what would change without submitting anything')
  .option(
    '--column <name=title>',
    `header or number of a column, may be repeated: ${REGISTER_COLUMNS.join(', ')}`,
    collect,
  )
  .option('--part <name>', 'which worksheet (xlsx) or ZIP entry to read, if there are several')
  .option(...YES)
  .action(async (path, options) => {
    const { region, dryRun = false, closeMissing = false } = options
    const register = await readRegister(path, options)
    const { client, submitter } = submittingClient(options)
    const reader = readerOf(options, submitter)
    const listings = await listed(reader, region)
    const { added, updated, sold, moves, unchanged, missing } = planImport(register.entries, listings)
    const knowsOwners = listings[0] !== undefined && (await featuresOf(reader, listings[0].station)).hasDates
    const newOwners = updated.filter((it) => sold.has(it) && options.sameOwners === undefined)
    const isSold = new Set(newOwners)
    const changed = updated.map((it) => (knowsOwners ? { ...it, newOwner: isSold.has(it) } : it))
    const closed = closeMissing ? missing : []
    const moved = moves.filter(({ isTaken }) => isTaken || options.sameOwners === undefined)
    if (moved.length > 0) say(movesText(moved))
    if (moved.length > 0 && !dryRun)
      await confirm({ question: 'Move these ids anyway?', otherwise: 'nothing was submitted' }, options)
    if (!dryRun) await listStations(client, region, [...added, ...changed, ...closed], atMostEvery(2_000, say))
    const counts = {
      added: added.length,
      updated: updated.length,
      unchanged,
      missing: missing.length,
      closed: closed.length,
      sold: newOwners.length,
    }
    const title = `${path}: ${register.entries.length} stations of ${region}${dryRun ? '; nothing was submitted' : ''}`
    const rows = Object.entries(counts).map(([name, count]) => [name, String(count)] as const)
    const json = { region, dryRun, ...counts, columns: register.columns, dropped: register.leftOut.reasons }
    printResult(options.json, json, card(title, [...rows, ...fileRows(register)]))
    if (newOwners.length > 0) {
      const ids = newOwners.slice(0, 10).map(({ id }) => `${region}/${id}`)
      const effect = knowsOwners
        ? 'the existing evidence stays with the former owners'
        : 'fuel 1.1.0 lets them inherit the evidence'
      say(`new owners at ${ids.join(', ')}${newOwners.length > ids.length ? ' and others' : ''}; ${effect}`)
    }
    if (missing.length > closed.length) say('the missing stations stay listed; --close-missing marks them as closed')
  })

/** Maximum number of moved ids that the warning shows. */
const MOVES_SHOWN_MAX = 10

function movesText(moves: ReturnType<typeof planImport>['moves']): string {
  const rows = moves
    .slice(0, MOVES_SHOWN_MAX)
    .map(({ from, to }) => [from.station, `from ${from.address}, ${from.city} to ${to.address}, ${to.city}`] as const)
  const ids = moves.length === 1 ? '1 id moves' : `${moves.length} ids move`
  return card(`warning: ${ids} to another address, with any inspections; check that the ids are not row numbers`, rows)
}

/** Returns a region's listed stations, or an empty list before the first import. */
async function listed(client: EtalonClient, region: string): Promise<readonly StationListing[]> {
  await surveyRules(client)
  try {
    return await readListings(client, region)
  } catch (error) {
    if (error instanceof EtalonError && String(error.code) === 'fuel/unknown-register') return []
    throw error
  }
}
