import { RELEASE } from '../../src/base/release.ts'
import type { Status } from '../../src/protocol/codec/peer-status.ts'
import { heightsFrom } from '../../src/protocol/types/index.ts'

/** Returns what every status must claim, for a replica of this release that holds these blocks and hears every peer. */
export const claimsOf = (written = 0, oldest = 1): Pick<Status, 'history' | 'links' | 'release'> => ({
  release: { version: RELEASE, contracts: [] },
  history: { isFull: oldest <= 1, floor: 1, written, gaps: heightsFrom(1, oldest - 1) },
  links: { broken: [] },
})
