import { useAddress } from '../address.js'
import { useCurrent } from '../live.js'
import { type Entry, entries } from '../replica.js'
import { t } from '../texts.js'
import { TextFilter } from './filters.js'

const LISTED_MAX = 100

/** Lists entries of the state whose names begin with the text in `NameFilter`. There may be any number of them. */
export function useNamed<T>(prefix: string): { readonly data?: readonly Entry<T>[]; readonly error?: string } {
  const { start = '' } = useAddress().filters
  return useCurrent(() => entries<T>(prefix + start, LISTED_MAX), start)
}

/** Returns the prefix of all entries of which `useNamed` lists the first. */
export const useNamedPrefix = (prefix: string): string => prefix + (useAddress().filters.start ?? '')

export const NameFilter = () => <TextFilter name="start" label={t('startOfName')} />

/** Tells that a list may have further entries. */
export const Rest = ({ after }: { readonly after: readonly unknown[] }) =>
  after.length < LISTED_MAX ? null : <p class="note">{t('listCut', { count: LISTED_MAX })}</p>
