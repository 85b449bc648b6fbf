import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { CoreClient } from '../../../src/client/client.ts'
import type { ChainedEvent } from '../../../src/client/reads/event-chain.ts'
import { formatNumber } from '../format.ts'
import { verifyingClient } from '../proofs.ts'
import { t } from '../texts.ts'
import { type Column, Table } from './table.tsx'

const PAGE = 10
/** A search displays its results so far each time it has verified this many events. */
const PROGRESS_EVERY = 25

interface Selection<Event> {
  readonly source: (client: CoreClient) => AsyncGenerator<Event>
  /** Describes the search, if there is one. Changing it restarts the search. */
  readonly filter?: string | undefined
  readonly isShown?: (event: Event) => boolean
  /** The page size: how many events are shown initially, and added on each request for more. */
  readonly page?: number
}

interface Found<Event> {
  readonly events: readonly Event[]
  readonly verified: number
  readonly state: 'searching' | 'paused' | 'complete'
  readonly error?: string
  /** Continues a paused search. */
  readonly resume?: () => void
}

/** Follows a chain backwards until a page of events matches. */
function useSearch<Event>({ source, filter, isShown = () => true, page = PAGE }: Selection<Event>): Found<Event> {
  const [found, setFound] = useState<Found<Event>>({ events: [], verified: 0, state: 'searching' })
  useEffect(() => {
    let isCurrent = true
    let verified = 0
    const events: Event[] = []
    const show = (state: Found<Event>['state'], more: Partial<Found<Event>> = {}): void => {
      if (isCurrent) setFound({ events: [...events], verified, state, ...more })
    }
    const search = async (): Promise<void> => {
      show('searching')
      for await (const event of source(await verifyingClient())) {
        if (!isCurrent) return
        verified += 1
        if (isShown(event) && events.push(event) % page === 0) {
          await new Promise<void>((resume) => show('paused', { resume }))
          show('searching')
        } else if (verified % PROGRESS_EVERY === 0) show('searching')
      }
      show('complete')
    }
    search().catch((error: Error) => show('complete', { error: String(error.message) }))
    return () => {
      isCurrent = false
    }
  }, [filter])
  return found
}

/** Events of a chain, newest first. The browser verifies each of them. */
export function Chained<Event extends ChainedEvent>(
  properties: Selection<Event> & {
    readonly label: string
    readonly columns: readonly Column<Event>[]
    /** The text to show if the chain has no events. */
    readonly empty?: string
    /** Shown above the table. */
    readonly summary?: (events: readonly Event[]) => ComponentChildren
  },
) {
  const { label, source, columns, filter, isShown = () => true, empty, summary } = properties
  const { events, verified, state, error, resume } = useSearch(properties)
  async function* all(): AsyncGenerator<Event> {
    for await (const event of source(await verifyingClient())) if (isShown(event)) yield event
  }
  if (error !== undefined) {
    return (
      <p class="problem" role="alert">
        {error}
      </p>
    )
  }
  return (
    <>
      {summary?.(events)}
      {events.length === 0 && state === 'searching' ? null : (
        <Table
          label={label}
          rows={events}
          isFiltered={filter !== undefined}
          empty={empty}
          keyOf={({ receipt }) => receipt.transaction}
          columns={columns}
          all={all}
        />
      )}
      {state === 'searching' ? <p class="note">{t('searching', { count: formatNumber(verified) })}</p> : null}
      {state === 'paused' ? (
        <button type="button" onClick={resume}>
          {t('more')}
        </button>
      ) : null}
    </>
  )
}
