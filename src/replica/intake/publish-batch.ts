import type { Batch } from '../../protocol/types/index.js'
import { sendFrame } from '../send-frame.js'
import type { ReplicaParts } from '../wiring.js'

/** Sends a batch of this replica's lane to the other members. */
export function publishBatch(parts: ReplicaParts, { bytes }: Batch): void {
  const { self, views } = parts.context
  const others = views.current.view.replicas.map(({ id }) => id).filter((id) => id !== self)
  sendFrame(parts, others, 'batch', { kind: 'batch', bytes })
  parts.counters.add('signatures-made')
}
