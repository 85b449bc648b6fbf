import { stateAddress } from '../address.ts'
import { isoTime } from '../csv.ts'
import { formatTime } from '../format.ts'
import { t } from '../texts.ts'

/** A block time, with a link to the block. */
export function Moment({ at }: { readonly at: { readonly height: number; readonly timeMs: number } }) {
  return (
    <a href={`#/block/${at.height}`}>
      <time dateTime={isoTime(at.timeMs)}>{formatTime(at.timeMs)}</time>
    </a>
  )
}

/** A link to the page on which the browser verifies an entry of the state. */
export function StateProof({ of }: { readonly of: string }) {
  return <a href={stateAddress(of)}>{t('proof')}</a>
}
