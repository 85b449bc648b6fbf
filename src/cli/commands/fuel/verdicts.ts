import type { EtalonClient } from '../../../client/index.js'
import { type DispenserRecord, findingGroups } from '../../../contracts/fuel/records.js'
import { writeNewFile } from '../../../tasks/new-file.js'
import { type NetworkOptions, reading } from '../../command.js'
import { urlsOf } from '../../network.js'
import { printResult, readInteger, say } from '../../output.js'
import { askingAs } from '../../read-access.js'
import { readerOf } from '../../submit-call.js'
import { card, columns } from '../../table.js'

/** Maximum number of entries in a ranking. */
const LIMIT_MAX = 100

export const ranking = reading('ranking')
  .description('list dispensers in the order in which to inspect them')
  .argument('[region]', 'id of the region; without it, all regions are listed')
  .option('--limit <n>', 'maximum number of dispensers', '20')
  .action(async (region, options) => {
    if (region === undefined) {
      await listRegions(options)
      return
    }
    const limit = readInteger('--limit', options.limit, 1, LIMIT_MAX)
    const answer = await readerOf(options).query('fuel', 'ranking', { region, limit })
    const { analysis, dispensers } = answer
    const rows = dispensers.map((it) => [
      String(it.rank),
      it.dispenser,
      it.verdict,
      percent(it.errorPpm),
      percent(it.deviationPpm),
      percent(it.conformingPpm),
      `${it.readings} of ${it.vehicles} vehicles, ${it.organizations} organizations`,
    ])
    const head = ['', 'dispenser', 'verdict', 'error', '+/-', 'conforms', 'readings']
    const title = `${region}: ${analysis.suspects} suspect of ${analysis.dispensers}, ${analysis.readings} readings, ${analysis.anchors} anchors`
    printResult(options.json, answer, `${title}\n${columns([head, ...rows])}`)
    say('answer of one replica, without proof; `etalon fuel verdict --out` writes the evidence with its proof')
  })

/** Returns the key of the findings on a dispenser. They are stored together with those on its neighbours. */
async function findingsKey(client: EtalonClient, dispenser: string): Promise<string> {
  const { value } = await client.state(`fuel/dispensers/${dispenser}`)
  const { region, number } = value as DispenserRecord
  return `fuel/${findingGroups.key([region, number])}`
}

const REGIONS = 'fuel/regions/'

async function listRegions(options: NetworkOptions & { readonly json?: true | undefined }): Promise<void> {
  const [url = ''] = urlsOf(options)
  const answer = await askingAs(options)(url, `/v1/entries?prefix=${encodeURIComponent(REGIONS)}`)
  const { entries } = answer as { readonly entries: readonly { readonly key: string }[] }
  const regions = entries.map(({ key }) => key.slice(REGIONS.length))
  printResult(options.json, { regions }, regions.length === 0 ? 'no regions' : regions.join('\n'))
  say(`answer of ${url} without proof`)
}

export const verdict = reading('verdict')
  .description('show the verdict on a dispenser and its evidence')
  .argument('<dispenser>', 'id of the dispenser')
  .option('--out <file>', 'write the evidence with its proof, for `etalon verify`')
  .action(async (dispenser, options) => {
    const client = readerOf(options)
    const answer = await client.query('fuel', 'verdict', { dispenser })
    const { inspection, analysis } = answer
    const why = [...answer.bases, ...answer.reasons].join(', ')
    const fields: [string, string][] = [
      ['verdict', why === '' ? answer.verdict : `${answer.verdict} (${why})`],
      [
        'error',
        answer.errorPpm === null ? 'unknown' : `${percent(answer.errorPpm)} +/- ${percent(answer.deviationPpm)}`,
      ],
      ['without any one organization', answer.withoutOnePpm === null ? 'unknown' : percent(-answer.withoutOnePpm)],
      ['probability of conformity', percent(answer.conformingPpm)],
      [
        'evidence of short measure',
        `e^${fixed(answer.eValueMilli, 1_000, 2)}; CUSUM e^${fixed(answer.cusumMilli, 1_000, 2)}`,
      ],
      ['readings', `${answer.readings} of ${answer.vehicles} vehicles, ${answer.organizations} organizations`],
      ['status', `${answer.status}, station ${answer.station}, region ${answer.region}`],
      [
        'last inspection',
        inspection === null ? 'none' : `${percent(inspection.errorPpm)} by ${inspection.organization}`,
      ],
      ['analysis', `${analysis.serial} at height ${analysis.at.height}, code ${analysis.producer.code.slice(0, 16)}`],
    ]
    printResult(options.json, answer, card(dispenser, fields))
    if (options.out === undefined) {
      say(`answer of one replica, without proof; for a proof: etalon fuel verdict ${dispenser} --out evidence.json`)
      return
    }
    writeNewFile(options.out, await client.stateFile(await findingsKey(client, dispenser)))
    say(`written to ${options.out}; verify it with: etalon verify ${options.out}`)
  })

const fixed = (value: number, unit: number, digits: number): string => (value / unit).toFixed(digits)
const percent = (ppm: number | null): string => (ppm === null ? '-' : `${fixed(ppm, 10_000, 2)} %`)
