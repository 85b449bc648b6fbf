import { useEffect, useRef, useState } from 'preact/hooks'
import type { EtalonClient } from '../../../src/client/client.js'
import type { ChainedEvent } from '../../../src/client/event-chain.js'
import { verifyingClient } from '../proofs.js'
import { t } from '../texts.js'
import { Loaded } from './loaded.js'
import { type Column, Table } from './table.js'

const PAGE = 10

/** Events of a chain, newest first. The browser verifies each of them when it is shown. */
export function Chained<Event extends ChainedEvent>(properties: {
  readonly label: string
  readonly source: (client: EtalonClient) => AsyncGenerator<Event>
  readonly columns: readonly Column<Event>[]
  /** Hides loaded events. */
  readonly isShown?: (event: Event) => boolean
}) {
  const { label, source, columns, isShown = () => true } = properties
  const events = useRef<AsyncGenerator<Event>>()
  const [state, setState] = useState<{ readonly data?: readonly Event[]; readonly error?: string }>({})
  const [hasMore, setHasMore] = useState(false)
  const load = async (): Promise<void> => {
    const page: Event[] = []
    try {
      events.current ??= source(await verifyingClient())
      while (page.length < PAGE) {
        const { value, done } = await events.current.next()
        if (done === true) break
        page.push(value)
      }
      setState(({ data = [] }) => ({ data: [...data, ...page] }))
      setHasMore(page.length === PAGE)
    } catch (error) {
      setState({ error: String((error as Error).message) })
    }
  }
  async function* all(): AsyncGenerator<Event> {
    for await (const event of source(await verifyingClient())) if (isShown(event)) yield event
  }
  useEffect(() => void load(), [])
  return (
    <Loaded of={state}>
      {(loaded) => (
        <>
          <Table
            label={label}
            rows={loaded.filter(isShown)}
            keyOf={({ receipt }) => receipt.transaction}
            columns={columns}
            all={all}
          />
          {hasMore ? (
            <button type="button" onClick={() => void load()}>
              {t('more')}
            </button>
          ) : null}
        </>
      )}
    </Loaded>
  )
}
