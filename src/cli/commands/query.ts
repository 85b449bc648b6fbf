import { readArguments } from '../arguments.js'
import { askFirst } from '../ask.js'
import { reading } from '../command.js'
import { endpointsOf } from '../network.js'
import { printResult, say } from '../output.js'
import { askingAs } from '../read-access.js'

/** Sends a query to the first replica that answers. */
export const query = reading('query')
  .argument('<contract>', 'name of the contract')
  .argument('<query>', 'name of the query')
  .argument('[args]', 'arguments as JSON; @FILE reads a file, - standard input', '{}')
  .action(async (contract, name, argsText, options) => {
    const body = JSON.stringify(readArguments(argsText))
    const endpoints = endpointsOf(options)
    const ask = askingAs(options)
    const path = `/v1/query/${encodeURIComponent(contract)}/${encodeURIComponent(name)}`
    const headers = { 'content-type': 'application/json' }
    const { url, answer } = await askFirst(
      endpoints.map((endpoint) => endpoint.url),
      (base) => ask(base, path, { method: 'POST', headers, body }),
    )
    const { height, value } = answer as { readonly height: number; readonly value: unknown }
    printResult(options.json, { url, height, value }, JSON.stringify(value, undefined, 2))
    say(`height ${height}, answer of ${url} without proof; \`etalon state\` reads with proof`)
  })
