import { object, type Static, Type } from '../engine/type.ts'

/** Settings that organizations change by vote. */
export const settings = {
  schema: object({ approvalRequired: Type.Boolean() }),
  defaults: { approvalRequired: false },
}

export type Settings = Static<typeof settings.schema>
