import type { Trust } from '../../client/reads/agreement.ts'
import { type OptionsOf, reading } from '../command.ts'
import { queriesOf } from '../connect/queries.ts'
import { readPolicy } from '../connect/read-policy.ts'
import { genesisOf } from '../network.ts'
import { readArguments, readHeight } from '../options/arguments.ts'
import { printResult, say, usage } from '../output.ts'

const declared = reading('query')
  .argument('<contract>', 'name of the contract')
  .argument('<query>', 'name of the query')
  .argument('[args]', 'arguments as JSON; @FILE reads a file, - standard input', '{}')
  .option('--confirm', 'require f + 1 matching answers, even with a token or with fewer addresses')
  .option('--no-confirm', 'believe the first replica that answers')
  .option('--fresh', 'like --confirm, and include every write acknowledged so far')
  .option('--min-height <h>', 'wait until the replica has reached this height')
  .addHelpText(
    'after',
    `
The answer is the one that f + 1 voters agree on. With a token, the replica that issued it is believed. With fewer
addresses, they must not contradict each other, and the answer is marked as unconfirmed.`,
  )

/** Runs a query, and says who stands behind the answer. */
export const query = declared.action(async (contract, name, argsText, options) => {
  const call = {
    contract: encodeURIComponent(contract),
    query: encodeURIComponent(name),
    args: readArguments(argsText),
  }
  const minHeight = readHeight(options.minHeight)
  const trust = trustOf(options)
  // Only the user's own genesis file can say how many replicas it takes.
  if (trust === 'confirmed' || trust === 'fresh') genesisOf(options)
  // The last line marks an unconfirmed answer.
  const { ask } = await queriesOf(options, { ...readPolicy(options), onUnconfirmed: () => undefined })
  const { urls, height, value, isConfirmed: confirmed } = await ask(call, trust, minHeight)
  printResult(options.json, { url: urls[0], urls, height, confirmed, value }, JSON.stringify(value, undefined, 2))
  // Which voters answer first is chance, so they are named only on request.
  const who =
    confirmed && trust === 'usual' ? `${urls.length} ${urls.length === 1 ? 'voter' : 'voters'}` : urls.join(' and ')
  if (confirmed) say(`height ${height}, ${trust === 'fresh' ? 'fresh and ' : ''}confirmed by ${who}`)
  else say(`height ${height}, unconfirmed answer from ${who} without proof; \`etalon state\` gives a proof`)
})

function trustOf({ fresh, confirm }: OptionsOf<typeof declared>): Trust {
  if (fresh === true && confirm === false) throw usage('--fresh cannot be used with --no-confirm', 'Use one of them.')
  if (fresh === true) return 'fresh'
  if (confirm === undefined) return 'usual'
  return confirm ? 'confirmed' : 'first'
}
