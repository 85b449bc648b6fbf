import { useRef } from 'preact/hooks'
import { useCurrent } from './live.ts'
import { loadFailure } from './load-failure.ts'
import type { Sentence } from './parts/verdict.tsx'

type Proven<T> = { readonly data: T; readonly failure?: never } | { readonly data?: never; readonly failure?: Sentence }

/**
 * Loads something with its proof, tries again after a failure, and follows the ledger. The files to save are named
 * after their content, so a newer proof replaces the shown one only if it proves something else.
 * @param standingOf returns what a later block can change, or `undefined` if nothing can
 */
export function useProven<T>(load: () => Promise<T>, key: string, standingOf: (data: T) => string | undefined) {
  const shown = useRef<{ readonly key: string; readonly data: T } | undefined>(undefined)
  const reload = async (): Promise<Proven<T>> => {
    const before = shown.current?.key === key ? shown.current : undefined
    if (before !== undefined && standingOf(before.data) === undefined) return before
    try {
      const data = await load()
      shown.current = before !== undefined && standingOf(before.data) === standingOf(data) ? before : { key, data }
      return shown.current
    } catch (error) {
      const failure = loadFailure(error)
      // An earlier verdict names its height, so it stays true while the replica is silent.
      return failure.isGood === false || before === undefined ? { failure } : before
    }
  }
  return useCurrent(reload, key).data ?? ({} as Proven<T>)
}
