import { expect, it } from 'vitest'
import { adviceKey } from '../../dashboard/src/advice.ts'

const silent = (replica: number, why: string) => ({ silentMembers: [{ replica, organization: 'nmi', why }] })

it.each([
  ['a peer is away', { quorum: 'forming', ...silent(1, 'away') }, 'advice-forming'],
  ['its own key is in use elsewhere', silent(0, 'twin'), 'advice-twin'],
  ['a peer’s key is in use elsewhere', { quorum: 'forming', ...silent(1, 'twin') }, undefined],
  ['a peer runs another network', { quorum: 'forming', ...silent(1, 'other-network') }, 'advice-strangers'],
  ['a quorum confirms its own network', silent(1, 'other-network'), undefined],
  ['its disk hangs', silent(0, 'disk-hung'), 'advice-disk'],
  ['an observer hears nobody', { quorum: 'forming', observer: {} }, 'advice-unheard'],
  ['an observer lags', { observer: { lagMs: 90_000 } }, undefined],
])('a replica’s advice is translated only if the cause is known: %s', (_, facts, key) => {
  expect(adviceKey({ replica: 0, quorum: 'present', silentMembers: [], ...facts } as never)).toBe(key)
})
