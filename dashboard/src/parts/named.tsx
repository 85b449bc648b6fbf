import { useAddress } from '../address.ts'
import { useCurrent } from '../live.ts'
import { type Entry, entries } from '../replica.ts'
import { t } from '../texts.ts'
import { TextFilter } from './filters.tsx'

const LISTED_MAX = 100

/** Lists the state entries whose names start with the text in `NameFilter`, up to `LISTED_MAX`. */
export function useNamed<T>(prefix: string): { readonly data?: readonly Entry<T>[]; readonly error?: string } {
  const { start = '' } = useAddress().filters
  return useCurrent(() => entries<T>(prefix + start, LISTED_MAX), start)
}

/** Returns the key prefix that `useNamed` lists, including the text in `NameFilter`. */
export const useNamedPrefix = (prefix: string): string => prefix + (useAddress().filters.start ?? '')

export const NameFilter = () => <TextFilter name="start" label={t('startOfName')} />

/** Shows a note if a list may have been truncated. */
export const Rest = ({ after }: { readonly after: readonly unknown[] }) =>
  after.length < LISTED_MAX ? null : <p class="note">{t('listCut', { count: LISTED_MAX })}</p>
