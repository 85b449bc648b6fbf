import { stateAddress } from '../address.js'
import { isoTime } from '../csv.js'
import { formatTime } from '../format.js'
import { t } from '../texts.js'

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
