import { setTimeout as pause } from 'node:timers/promises'
import { EtalonError } from '../../base/errors.js'
import type { ProvenBlockDocument } from '../../codec/proven-block.js'
import type { Height } from '../../types/index.js'
import { BlockReader } from '../block-reader.js'
import { reading } from '../command.js'
import { endpointsOf, genesisOf } from '../network.js'
import { printJson, printResult, readInteger, say } from '../output.js'
import { optionalReader } from '../submitter.js'
import { fieldsText } from '../value-text.js'

const RETRY_MS = 1_000

/** Errors that end without help. `--follow` continues after them. */
const PASSING = new Set(['client/unreachable', 'read/behind', 'replica/busy', 'replica/stopping', 'replica/halted'])

/** Prints the events of final blocks, one line each. */
export const events = reading('events')
  .option('--follow', 'wait for further blocks until Ctrl-C, and resume after a lost connection')
  .option('--contract <name>', 'print only events of this contract')
  .option('--from <height>', 'first block (default: the oldest one kept, or the next one with --follow)')
  .addHelpText(
    'after',
    `
Each line has the height, the time, the name of the event and its data. With --json, each event is one JSON object,
and the last line has the range of blocks and the number of events. Every block is verified against the genesis with
all its receipts, so no replica can invent, change or omit an event.`,
  )
  .action(async (options) => {
    const urls = endpointsOf(options).map(({ url }) => url)
    const reader = new BlockReader(genesisOf(options), urls, optionalReader(options))
    const { oldest, finalized } = await reader.range()
    const follow = options.follow === true
    const from = firstHeight(options.from, follow ? finalized + 1 : oldest)
    const stop = stopSignal()
    let printed = 0
    let to = from - 1
    const printAll = async (): Promise<void> => {
      for await (const block of follow
        ? following(reader, { from, finalized }, stop.signal)
        : reader.blocks(from, finalized)) {
        if (stop.signal.aborted) return
        printed += printEvents(block, options)
        to = block.height
      }
    }
    await Promise.race([printAll(), stop.received])
    stop.end()
    if (options.json === true) printJson({ from, to, events: printed })
    else say(to < from ? 'no block was read' : `blocks ${from} to ${to}: ${printed} events`)
  })

const firstHeight = (text: string | undefined, otherwise: Height): Height =>
  text === undefined ? otherwise : readInteger('--from', text, 1, Number.MAX_SAFE_INTEGER)

/** Yields blocks until the signal is aborted. @param finalized a height up to which all blocks are final */
async function* following(
  reader: BlockReader,
  { from, finalized }: { readonly from: Height; readonly finalized: Height },
  signal: AbortSignal,
): AsyncGenerator<ProvenBlockDocument> {
  let isLost = false
  for (let next = from; !signal.aborted; ) {
    try {
      for await (const block of reader.blocks(next, Math.max(next, finalized))) {
        if (isLost) say(`resumed from block ${next}`)
        isLost = false
        yield block
        next = block.height + 1
      }
    } catch (error) {
      if (signal.aborted) return
      if (!(error instanceof EtalonError && PASSING.has(error.code))) throw error
      // The replica has waited for the next block and there is none yet.
      if (error.code === 'read/behind') continue
      if (!isLost) say(`${error.message}; retrying`)
      isLost = true
      await pause(RETRY_MS)
    }
  }
}

/** Returns the number of printed events. */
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

/** Resolves `received` when the process is asked to stop. */
function stopSignal() {
  const controller = new AbortController()
  const { signal } = controller
  const abort = (): void => controller.abort()
  const received = new Promise<void>((resolve) => {
    signal.addEventListener('abort', () => resolve())
  })
  process.once('SIGINT', abort).once('SIGTERM', abort)
  const end = (): void => {
    process.off('SIGINT', abort).off('SIGTERM', abort)
  }
  return { signal, received, end }
}
