import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { parsePublicKey } from '../../../metrology/formats/frozen/public-key.ts'
import { NOW_KNOWN, standingOf, statusAt } from '../../../metrology/rules/pki/key-status.ts'
import { HeightArgument, Time } from '../../engine/argument-types.ts'
import { defineQuery } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Curve, Instrument, Key, KeyNumber } from '../arguments.ts'
import { loadKey } from '../instruments/instrument.ts'
import { instruments, keyOwners } from '../records.ts'

export const keyOwner = defineQuery({
  summary: 'The instrument that owns a public key, given in any supported form.',
  args: object({ publicKey: Key, curve: Type.Optional(Curve) }),
  refusals: ['pki/bad-key', 'pki/unknown-key'],
  handler(ctx, { publicKey, curve }) {
    const key = parsePublicKey(publicKey, curve)
    if (isProblem(key)) return ctx.refuse('pki/bad-key', key.problem)
    const owner = key.curve === 'rsa' ? undefined : keyOwners.get(ctx.state, [key.curve, key.compressed])
    const record = owner === undefined ? undefined : instruments.get(ctx.state, owner)
    const number = record?.keys.find((it) => it.key === key.key)?.number
    if (record === undefined || number === undefined) return ctx.refuse('pki/unknown-key', 'no instrument has this key')
    return { instrument: record.instrument, key: number, curve: key.curve, status: standingOf(record, number) }
  },
})

export const keyStatusAt = defineQuery({
  summary: 'Whether a key was entitled to sign at a given time, as known now or at a given height.',
  args: object({
    instrument: Instrument,
    key: Type.Optional(KeyNumber),
    timeMs: Time,
    knownAtHeight: Type.Optional(HeightArgument),
  }),
  refusals: ['pki/unknown-instrument', 'pki/unknown-key'],
  handler(ctx, { instrument: id, key: wanted, timeMs, knownAtHeight = NOW_KNOWN }) {
    const record = instruments.need(ctx, id, 'pki/unknown-instrument')
    const { number, usages } = loadKey(ctx, record, wanted)
    const status = statusAt(record, number, timeMs, knownAtHeight)
    return { instrument: id, key: number, usages, timeMs, status, entitled: status === 'active' }
  },
})
