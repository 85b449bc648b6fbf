import { Registry } from '../../../apps/meters/index.ts'
import { LEGAL_STATUSES, legalStatusAt } from '../../../metrology/rules/pki/legal-status.ts'
import { collect, reading } from '../../command.ts'
import { LISTED_MAX, printResult, readInteger, say, usage } from '../../output.ts'
import { readerOf } from '../../submit/submit-call.ts'
import { columns } from '../../table.ts'
import { listApproval } from './list-approval.ts'
import { FILTERS, listByStatus, SELECTING } from './list-register.ts'

/** Largest value of `--limit`: one page of the query. */
const LIMIT_MAX = 100

const UNLISTED =
  'an instrument registered before pki 2.2.0 is listed only once an authority sets its verification period'

const UNPROVEN = 'this answer carries no proof; `etalon meter show` reads one instrument with proof'

/** Lists the registered instruments. */
export const list = reading('list')
  .description('list the registered instruments, or those with a legal status, a due date, a place or a holder')
  .option(
    '--limit <n>',
    'maximum number of instruments; with --csv or a filter other than --serial, all are listed by default',
    '100',
  )
  .option('--after <instrument>', 'continue after this id')
  .option('--serial <text>', 'only those with exactly this serial number')
  .option('--approval <id>', 'only those with this type approval, as CSV for commands that take --list')
  .option(
    '--status <status>',
    `only those with this legal status; may be repeated: ${LEGAL_STATUSES.join(', ')}`,
    collect,
  )
  .option(
    '--due <month>',
    'only those that need a repair or a verification by the end of this month or day, such as 2027-01',
  )
  .option(...SELECTING.place)
  .option(...SELECTING.pump)
  .option(...SELECTING.registrar)
  .option(...SELECTING.type)
  .option(...SELECTING.holder)
  .option(...SELECTING.operator)
  .option('--csv', 'print CSV, for spreadsheets and for commands that take --list')
  .action(async (options, command) => {
    const { approval, after, csv, json } = options
    if (csv && json) throw usage('--csv cannot be used with --json', 'Use one of them.')
    const filter = [...FILTERS, 'approval' as const, 'csv' as const].find((it) => options[it] !== undefined)
    if (filter !== undefined) {
      if (options.serial !== undefined) throw usage(`--${filter} cannot be used with --serial`, 'Use one of them.')
      const isLimited = command.getOptionValueSource('limit') !== 'default'
      const limit = isLimited ? readInteger('--limit', options.limit, 1, LISTED_MAX) : undefined
      if (filter === 'approval' && approval !== undefined)
        await listApproval(readerOf(options), approval, { after, limit }, json)
      else await listByStatus(readerOf(options), options, limit)
      return say(UNPROVEN)
    }
    const limit = readInteger('--limit', options.limit, 1, LIMIT_MAX)
    const page = { limit, ...(after === undefined ? {} : { after }) }
    const client = readerOf(options)
    const { serial } = options
    const found = await (serial === undefined
      ? client.query('pki', 'instruments', page)
      : client.query('pki', 'bySerial', { serial, ...page }))
    // These queries give the status of a key. That is `seal-broken` after a rejection too, and no use without keys.
    const unclear = found.flatMap((it) => (it.keys === 0 || it.status === 'seal-broken' ? it.instrument : []))
    const records = await new Registry(client, 0, new AbortController().signal).records(unclear)
    const instruments = found.map((it) => {
      const record = records[unclear.indexOf(it.instrument)]
      const status = record ? legalStatusAt(record, Date.now()).status : undefined
      return status === 'rejected' || (status !== undefined && it.keys === 0) ? { ...it, status } : it
    })
    if (serial !== undefined && instruments.length === 0) say(UNLISTED)
    const rows = instruments.map(({ instrument, type, operator, status }) => [instrument, type, operator, status])
    const text = rows.length === 0 ? 'no instruments' : columns([['instrument', 'type', 'operator', 'status'], ...rows])
    printResult(options.json, { instruments }, text)
    say(UNPROVEN)
  })
