import { ignoredValues } from '../../../apps/measuring/index.ts'
import type { Origin } from '../../../contracts/measuring/model.ts'
import {
  type CalibrationRecord,
  deviceValuesKey,
  measuringKeys,
  type SoftwareRecord,
  type SystemRecord,
} from '../../../contracts/measuring/model.ts'
import { eventsOfChain, measuringLog } from '../../../entries/client.ts'
import { reading } from '../../command.ts'
import { LISTED_MAX, printResult, readInteger, say } from '../../output.ts'
import { readerOf } from '../../submit/submit-call.ts'
import { columns } from '../../table.ts'
import { deviceValuesRows, provenanceRows } from '../../text/receipt-text.ts'
import { type Calibrated, changesText } from './calibration.ts'
import { ignoredText } from './device-notices.ts'

/** The commands that an inspector uses to examine a system. */

export const identify = reading('identify')
  .description("show a system's software: versions, hashes, approvals and status")
  .argument('<system>', 'name of the measuring system')
  .action(async (system, options) => {
    const client = readerOf(options)
    const height = await client.height()
    const answer = await client.query('measuring', 'identify', { system, height })
    const proven = async (key: string): Promise<unknown> => (await client.state(key, { minHeight: height })).value
    const record = (await proven(measuringKeys.system(system))) as SystemRecord | undefined
    const calibration = ((record && (await proven(deviceValuesKey(record)))) ?? null) as CalibrationRecord | null
    const { software, contract, versions } = answer
    const rows = versions.map(({ version, status, algorithm, codeHash, parametersHash, certificate, approvedBy }) => [
      version,
      status,
      algorithm,
      codeHash.slice(0, 16),
      parametersHash.slice(0, 16),
      certificate,
      approvedBy.join(' '),
    ])
    const head = ['version', 'status', 'algorithm', 'code', 'parameters', 'certificate', 'approved by']
    const values = deviceValuesRows(calibration).map((row) => `${row.join(' ')}, set by ${calibration?.organization}`)
    const ignoring = []
    for (const { version, status } of calibration === null ? [] : versions) {
      if (status === 'withdrawn' || status === 'superseded') continue
      const used = (await proven(measuringKeys.software(software, version))) as SoftwareRecord | undefined
      const ignored =
        used === undefined || record === undefined ? {} : await ignoredValues(client, record, used, height)
      if (Object.keys(ignored).length > 0) ignoring.push({ version, values: ignored })
    }
    const warnings = ignoring.map((it) => `warning: ${ignoredText(it.version, it.values)}, so its results are refused`)
    const lines = [`${system} runs ${software}, contract ${contract.code}`, columns([head, ...rows]), ...values]
    printResult(options.json, { ...answer, calibration, ignoredValues: ignoring }, [...lines, ...warnings].join('\n'))
  })

export const showLog = reading('log')
  .description("list a system's events, newest first, with proofs")
  .argument('<system>', 'name of the measuring system')
  .option('--limit <n>', 'maximum number of events', '20')
  .action(async (system, options) => {
    const limit = readInteger('--limit', options.limit, 1, LISTED_MAX)
    const client = readerOf(options)
    const events = []
    const log = eventsOfChain(client, measuringLog(system), undefined, { expected: limit })
    for await (const { counter, name, data, receipt } of log) {
      const time = new Date(receipt.timeMs).toISOString()
      events.push({ counter, time, height: receipt.height, name, transaction: receipt.transaction, data })
      if (events.length >= limit) break
    }
    const rows = events.map(({ counter, time, name, data }) => [String(counter), time, name, ...eventCells(name, data)])
    printResult(options.json, { system, events }, events.length === 0 ? 'no events' : columns(rows))
    const first = events.at(-1)?.counter ?? 1
    say(
      `${events.length} events, proven and complete${first > 1 ? `; a larger --limit shows ${first - 1} earlier events` : ''}`,
    )
  })

/**
 * Returns the last cells of a log row: what happened and, for a calibration or a measurement, a second cell with its
 * origin.
 */
function eventCells(name: string, data: Readonly<Record<string, unknown>>): readonly string[] {
  if (name === 'measuring/calibrated')
    return [`${data.version} ${changesText(data as Calibrated)}`, `by ${data.organization}: ${data.reason}`]
  const summary = [data.version, data.verdict ?? data.reason ?? data.software]
    .filter((it) => it !== undefined)
    .join(' ')
  if (name !== 'measuring/measured') return [summary]
  const rows = provenanceRows(data).filter(([label]) => label !== 'raw data' || Boolean(data.signed))
  const { findings = [] } = (data as Partial<Origin>).quality ?? {}
  return [summary, [...findings, ...rows.map((row) => row.join(' '))].join('; ')]
}
