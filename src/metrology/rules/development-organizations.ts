import type { Role } from '../../protocol/types/index.ts'

/** The organizations in a development network, which one person sets up for testing. */
export const DEVELOPMENT_ORGANIZATIONS: readonly {
  readonly id: string
  readonly name: string
  readonly roles: readonly Role[]
}[] = [
  { id: 'nmi', name: 'National Metrology Institute', roles: ['nmi', 'enroller'] },
  { id: 'notified', name: 'Notified Body', roles: ['notified-body', 'laboratory'] },
  { id: 'maker', name: 'Meter Manufacturer', roles: ['manufacturer'] },
  { id: 'utility', name: 'Utility and Market Surveillance', roles: ['utility', 'owner', 'surveillance', 'enroller'] },
]
