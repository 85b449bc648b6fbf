import { fromUtf8, utf8 } from '../../base/bytes.ts'
import { NO_PLACE } from '../../protocol/chain/index.ts'
import type { StateChange, StateReader } from '../../protocol/ports.ts'
import type { HeldLane, LanePlace, ReplicaId, View } from '../../protocol/types/index.ts'

/**
 * State key prefix for the lane heads, which record the position of each lane's last executed batch (rule L1). No
 * contract may use this name.
 */
export const LANES = 'lanes'

const keyOf = (lane: ReplicaId): string => `${LANES}/${lane}`

export function readHead(state: StateReader, lane: ReplicaId): LanePlace {
  const text = fromUtf8(state.get(keyOf(lane)) ?? new Uint8Array())
  return text === undefined || text === '' ? NO_PLACE : (JSON.parse(text) as LanePlace)
}

export const headChange = ({ lane, incarnation, number }: HeldLane): StateChange => ({
  key: keyOf(lane),
  value: utf8(`{"incarnation":${incarnation},"number":${number}}`),
})

export const readHeads = (state: StateReader, { replicas }: View): readonly HeldLane[] =>
  replicas.map(({ id }) => ({ lane: id, ...readHead(state, id) }))
