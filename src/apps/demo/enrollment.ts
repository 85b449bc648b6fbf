import { createHash, createPrivateKey } from 'node:crypto'
import { errorCode } from '../../base/thrown.ts'
import type { MethodArgs } from '../../client/index.ts'
import { type Meter, makeMeter, newKey, proposal } from './meter.ts'
import type { Stage } from './stage.ts'

/** How the demo's instruments enter legal service: type approval, registration, endorsement and verification. */

export interface ApprovedType {
  readonly approval: string
  readonly type: string
}

const VERIFICATION_YEARS = 8

const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex')

/** The notified body approves one of the manufacturer's types. */
export async function approveType(stage: Stage, approval: string, type: string): Promise<ApprovedType> {
  const documentHash = digestOf(`type examination certificate ${approval}`)
  await stage.submit('notified', 'pki', 'approveType', { approval, type, manufacturer: 'maker', documentHash })
  return { approval, type }
}

/**
 * The manufacturer registers a sealed instrument, and the notified body endorses and verifies it. The seal's number,
 * and by default the serial number, are derived from the id.
 * @param sinceMs backdates the verification and the endorsement, which then also attests the key
 */
export async function enroll(
  stage: Stage,
  terms: MethodArgs<'pki', 'propose'> & ApprovedType,
  sinceMs?: number,
): Promise<void> {
  const { instrument } = terms
  const digits = String(Number.parseInt(digestOf(instrument).slice(0, 6), 16)).padStart(8, '0')
  await stage.submit('maker', 'pki', 'propose', { serial: `1DEM02${digits}`, seals: [`S-${digits}`], ...terms })
  const attestation = sinceMs === undefined ? {} : ({ attested: 'register', sinceMs } as const)
  await stage.submit('notified', 'pki', 'endorse', { instrument, ...attestation })
  await stage.step('verification', async (submit) => {
    const since = sinceMs === undefined ? {} : { sinceMs }
    const untilMs = Date.UTC(new Date(sinceMs ?? Date.now()).getUTCFullYear() + VERIFICATION_YEARS + 1, 0)
    try {
      await submit('notified', 'pki', 'setVerification', { instrument, ...since, untilMs })
    } catch (error) {
      // A folder from an earlier release may run a version of pki that has no verification periods.
      if (errorCode(error) !== 'runtime/unknown-method') throw error
    }
  })
}

/** Creates a meter with a new key, and enrolls it. */
export async function enrollMeter(stage: Stage, id: string, type: ApprovedType): Promise<Meter> {
  const key = await stage.step('key', () => newKey().export({ type: 'pkcs8', format: 'pem' }) as string)
  const meter = makeMeter(id, createPrivateKey(key))
  await enroll(stage, { ...proposal('maker', meter), ...type })
  return meter
}
