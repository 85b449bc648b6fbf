import { withMinHeight } from '../../client/reads/reads.js'
import { askFirst, queryWith } from '../../client/transport/ask.js'
import type { QueryResult } from '../../node/api/responses.js'
import { reading } from '../command.js'
import { askingAs } from '../connect/read-access.js'
import { urlsOf } from '../network.js'
import { readArguments, readHeight } from '../options/arguments.js'
import { printResult, say } from '../output.js'
import { readerOf } from '../submit/submit-call.js'

/** Sends a query to the first replica that responds, or to all of them for confirmation. */
export const query = reading('query')
  .argument('<contract>', 'name of the contract')
  .argument('<query>', 'name of the query')
  .argument('[args]', 'arguments as JSON; @FILE reads a file, - standard input', '{}')
  .option('--confirm', 'ask all replicas, and require f + 1 matching answers')
  .option('--fresh', 'like --confirm, and include every write acknowledged so far')
  .option('--min-height <h>', 'wait until the replica has reached this height')
  .action(async (contract, name, argsText, options) => {
    const args = readArguments(argsText)
    const minHeight = readHeight(options.minHeight)
    const fresh = options.fresh === true
    if (fresh || options.confirm === true) {
      const client = readerOf(options)
      const { urls, height, value } = await client.confirmedQuery(
        encodeURIComponent(contract),
        encodeURIComponent(name),
        args as object,
        { minHeight, fresh },
      )
      printResult(options.json, { url: urls[0], urls, height, value }, JSON.stringify(value, undefined, 2))
      say(`height ${height}, ${fresh ? 'fresh and ' : ''}confirmed by ${urls.join(' and ')}`)
      return
    }
    const ask = askingAs(options)
    const path = withMinHeight(`/v1/query/${encodeURIComponent(contract)}/${encodeURIComponent(name)}`, minHeight)
    const { url, answer } = await askFirst(urlsOf(options), (base) => ask(base, path, queryWith(args)))
    const { height, value } = answer as QueryResult
    printResult(options.json, { url, height, value }, JSON.stringify(value, undefined, 2))
    say(
      `height ${height}, answer from ${url} without proof; use --confirm to ask more replicas, or \`etalon state\` for a proof`,
    )
  })
