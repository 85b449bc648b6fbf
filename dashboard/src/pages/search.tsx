import { useEffect, useState } from 'preact/hooks'
import { stateAddress } from '../address.ts'
import { Card } from '../parts/card.tsx'
import { KINDS, mayBeStateKey } from '../search/kinds.ts'
import type { Findings } from '../search/match.ts'
import { Matches } from '../search/matches.tsx'
import { type TextKey, t } from '../texts.ts'

type Results = Readonly<Partial<Record<TextKey, Findings>>>

/** Searches all kinds at once, so that a slow or failed one does not hold up the others. */
function useResults(text: string): Results {
  const [results, setResults] = useState<Results>({})
  useEffect(() => {
    for (const [kind, find] of KINDS) {
      void (text === '' ? Promise.resolve({ matches: [] }) : find(text))
        .catch(({ message }: Error) => ({ matches: [], gaps: [t('notSearched', { problem: message })] }))
        .then((found) => setResults((known) => ({ ...known, [kind]: found })))
    }
  }, [])
  return results
}

/** Offers everything that a text may stand for. If it can only be one thing, the page opens that. */
export function SearchPage({ text }: { readonly text: string }) {
  const results = useResults(text)
  const pending = KINDS.filter(([kind]) => results[kind] === undefined).map(([kind]) => t(kind))
  const matches = Object.values(results).flatMap((it) => it.matches)
  const isComplete = pending.length === 0 && Object.values(results).every(({ gaps = [] }) => gaps.length === 0)
  const only = isComplete && matches.length === 1 && matches[0]?.isExact ? matches[0].href : undefined
  const [address] = useState(location.hash)
  useEffect(() => {
    if (only !== undefined && location.hash === address) location.replace(only)
  }, [only])
  return (
    <div class="search-results">
      <h1>{t('resultsFor', { text })}</h1>
      {KINDS.map(([kind]) => {
        const found = results[kind]
        return found === undefined || found.matches.length + (found.gaps?.length ?? 0) === 0 ? null : (
          <Card key={kind} title={t(kind)}>
            <Matches {...found} />
          </Card>
        )
      })}
      <div role="status">
        {pending.length > 0 && <p class="note">{t('stillSearching', { kinds: pending.join(', ') })}</p>}
        {isComplete && matches.length === 0 && (
          <p class="card">
            {t('noMatch')} {mayBeStateKey(text) && <a href={stateAddress(text)}>{t('proveAbsence')}</a>}
          </p>
        )}
      </div>
      <p class="note">{t('searchScope')}</p>
    </div>
  )
}
