import { reading } from '../../command.js'
import { printResult, readInteger, say } from '../../output.js'
import { readerOf } from '../../submit/submit-call.js'
import { columns } from '../../table.js'

/** Largest value of `--limit`: one page of the query. */
const LIMIT_MAX = 100

const UNLISTED =
  'an instrument registered before pki 2.2.0 is listed only once an authority sets its verification period'

/** Lists the registered instruments. */
export const list = reading('list')
  .description('list the registered instruments')
  .option('--limit <n>', 'maximum number of instruments', '100')
  .option('--after <instrument>', 'continue after this id')
  .option('--serial <text>', 'only those with exactly this serial number')
  .action(async (options) => {
    const limit = readInteger('--limit', options.limit, 1, LIMIT_MAX)
    const page = { limit, ...(options.after === undefined ? {} : { after: options.after }) }
    const client = readerOf(options)
    const { serial } = options
    const instruments = await (serial === undefined
      ? client.query('pki', 'instruments', page)
      : client.query('pki', 'bySerial', { serial, ...page }))
    if (serial !== undefined && instruments.length === 0) say(UNLISTED)
    const rows = instruments.map(({ instrument, type, operator, status }) => [instrument, type, operator, status])
    const text = rows.length === 0 ? 'no instruments' : columns([['instrument', 'type', 'operator', 'status'], ...rows])
    printResult(options.json, { instruments }, text)
    say('this answer carries no proof; `etalon meter show` reads one instrument with proof')
  })
