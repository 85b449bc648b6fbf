import { EtalonError } from '../../base/errors.ts'
import type { Genesis } from '../../protocol/types/index.ts'
import { genesisBounds } from '../../protocol/types/proposal-bounds.ts'
import { STATE_VALUE_LENGTH_MAX } from '../engine/block-state.ts'
import { encodeCanonical } from '../engine/canonical.ts'
import { asJson, candidateList, type RegisterRecord, register, usedKeys, viewRecord, views } from './records.ts'

/**
 * Returns the initial state entries: the first view, the id counters, an empty candidate list, and the founders'
 * consensus keys, marked as used.
 * @throws EtalonError `governance/bad-genesis` if the view is too large for the state
 */
export function genesisEntries({ replicas, parameters }: Genesis) {
  const view = viewRecord({ view: { id: 0, replicas }, from: 1, bounds: genesisBounds(parameters) })
  if (encodeCanonical(asJson(view)).length > STATE_VALUE_LENGTH_MAX) {
    throw new EtalonError('governance/bad-genesis', 'genesis: the list of replicas is too long')
  }
  const next = replicas.reduce((highest, { id }) => Math.max(highest, id + 1), 0)
  const numbers: RegisterRecord = { proposals: 0, replicas: next, view: 0, open: [] }
  return [
    { key: views.key(0), value: asJson(view) },
    { key: register.key, value: asJson(numbers) },
    { key: candidateList.key, value: [] },
    ...replicas.map(({ id, consensusKey }) => ({ key: usedKeys.key(consensusKey), value: { replica: id } })),
  ]
}
