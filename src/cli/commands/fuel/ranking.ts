import {
  accuserText,
  counted,
  earlierText,
  FINDING_TITLES,
  failedText,
  findingCells,
  flaggedPumps,
  formerText,
  hiddenPumps,
  latelyText,
  listingText,
  notesOnPump,
  percent,
  readingsText,
  uncreditedText,
  withCoverage,
} from '../../../apps/fuel/index.ts'
import { defined } from '../../../base/defined.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { QueryResult } from '../../../client/calls/typed.ts'
import type { JudgedStation } from '../../../contracts/index.ts'
import { type OptionsOf, reading } from '../../command.ts'
import { queriesOf } from '../../connect/queries.ts'
import { printResult, readInteger, say, usage } from '../../output.ts'
import { readerOf } from '../../submit/submit-call.ts'
import { columns, escaped } from '../../table.ts'

/** Maximum number of entries in a ranking. */
const LIMIT_MAX = 100

/** Errors that mean there are no listed stations. Version 1.0.0 of the contract does not have the query. */
const NO_STATIONS = ['fuel/unknown-register', 'runtime/unknown-query']
const NO_DISPENSERS = ['fuel/unknown-region', 'fuel/not-analysed']

const declared = reading('ranking')
  .description('rank stations and dispensers by inspection priority')
  .argument('[region]', 'id of the region; without it, all regions are listed')
  .option('--place <name>', 'only the listed stations in this city or area')
  .option('--limit <n>', 'maximum number of stations, and of dispensers', '20')

export const ranking = declared.action(async (region, options) => {
  const { place } = options
  if (region === undefined) {
    if (place !== undefined) throw usage('--place needs a region', 'Name one that `etalon fuel ranking` lists.')
    await listRegions(options)
    return
  }
  const limit = readInteger('--limit', options.limit, 1, LIMIT_MAX)
  const client = readerOf(options)
  const timeMs = Date.now()
  const listed = await client
    .query('fuel', 'stationRanking', { region, timeMs, limit, ...defined({ place }) })
    .catch(ignoring(place === undefined ? NO_STATIONS : []))
  const analysed = await client
    .query('fuel', 'ranking', { region, limit })
    .catch(ignoring(listed === undefined ? [] : NO_DISPENSERS))
  const empty = { analysis: null, dispensers: [], register: null, stations: [], complete: true }
  const texts = [listed && stationsText(listed, limit, place), analysed && dispensersText(region, analysed)]
  printResult(options.json, { ...empty, ...analysed, ...listed }, texts.filter((it) => it !== undefined).join('\n\n'))
  say('this answer carries no proof; `etalon fuel verdict --out` writes the evidence with its proof')
})

const ignoring =
  (codes: readonly string[]) =>
  (error: unknown): undefined => {
    if (error instanceof EtalonError && codes.includes(error.code)) return undefined
    throw error
  }

function stationsText(answer: QueryResult<'fuel', 'stationRanking'>, limit: number, place: string | undefined): string {
  const { register, stations, complete } = answer
  const lines = [
    `${register.region}: ${register.surveyed} of ${register.stations} listed stations surveyed or inspected`,
  ]
  const groups = stations.map(stationRows)
  const [titles = '', ...rows] = columns([['', 'station', ...FINDING_TITLES], ...groups.flat()]).split('\n')
  const margin = ' '.repeat(titles.indexOf('station'))
  if (stations.length === 0)
    lines.push(escaped(`found no station with a current result in ${place ?? register.region}`))
  else lines.push(titles)
  for (const [i, station] of stations.entries()) {
    lines.push(...rows.splice(0, groups[i]?.length), ...notesOn(station).map((note) => margin + escaped(note)))
  }
  if (!complete) lines.push('NOT COMPLETE: more urgent stations may be missing; narrow it with --place or --limit')
  else if (stations.length === limit) lines.push(`Showing the first ${limit}; use --limit to change that.`)
  lines.push('A lead or suspect is a reason to test the pump, and no evidence of fraud.')
  return lines.join('\n')
}

/** Returns a station's row, followed by one for each of its flagged pumps. */
function stationRows(judged: JudgedStation, index: number): readonly (readonly string[])[] {
  const { station, finding } = judged
  const pumps = flaggedPumps(judged).map((it) => ['', `${station} pump ${it.pump}`, ...findingCells(it.finding)])
  return [[String(index + 1), station, ...findingCells(finding)], ...pumps]
}

function notesOn(station: JudgedStation): readonly string[] {
  const { finding, earlier, inspection, former } = station
  const notes = [listingText(station)]
  if (inspection?.passed === false) notes.push(`it ${failedText(station, inspection)}`)
  if (finding !== null) notes.push(...latelyText(finding))
  if (finding?.loneAccuser) notes.push(accuserText(finding))
  if (finding !== null) notes.push(...uncreditedText(finding))
  if (earlier !== null && earlier.finding.untilMs > Date.now()) notes.push(`earlier: ${earlierText(earlier)}`)
  if (former?.finding) notes.push(`former owner: ${formerText(former)}`)
  for (const pump of flaggedPumps(station)) {
    const own = [...(pump.finding ? uncreditedText(pump.finding) : []), ...notesOnPump(pump)]
    notes.push(...own.map((it) => `pump ${pump.pump}: ${it}`))
  }
  const hidden = hiddenPumps(station)
  if (hidden > 0) notes.push(`${counted(hidden, 'more pump')} not shown: etalon fuel verdict ${station.station}`)
  return notes
}

function dispensersText(region: string, { analysis, dispensers }: QueryResult<'fuel', 'ranking'>): string {
  const rows = dispensers.map((it) => [
    String(it.rank),
    it.dispenser,
    it.verdict,
    percent(it.errorPpm),
    percent(it.deviationPpm),
    percent(it.conformingPpm),
    readingsText(it),
  ])
  const head = ['', 'dispenser', 'verdict', 'error', withCoverage('+/-'), 'conforms', 'readings']
  const title = `${region}: ${analysis.suspects} suspect of ${analysis.dispensers}, ${analysis.readings} readings, ${analysis.anchors} anchors`
  return `${title}\n${columns([head, ...rows])}`
}

/**
 * Lists all regions. In JSON, `regions` has only the dispenser regions, because programs pass them to dispenser
 * queries.
 */
async function listRegions(options: OptionsOf<typeof declared>): Promise<void> {
  const { keysUnder } = await queriesOf(options)
  const idsAfter = async (prefix: string): Promise<readonly string[]> =>
    (await keysUnder(prefix)).map((key) => key.slice(prefix.length))
  const [regions, registers] = await Promise.all([idsAfter('fuel/regions/'), idsAfter('fuel/registers/')])
  const all = [...new Set([...regions, ...registers])].sort()
  printResult(options.json, { regions, registers }, all.length === 0 ? 'no regions' : all.join('\n'))
}
