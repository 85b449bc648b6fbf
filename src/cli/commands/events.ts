import type { EtalonError } from '../../base/errors.ts'
import type { ProvenBlockDocument } from '../../protocol/codec/proven-block.ts'
import { reading } from '../command.ts'
import { blockReaderOf } from '../connect/read-policy.ts'
import { genesisOf } from '../network.ts'
import { printJson, printResult, say, wholeNumber } from '../output.ts'
import { onceStopped } from '../signals.ts'
import { fieldsText } from '../text/value-text.ts'

/** Prints the events of final blocks, one line each. */
export const events = reading('events')
  .option('--follow', 'follow new blocks until Ctrl-C, reconnecting as needed')
  .option('--contract <name>', "print only this contract's events")
  .option('--from <height>', 'first block (default: the oldest one kept, or the next one with --follow)')
  .addHelpText(
    'after',
    `
Each line has the height, the time, the name of the event and its data. With --json, each event is one JSON object,
and the last line has the range of blocks and the number of events. Every block is verified against the genesis with
all its receipts, so no replica can invent, change or omit an event.

Without --follow, it fails with read/behind after the last event if every replica is behind or cut off, unless you pass
--allow-stale.`,
  )
  .action(async (options) => {
    const reader = blockReaderOf(genesisOf(options), options)
    const { oldest, finalized, doubt, stale } = await reader.range()
    const follow = options.follow === true
    if (doubt !== undefined && !follow && options.from === undefined) say(doubt.message)
    if (stale !== undefined && follow) say(`warning: ${stale.message}`)
    const from = wholeNumber('--from', options.from, 1) ?? (follow ? finalized + 1 : oldest)
    const stop = new AbortController()
    const unlisten = onceStopped(() => stop.abort())
    let printed = 0
    let to = from - 1
    const onOutage = (error: EtalonError | undefined): void =>
      say(error === undefined ? `resumed from block ${to + 1}` : `${error.message}; retrying`)
    const until = follow ? { wait: true, onOutage } : { to: finalized }
    for await (const block of reader.stream({ from, signal: stop.signal, ...until })) {
      printed += printEvents(block, options)
      to = block.height
    }
    unlisten()
    if (stale !== undefined && !follow) throw stale
    if (options.json === true) printJson({ from, to, events: printed })
    else say(to < from ? 'no block was read' : `blocks ${from} to ${to}: ${printed} events`)
  })

/** Prints a block's events, and returns how many it printed. */
function printEvents(
  { height, time, transactions }: ProvenBlockDocument,
  { contract, json }: { readonly contract?: string; readonly json?: boolean },
): number {
  const found = transactions.flatMap(({ id, events: emitted }) =>
    emitted
      .filter(({ name }) => contract === undefined || name.split(/[/.]/)[0] === contract)
      .map(({ name, data }) => ({ height, time, transaction: id, name, data })),
  )
  for (const event of found) {
    printResult(json, event, `${height} ${time} ${event.name} ${fieldsText(event.data as object)}`)
  }
  return found.length
}
