import { EtalonError } from '../../../../base/errors.js'
import { timeText } from '../../../../base/time-text.js'
import { nativeSuite } from '../../../../crypto/native.js'
import { readAnyRecord } from '../../../../domain/pki/any-record.js'
import type { InstrumentRecord } from '../../../../domain/pki/key-status.js'
import { type BareRecord, checkRecord, checkText } from '../../../../domain/pki/signed-record.js'
import { possessionStatement } from '../../../../domain/pki/statements.js'
import { isProblem } from '../../../../formats/frozen/problem.js'
import { BadRow, type Cells } from '../../../../readers/lists/cells.js'
import { fieldRecords } from '../field-records.js'
import { defined } from '../options.js'
import { type Action, conflict, type Request } from './action.js'

export interface Registration {
  readonly type: string
  readonly operator?: string
  readonly approval?: string
  readonly serial?: string
  readonly seals?: readonly string[]
  readonly usages?: readonly string[]
  readonly validUntilMs?: number
  readonly possession?: string
  readonly record?: BareRecord
}

/** Registers the instrument of each row with its key, as `etalon meter propose` does. */
export const register: Action<Registration> = {
  method: 'propose',
  done: 'registered',
  fields: {
    found: [
      'instrument',
      'public-key',
      'curve',
      'possession',
      'record',
      'format',
      'type',
      'operator',
      'approval',
      'serial',
      'seal',
      'usage',
      'valid-until',
    ],
  },
  needs: ['public-key', 'type'],

  read(cells) {
    const instrument = cells.required('instrument')
    const key = cells.key()
    if (key === undefined) throw new BadRow('public-key is empty')
    const optional = defined({
      operator: cells.text('operator'),
      approval: cells.text('approval'),
      serial: cells.text('serial'),
      seals: cells.several('seal'),
      usages: cells.several('usage'),
      validUntilMs: cells.time('valid-until'),
      possession: cells.text('possession'),
      record: recordOf(cells),
    })
    if (optional.possession !== undefined && optional.record !== undefined)
      throw new BadRow('possession excludes record')
    return {
      args: { instrument, type: cells.required('type'), publicKey: key.key, curve: key.curve, ...optional },
      key,
    }
  },

  plan(request, record, organization) {
    if (record === null) return { send: request.args }
    const difference = differenceOf(request, record, organization)
    return difference === undefined ? 'already' : conflict(`${record.instrument} is registered ${difference}`)
  },

  rehearse({ args: { instrument, possession, record }, key }, organization) {
    const refusal = (verdict: string) =>
      verdict === 'good' ? undefined : { code: 'pki/bad-possession', reason: `the proof of possession is ${verdict}` }
    if (key === undefined) return undefined
    if (possession !== undefined) {
      return refusal(checkText(nativeSuite, key, possessionStatement(organization, instrument, key.key), possession))
    }
    if (record === undefined) return undefined
    const signed = readAnyRecord(key.curve, { ...record, instrument })
    return refusal(isProblem(signed) ? `malformed: ${signed.problem}` : checkRecord(nativeSuite, key, signed))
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

/** Compares what a row states with the first key, because the key may have been replaced since. */
function differenceOf(
  { args, key }: Request<Registration>,
  record: InstrumentRecord,
  organization: string,
): string | undefined {
  const [first] = record.keys
  if (record.organization !== organization) return `by ${record.organization}`
  if (first === undefined || first.key !== key?.key || first.curve !== key.curve) return 'with another key'
  const hasNewSeals = record.history.some(({ event }) => event === 'seal-renewed')
  // The row may be older than a transfer or a correction.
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
