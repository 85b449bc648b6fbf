import type { JSX } from 'preact'
import type { StationRegister } from '../../../src/contracts/fuel/model.ts'
import { useAddress, withFilters } from '../address.ts'
import { Refuels } from '../fuel/refuels.tsx'
import { Stations } from '../fuel/stations.tsx'
import { useCurrent } from '../live.ts'
import { Loaded } from '../parts/loaded.tsx'
import { entries } from '../replica.ts'
import { t } from '../texts.ts'

const VIEWS = ['stations', 'refuels'] as const

/** Which fuel stations and dispensers to inspect first, and why. A network that lists no stations has only refuels. */
export function FuelPage({ view }: { readonly view: string }): JSX.Element {
  const { filters } = useAddress()
  const registers = useCurrent(() => entries<StationRegister>('fuel/registers/'), '')
  const shown = VIEWS.find((name) => name === view) ?? 'stations'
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
