import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import type { StationRegister } from '../../../src/contracts/fuel/v1-1/records.js'
import { type Filters, useAddress, withFilters } from '../address.js'
import { Refuels } from '../fuel/refuels.js'
import { Stations } from '../fuel/stations.js'
import { useCurrent } from '../live.js'
import { Loaded } from '../parts/loaded.js'
import { entries } from '../replica.js'
import { t } from '../texts.js'

const VIEWS = ['stations', 'refuels'] as const
type View = (typeof VIEWS)[number]

const REFUEL_FILTERS = ['region', 'verdict', 'text', 'dispenser']

/**
 * Infers the view from the filters, because links from earlier releases do not name one. A link that names a station
 * opens the stations view.
 */
const impliedView = (filters: Filters): View =>
  filters.station === undefined && REFUEL_FILTERS.some((name) => name in filters) ? 'refuels' : 'stations'

/** Which fuel stations and dispensers to inspect first, and why. A network that lists no stations has only refuels. */
export function FuelPage({ view }: { readonly view: string }): JSX.Element {
  const { filters } = useAddress()
  const registers = useCurrent(() => entries<StationRegister>('fuel/registers/'), '')
  const shown = VIEWS.find((name) => name === view) ?? impliedView(filters)
  // With the view in the address, clearing the last filter does not switch to the stations.
  useEffect(() => {
    if (shown === 'refuels' && view !== shown) location.replace(withFilters('#/fuel/refuels', filters))
  }, [shown, view])
  return (
    <Loaded of={registers}>
      {(found) =>
        found.length === 0 ? (
          <Refuels />
        ) : (
          <>
            <nav class="tabs views" aria-label={t('fuel')}>
              {VIEWS.map((name) => (
                <a
                  key={name}
                  href={withFilters(`#/fuel/${name}`, filters)}
                  aria-current={name === shown ? 'page' : undefined}
                >
                  {t(`view-${name}`)}
                </a>
              ))}
            </nav>
            {shown === 'refuels' ? <Refuels /> : <Stations registers={found.map(({ value }) => value)} />}
          </>
        )
      }
    </Loaded>
  )
}
