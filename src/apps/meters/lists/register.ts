import { defined } from '../../../base/defined.ts'
import { EtalonError } from '../../../base/errors.ts'
import { timeText } from '../../../base/time-text.ts'
import { mayNameUser } from '../../../metrology/formats/user.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import type { BareRecord } from '../../../metrology/rules/pki/signed-record.ts'
import { fieldRecords } from '../field-records.ts'
import { BadRow, type Cells } from '../readers/lists/cells.ts'
import { type ListedMeter, METER_FIELDS, meterOf } from '../readers/lists/meter.ts'
import { type Action, conflict, type Refusal, type Request } from './action.ts'

export interface Registration extends ListedMeter {
  readonly record?: BareRecord
}

/** Registers the instrument of each row with its key, as `etalon meter propose` does. */
export const register: Action<Registration> = {
  method: 'propose',
  done: 'registered',
  fields: METER_FIELDS,
  needs: ['public-key', 'type'],
  definesSubject: true,

  read(cells) {
    const { meter, key } = meterOf(cells)
    const record = recordOf(cells)
    if (meter.possession !== undefined && record !== undefined)
      throw new BadRow('possession and record cannot be used together')
    return { args: { ...meter, ...defined({ record }) }, key }
  },

  plan(request, record, { organization }) {
    if (record === null) return { send: request.args }
    const difference = differenceOf(request, record, organization)
    return difference === undefined ? 'already' : conflict(`${record.instrument} is registered ${difference}`)
  },
}

const NAMES_USER: Refusal = {
  code: 'cli/personal-data',
  reason: 'the record may name a user; use another one or none, or pass --publish-personal-data',
}

/** Like `register`, but refuses a row whose record would put a user id on the ledger. */
export const registerWithoutUsers: Action<Registration> = {
  ...register,
  plan(request, record, submitter) {
    const proof = request.args.record
    const isPersonal = record === null && proof !== undefined && mayNameUser(proof)
    return isPersonal ? NAMES_USER : register.plan(request, record, submitter)
  },
}

function recordOf(cells: Cells): BareRecord | undefined {
  const message = cells.text('record')
  if (message === undefined) return undefined
  try {
    return fieldRecords(message)?.[0] ?? ({ format: cells.text('format') ?? 'ocmf', message } as BareRecord)
  } catch (error) {
    throw error instanceof EtalonError ? new BadRow(`record: ${error.message}`) : error
  }
}

/**
 * Describes how an instrument's registration differs from a row, or returns `undefined` if it matches. The row's key is
 * compared with the instrument's original key, because the row may predate a key rotation.
 */
function differenceOf(
  { args, key }: Request<Registration>,
  record: InstrumentRecord,
  organization: string,
): string | undefined {
  const [first] = record.keys
  if (record.organization !== organization) return `by ${record.organization}`
  if (first === undefined || first.key !== key?.key || first.curve !== key.curve) return 'with another key'
  const hasNewSeals = record.history.some(({ event }) => event === 'seal-renewed')
  // Accept a former operator or serial number too, because the row may predate a transfer or a correction.
  const isFormer = (field: 'from' | 'previousSerial', stated: string | undefined) =>
    stated !== undefined && record.history.some((entry) => entry[field] === stated)
  const set = (list: readonly string[] | undefined) => list && [...new Set(list)].sort().join(', ')
  const pairs = [
    ['type', args.type, record.type],
    ['operator', isFormer('from', args.operator) ? undefined : args.operator, record.operator],
    ['approval', args.approval, record.approval],
    ['serial', isFormer('previousSerial', args.serial) ? undefined : args.serial, record.serial],
    ['seals', hasNewSeals ? undefined : set(args.seals), set(record.seals)],
    ['usages', set(args.usages), set(first.usages)],
    ['valid-until', args.validUntilMs, first.validUntilMs],
  ] as const
  const [name, , known] = pairs.find(([, stated, it]) => stated !== undefined && stated !== it) ?? []
  if (name === undefined) return undefined
  return known ? `with the ${name} ${typeof known === 'number' ? timeText(known) : known}` : `without ${name}`
}
