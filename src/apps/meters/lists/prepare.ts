import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import type { Request } from './action.ts'
import type { ReadRow } from './list-run.ts'
import type { Registry } from './registry.ts'

/** Number of rows whose records are held at once. */
const WINDOW_ROWS = 512
/** Number of instruments per request. */
const LOOK_UP_ROWS = 64

/** Yields each readable row of a registered instrument with its record, for an action that must see the whole list. */
export async function* rowsWithRecords(
  rows: AsyncIterable<ReadRow>,
  registry: Registry,
): AsyncGenerator<readonly [Request, InstrumentRecord]> {
  const window: Request[] = []
  async function* flush(): AsyncGenerator<readonly [Request, InstrumentRecord]> {
    const requests = window.splice(0)
    const groups = Map.groupBy(requests, (_, i) => Math.floor(i / LOOK_UP_ROWS)).values()
    const found = await Promise.all(groups.map((group) => registry.records(group.map(({ args }) => args.instrument))))
    for (const [i, record] of found.flat().entries()) if (record !== null) yield [requests[i] as Request, record]
  }
  for await (const { read } of rows) if ('args' in read && window.push(read as Request) === WINDOW_ROWS) yield* flush()
  yield* flush()
}
