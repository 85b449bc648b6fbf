import { LIMITS } from '../../protocol/types/index.ts'
import type { ContractSettings } from '../engine/contract.ts'
import { object, type Static, Type } from '../engine/type.ts'
import type { Rules } from './versions.ts'

const ATTESTERS = {
  /** The number of voters that must attest a program's result. It is clamped between f + 1 and the number of voters. */
  attestersMin: Type.Integer({ minimum: 1, maximum: LIMITS.replicasMax }),
}
const schema = object({
  ...ATTESTERS,
  /** Whether at least one attester must belong to an organization other than the operator and the manufacturer. */
  independentAttester: Type.Optional(Type.Boolean()),
})

/** Settings that organizations change by vote. */
export type Settings = Static<typeof schema>

export const settings = (rules: Rules): ContractSettings =>
  rules.checksIndependence
    ? { schema, defaults: { attestersMin: 1, independentAttester: false } }
    : { schema: object(ATTESTERS), defaults: { attestersMin: 1 } }
