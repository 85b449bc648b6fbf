import type { BlockEvent } from '../../../src/node/api/responses.ts'
import type { OperatedReplica } from '../../../src/protocol/types/index.ts'
import { formatNumber } from '../format.ts'
import { useData } from '../live.ts'
import { nameOf } from '../names.ts'
import { loadViews } from '../replica.ts'
import { leaderOf, shareOf, type Views } from '../signing.ts'
import { t } from '../texts.ts'
import { Scroll } from './scroll.tsx'

const SHOWN = 200

/** A grid that shows which replicas signed each block's certificate. */
export function Signatures(properties: {
  readonly members: readonly OperatedReplica[]
  /** Newest first. */
  readonly blocks: readonly BlockEvent[]
}) {
  const { members } = properties
  const blocks = properties.blocks.slice(0, SHOWN).reverse()
  const newest = blocks.at(-1)?.view ?? 0
  const { data: views = [] } = useData(() => loadViews(newest), newest)
  return (
    <Scroll label={t('signatures')}>
      <table class="signatures">
        <tbody>
          {members.map(({ replica, organization }) => (
            <tr key={replica}>
              <th scope="row">{nameOf(organization)}</th>
              <td class="share">{shareText(shareOf(replica, blocks, views))}</td>
              <td>
                <div class="cells" aria-hidden="true">
                  {blocks.map((block) => (
                    <span key={block.height} class={cellClass(replica, block, views)} title={String(block.height)} />
                  ))}
                </div>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </Scroll>
  )
}

const shareText = (share: number | undefined): string =>
  share === undefined ? '–' : `${formatNumber(Math.round(100 * share))} %`

function cellClass(replica: number, block: BlockEvent, views: Views): string {
  const isLeader = leaderOf(block, views) === replica
  return [block.signers.includes(replica) ? 'signed' : '', isLeader ? 'leads' : ''].join(' ')
}
