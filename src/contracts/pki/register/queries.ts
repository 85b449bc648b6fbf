import { isDue, LEGAL_STATUSES, legalStatusAt, type StatusCounts } from '../../../metrology/rules/pki/legal-status.ts'
import { type RegisterRow, registerRow } from '../../../metrology/rules/pki/register-row.ts'
import { HeightArgument, Time } from '../../engine/argument-types.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import { defineQuery } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { fieldsIf } from '../../engine/version-table.ts'
import { Instrument } from '../arguments.ts'
import { loadInstrument } from '../instruments/instrument.ts'
import type { Rules } from '../versions.ts'
import { REGISTER_SCAN_MAX, ROWS_LENGTH_MAX, SELECTION, scan } from './selection.ts'

/** Queries for the legal status of one instrument, and of all. */

export const legalStatus = defineQuery({
  summary: "An instrument's legal status at a given time, as known now or at a given height.",
  args: object({ instrument: Instrument, timeMs: Time, knownAtHeight: Type.Optional(HeightArgument) }),
  refusals: ['pki/unknown-instrument'],
  handler(ctx, { instrument, timeMs, knownAtHeight }) {
    const record = loadInstrument(ctx, instrument)
    return { instrument, timeMs, ...legalStatusAt(record, timeMs, knownAtHeight) }
  },
})

export const register = (rules: Rules) =>
  defineQuery({
    summary:
      'Instruments with their legal status at `timeMs`, sorted by id. `onlyDue` selects those that need a repair or a verification by `dueByMs`, and `search` a part of the id or serial number. Pass `next` as `after` until it is null, and sum up the pages. `counts` and `due` ignore `statuses` and `onlyDue`. With a `limit`, the scan ends at that many rows, unless `countAll` is set.',
    args: object({
      timeMs: Time,
      ...SELECTION,
      statuses: Type.Optional(
        Type.Array(Type.Union(LEGAL_STATUSES.map(Type.Literal)), { minItems: 1, maxItems: LEGAL_STATUSES.length }),
      ),
      dueByMs: Type.Optional(Time),
      onlyDue: Type.Optional(Type.Boolean()),
      limit: Type.Optional(Type.Integer({ minimum: 0, maximum: REGISTER_SCAN_MAX })),
      countAll: Type.Optional(Type.Boolean()),
      after: Type.Optional(Instrument),
    }),
    refusals: [],
    hasLongAnswers: true,
    async handler(
      ctx,
      { timeMs, statuses, dueByMs = timeMs, onlyDue, limit = REGISTER_SCAN_MAX, countAll, ...wanted },
    ) {
      const rows: RegisterRow[] = []
      const counts = Object.fromEntries(LEGAL_STATUSES.map((it) => [it, 0])) as StatusCounts
      let [due, length] = [0, 0]
      const next = await scan(ctx, wanted, (record) => {
        const standing = legalStatusAt(record, timeMs)
        const needsAction = isDue(standing, dueByMs)
        counts[standing.status] += 1
        if (needsAction) due += 1
        if (rows.length === limit || (onlyDue && !needsAction) || statuses?.includes(standing.status) === false)
          return false
        const holder = record.registration?.holder ?? null
        const row = { ...registerRow(record, standing), ...fieldsIf(rules.listsHolders, { holder }) }
        rows.push(row)
        length += encodeCanonical(row).length + 1
        return length > ROWS_LENGTH_MAX || (rows.length === limit && !countAll)
      })
      return { instruments: rows, counts, due, next }
    },
  })
