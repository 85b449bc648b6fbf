import { reading } from '../../command.js'
import { LISTED_MAX, printResult, readInteger, say, usage } from '../../output.js'
import { readerOf } from '../../submit/submit-call.js'
import { columns } from '../../table.js'
import { listApproval } from './list-approval.js'

/** Largest value of `--limit`: one page of the query. */
const LIMIT_MAX = 100

const UNLISTED =
  'an instrument registered before pki 2.2.0 is listed only once an authority sets its verification period'

const UNPROVEN = 'this answer carries no proof; `etalon meter show` reads one instrument with proof'

/** Lists the registered instruments. */
export const list = reading('list')
  .description('list the registered instruments')
  .option('--limit <n>', 'maximum number of instruments; with --approval, all are listed by default', '100')
  .option('--after <instrument>', 'continue after this id')
  .option('--serial <text>', 'only those with exactly this serial number')
  .option('--approval <id>', 'only those with this type approval, as CSV for commands that take --list')
  .action(async (options, command) => {
    const { approval, after } = options
    if (approval !== undefined) {
      if (options.serial !== undefined) throw usage('--approval cannot be used with --serial', 'Use one of them.')
      const isLimited = command.getOptionValueSource('limit') !== 'default'
      const limit = isLimited ? readInteger('--limit', options.limit, 1, LISTED_MAX) : undefined
      await listApproval(readerOf(options), approval, { after, limit }, options.json)
      return say(UNPROVEN)
    }
    const limit = readInteger('--limit', options.limit, 1, LIMIT_MAX)
    const page = { limit, ...(after === undefined ? {} : { after }) }
    const client = readerOf(options)
    const { serial } = options
    const instruments = await (serial === undefined
      ? client.query('pki', 'instruments', page)
      : client.query('pki', 'bySerial', { serial, ...page }))
    if (serial !== undefined && instruments.length === 0) say(UNLISTED)
    const rows = instruments.map(({ instrument, type, operator, status }) => [instrument, type, operator, status])
    const text = rows.length === 0 ? 'no instruments' : columns([['instrument', 'type', 'operator', 'status'], ...rows])
    printResult(options.json, { instruments }, text)
    say(UNPROVEN)
  })
