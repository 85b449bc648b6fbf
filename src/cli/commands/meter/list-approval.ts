import { approvalStatus, approvalText, instrumentsOfApproval, listRegister } from '../../../apps/meters/index.ts'
import { defined } from '../../../base/defined.ts'
import { EtalonError } from '../../../base/errors.ts'
import { timeText } from '../../../base/time-text.ts'
import type { EtalonClient } from '../../../entries/client.ts'
import { cellContent } from '../../../metrology/formats/spreadsheet.ts'
import { printResult, say } from '../../output.ts'
import { listByStatus } from './list-register.ts'
import { grouped } from './shown-tally.ts'

const NOT_ON_LEDGER: readonly string[] = ['pki/unknown-approval', 'runtime/invalid-arguments']

interface Selection {
  readonly after: string | undefined
  readonly limit: number | undefined
}

/**
 * Prints the instruments of a type approval as CSV, which every command with `--list` reads. Nothing is printed until
 * the list is complete, so that a failure cannot leave a file that looks whole. The counts ignore the selection.
 */
export async function listApproval(
  client: EtalonClient,
  approval: string,
  { after = '', limit }: Selection,
  json: boolean | undefined,
): Promise<void> {
  const minHeight = await client.height()
  const record = await client
    .query('pki', 'typeApproval', { approval }, { minHeight })
    .catch(async (error: unknown) => {
      // A register's approvals need not be on the ledger.
      const named = await listRegister(client, { approval, timeMs: Date.now(), limit: 1 }, minHeight).catch(
        () => undefined,
      )
      if (!(error instanceof EtalonError && NOT_ON_LEDGER.includes(error.code) && named?.instruments.length))
        throw error
    })
  if (record === undefined)
    return await listByStatus(client, { approval, csv: true, ...defined({ after: after || undefined, json }) }, limit)
  const { instruments: all, withoutApproval } = await instrumentsOfApproval(client, record, minHeight)
  const instruments = all.filter(({ instrument }) => instrument > after).slice(0, limit)
  const typeApproval = approvalStatus(record)
  // No cell needs quoting: ids start with a letter or a digit, and contain neither commas nor quotes.
  const rows = instruments.map(({ instrument, operator, status, verifiedUntilMs: untilMs }) =>
    [instrument, operator, status, untilMs === null ? '' : timeText(untilMs)].map(cellContent).join(),
  )
  const result = { typeApproval, count: all.length, withoutApproval, instruments }
  printResult(json, result, ['instrument,operator,status,verified-until', ...rows].join('\n'))
  say(`type approval ${approvalText(typeApproval)}`)
  const listed = instruments.length < all.length ? `, of which ${grouped(instruments.length)} are listed` : ''
  say(`instruments with this approval: ${grouped(all.length)}${listed}`)
  say(
    `not listed, because they name no approval: ${grouped(withoutApproval)} of the type "${record.type}" by ${record.manufacturer}`,
  )
}
