import { useState } from 'preact/hooks'
import { useData } from '../live.ts'
import { Loaded } from '../parts/loaded.tsx'
import { t } from '../texts.ts'
import type { Findings } from './match.ts'
import { findStationsIn } from './stations.ts'

/** The number of matches that are shown at first, and that each click adds. */
const SHOWN = 10

/** Lists what a search found, exact matches first, and what it left out. */
export function Matches({ matches, gaps = [] }: Findings) {
  const [shown, setShown] = useState(SHOWN)
  const sorted = matches.toSorted((a, b) => Number(b.isExact) - Number(a.isExact))
  return (
    <>
      <ul class="lines matches">
        {sorted.slice(0, shown).map(({ href, label, detail }) => (
          <li key={href}>
            <a href={href}>{label}</a>
            {detail && <small class="remark">{detail}</small>}
          </li>
        ))}
      </ul>
      {sorted.length > shown && (
        <button type="button" class="more" onClick={() => setShown(shown + SHOWN)}>
          {t('moreRows', { count: sorted.length - shown })}
        </button>
      )}
      {gaps.map((gap) => (
        <p key={gap} class="note">
          {gap}
        </p>
      ))}
    </>
  )
}

/** The stations of one region whose name or address has these words. */
export function StationMatches({ region, text }: { readonly region: string; readonly text: string }) {
  const found = useData(() => findStationsIn(region, text), `${region} ${text}`)
  return (
    <Loaded of={found}>
      {(it) => (
        <>
          <p class="note">{t(it.matches.length === 0 ? 'noMatch' : 'unrankedStations')}</p>
          <Matches {...it} />
        </>
      )}
    </Loaded>
  )
}
