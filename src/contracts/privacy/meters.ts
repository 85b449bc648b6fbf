import { defaultKey, statusAt } from '../../metrology/rules/pki/key-status.ts'
import { checkText } from '../../metrology/rules/pki/signed-record.ts'
import { contributionStatement } from '../../metrology/rules/privacy/statements.ts'
import type { MethodContext } from '../engine/contract.ts'
import { Instrument, instruments, Signature } from '../pki/model.ts'

/** Meters are instruments registered in the `pki` contract. */
export const Meter = Instrument
export const MeterSignature = Signature

/** Refuses the call unless the contribution is signed by one of the meter's currently active measuring keys. */
export function demandSigned(
  ctx: MethodContext<'privacy/unknown-meter' | 'privacy/meter-not-entitled' | 'privacy/bad-signature'>,
  cohort: string,
  meter: string,
  ciphertext: string,
  signature: string,
): void {
  const record = instruments.get(ctx.other('pki'), meter)
  if (record === undefined) ctx.refuse('privacy/unknown-meter', `${meter} is not in instruments of pki`)
  const entitled = record.keys.filter(
    ({ number, usages }) => usages.includes('measure') && statusAt(record, number, ctx.timeMs) === 'active',
  )
  if (entitled.length === 0) {
    const status = statusAt(record, defaultKey(record), ctx.timeMs)
    ctx.refuse(
      'privacy/meter-not-entitled',
      `no key of ${meter} may sign measurements; the last one has the status ${status}`,
    )
  }
  const text = contributionStatement(cohort, meter, ciphertext)
  if (!entitled.some((key) => checkText(ctx.crypto, key, text, signature) === 'good')) {
    ctx.refuse('privacy/bad-signature', `no key of ${meter} signed this contribution`)
  }
}
