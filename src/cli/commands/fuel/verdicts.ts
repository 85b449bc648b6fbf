import {
  errorText,
  type PumpInstrument,
  percent,
  pumpInstruments,
  readingsText,
  stationReport,
  verdictText,
  withMark,
} from '../../../apps/fuel/index.ts'
import { listRegister } from '../../../apps/meters/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import { type DispenserRecord, FINDINGS_SIZE, findingGroups, stationEvidence } from '../../../contracts/fuel/model.ts'
import type { EtalonClient } from '../../../entries/client.ts'
import { writeNewFile } from '../../../platform/new-file.ts'
import { reading } from '../../command.ts'
import { printResult, say } from '../../output.ts'
import { readerOf } from '../../submit/submit-call.ts'
import { card, columns, indent } from '../../table.ts'
import { fuelText } from '../../text/fuel-text.ts'
import { standingText } from '../meter/instrument-text.ts'

export const verdict = reading('verdict')
  .description('show the verdict on a listed station or a dispenser, and its evidence')
  .argument('<id>', 'REGION/ID of a listed station, or the id of a dispenser')
  .option('--out <file>', 'write the evidence with its proof, for `etalon verify`')
  .action(async (id, options) => {
    const client = readerOf(options)
    const isStation = id.includes('/')
    if (isStation) await printStation(client, id, options.json)
    else await printDispenser(client, id, options.json)
    if (options.out === undefined) {
      say(`this answer carries no proof; to get one: etalon fuel verdict ${id} --out evidence.json`)
      return
    }
    const file = isStation ? await client.stateFile(`fuel/${stationEvidence.key(id)}`) : await findingsFile(client, id)
    writeNewFile(options.out, file)
    say(`written to ${options.out}; verify it with: etalon verify ${options.out}`)
  })

async function printStation(client: EtalonClient, station: string, json: boolean | undefined): Promise<void> {
  const timeMs = Date.now()
  const answer = await client.query('fuel', 'stationVerdict', { station, timeMs })
  const register = await listRegister(client, { place: station, timeMs }).catch((error: unknown) => {
    // Before pki 2.4.0, no instrument has a place.
    if (!(error instanceof EtalonError && error.code === 'runtime/unknown-query')) throw error
  })
  const instruments = register?.instruments ?? []
  const parts = [fuelText(stationReport(answer, timeMs)), ...instrumentsText(pumpInstruments(answer, instruments))]
  printResult(json, { ...answer, instruments }, parts.join('\n\n'))
}

function instrumentsText(instruments: readonly PumpInstrument[]): readonly string[] {
  if (instruments.length === 0) return []
  const rows = instruments.map(({ pump, flagged, instrument, serial, ...standing }) => [
    flagged ? `${pump} (${flagged.failedInspection ? 'failed' : flagged.verdict})` : (pump ?? '-'),
    instrument,
    serial ?? '-',
    standingText(standing),
  ])
  return [
    `Instruments at this station\n${indent(columns([['pump', 'instrument', 'serial', 'legal status'], ...rows]))}`,
  ]
}

async function printDispenser(client: EtalonClient, dispenser: string, json: boolean | undefined): Promise<void> {
  const answer = await client.query('fuel', 'verdict', { dispenser })
  const { inspection, analysis } = answer
  const fields: [string, string][] = [
    ['verdict', verdictText(answer)],
    ['error', errorText(answer)],
    ['without any one organization', answer.withoutOnePpm === null ? 'unknown' : percent(-answer.withoutOnePpm)],
    ['probability of conformity', percent(answer.conformingPpm)],
    ['evidence of short measure', `${powerText(answer.eValueMilli)}; CUSUM ${powerText(answer.cusumMilli)}`],
    ['readings', readingsText(answer)],
    ['status', `${answer.status}, station ${answer.station}, region ${answer.region}`],
    ['last inspection', inspection === null ? 'none' : `${percent(inspection.errorPpm)} by ${inspection.organization}`],
    ['analysis', `${analysis.serial} at height ${analysis.at.height}, code ${analysis.producer.code.slice(0, 16)}`],
  ]
  printResult(json, answer, card(dispenser, fields))
  if (inspection !== null && inspection.at.height > analysis.at.height) {
    say('until the next analysis, an evidence file shows the finding from before the last inspection')
  }
}

const powerText = (milli: number): string => `e^${(milli / 1_000).toFixed(2)}`

/**
 * Returns a proof file for a dispenser's finding. Findings are stored in groups, so the file proves the whole group and
 * marks this dispenser's position in it.
 */
async function findingsFile(client: EtalonClient, dispenser: string): Promise<string> {
  const { value } = await client.state(`fuel/dispensers/${dispenser}`)
  const { region, number } = value as DispenserRecord
  const file = await client.stateFile(`fuel/${findingGroups.key([region, number])}`)
  return withMark(file, number % FINDINGS_SIZE)
}
