import { Instrument } from '../../../contracts/pki/model.ts'
import { authorityOf, registerId } from '../../../metrology/rules/pki/register.ts'
import { conversionOf } from '../readers/lists/damage.ts'
import { conflict, type Located, type Refusal, type Request } from './action.ts'
import type { Registry } from './registry.ts'

/** Resolves the ids in an authority's lists, which usually lack its prefix. */

/** Returns an id with an authority's prefix, unless it has one. */
export const withPrefix = (authority: string, id: string): string =>
  authorityOf(id) === undefined ? registerId(authority, id) : id

export interface IdScope {
  /** The caller's organization. */
  readonly organization: string
  /** If set, an id without a prefix means only an instrument in this register. */
  readonly registrar?: string | undefined
  /** If set, an id without a prefix means only an instrument with keys. */
  readonly withKeys?: boolean | undefined
}

function candidatesOf(id: string, { organization, registrar, withKeys }: IdScope): readonly string[] {
  if (withKeys || authorityOf(id) !== undefined) return [id]
  const ids = registrar === undefined ? [registerId(organization, id), id] : [registerId(registrar, id)]
  return ids.filter(({ length }) => length <= (Instrument.maxLength ?? 0))
}

/** Finds the one instrument that each request means. */
export async function locateInstruments<Args>(
  requests: readonly Request<Args>[],
  scope: IdScope,
  registry: Registry,
): Promise<readonly (Located<Args> | Refusal)[]> {
  const ids = [...new Set(requests.flatMap(({ args }) => candidatesOf(args.instrument, scope)))]
  const records = new Map((await registry.records(ids)).map((record, i) => [ids[i], record]))
  return requests.map((request) => {
    const { args } = request
    const candidates = candidatesOf(args.instrument, scope)
    const [record, other] = candidates.flatMap((id) => records.get(id) ?? [])
    if (record === undefined) {
      const damage = conversionOf(args.instrument, false)
      const hint = candidates.length > 1 ? '; for the register of another authority, use --registrar' : ''
      const reason = `${candidates.join(' or ') || args.instrument} is not registered${damage ? `, and ${damage}` : hint}`
      return { code: 'pki/unknown-instrument', reason }
    }
    const { instrument } = record
    if (other !== undefined)
      return conflict(`both ${instrument} and ${other.instrument} are registered; write the prefix, or use --with-keys`)
    return { request: { ...request, args: { ...args, instrument } }, record }
  })
}
