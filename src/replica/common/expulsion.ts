import { fromUtf8 } from '../../base/bytes.ts'
import { IDENTITY, type OrganizationRecord, organizations } from '../../contracts/identity/model.ts'
import type { StateReader } from '../../protocol/ports.ts'

/** Returns the block in which an organization was expelled, or undefined if it was not. */
export function expulsionOf(state: StateReader, organization: string): OrganizationRecord['ended'] {
  const text = fromUtf8(state.get(`${IDENTITY}/${organizations.key(organization)}`) ?? new Uint8Array())
  return text === undefined || text === '' ? undefined : (JSON.parse(text) as OrganizationRecord).ended
}
