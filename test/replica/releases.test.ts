import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { RELEASE } from '../../src/base/release.ts'
import { BUILT_IN_CONTRACTS, type Contract, codeHashOf, nextVersion } from '../../src/contracts/index.ts'
import { decodeFrame, encodeFrame } from '../../src/protocol/codec/frame.ts'
import type { Status } from '../../src/protocol/codec/peer-status.ts'
import type { Release } from '../../src/protocol/codec/release.ts'
import type { SealedHeader } from '../../src/protocol/types/index.ts'
import { releasesOf } from '../../src/replica/status/releases.ts'
import { Chain, genesisOf, VIEW } from '../contracts/support.ts'
import { claimsOf } from '../support/status-claims.ts'

const NEXT = nextVersion(BUILT_IN_CONTRACTS.findLast(({ name }) => name === 'logbook') as Contract, {
  version: '99.0.0',
})
const VERSION = { name: 'logbook', version: '99.0.0', code: codeHashOf(NEXT, nativeSuite) }
const READY: Release = { version: '0.11.0', contracts: [VERSION] }
const UNREADY: Release = { version: '0.9.0', contracts: [] }
const FROM = 30

const statusWith = (release: Release): Status => ({
  ...{ view: 0, regency: 0, requested: 0, executed: 0, final: 0, oldest: 1, snapshot: 0, instance: 1 },
  ...{ abstainsUntil: 0, awaitsSync: false, roundTripMs: 0, lanes: [], twins: [], roundTrips: [] },
  ...claimsOf(),
  release,
})

function proposed(contracts: readonly Contract[] = [NEXT]): Chain {
  const chain = new Chain([...BUILT_IN_CONTRACTS, ...contracts], genesisOf({ replicas: VIEW }))
  const changes = [{ kind: 'contract', contract: 'logbook', version: '99.0.0', code: VERSION.code, from: FROM }]
  chain.send('governance.propose', { from: 'maker', args: { title: 't', changes, expiresMs: 1_000_000 } })
  return chain
}

function approve(chain: Chain): void {
  for (const from of ['inmetro', 'ptb']) chain.send('governance.vote', { from, args: { proposal: 0, approve: true } })
}

/** @param statuses of replicas 1 and 2, as far as replica 0 has heard them */
function seenBy({ runtime, state, height, timeMs }: Chain, ...statuses: Status[]) {
  const heard = new Map(statuses.map((status, i) => [i + 1, { status, atMs: 0 }]))
  const ledger = { tip: () => ({ header: { height, timeMs } }) as SealedHeader }
  const context = { self: 0, views: { current: { view: { replicas: VIEW } } } }
  return releasesOf({
    context,
    peering: { peers: { all: heard } },
    runtime,
    ledger,
    execution: { chain: { final: height, finalState: state } },
  })
}

describe('missing contract versions', () => {
  it('are not reported if all members have announced the proposed version', () => {
    expect(seenBy(proposed(), statusWith(READY), statusWith(READY)).missingVersions).toEqual([])
  })

  it('are reported for a member that lacks the version, and for a member that has sent no status', () => {
    const lacking = [
      { replica: 1, organization: 'ptb', release: '0.9.0' },
      { replica: 2, organization: 'body' },
    ]
    const missing = { ...VERSION, from: FROM, proposal: 0, approved: false, lacking }
    expect(seenBy(proposed(), statusWith(UNREADY)).missingVersions).toEqual([missing])
  })

  it('are reported for this replica, and for a member with different code under the same version', () => {
    const other = { ...READY, contracts: [{ ...VERSION, code: '0'.repeat(64) }] }
    expect(seenBy(proposed([]), statusWith(READY), statusWith(other)).missingVersions[0]?.lacking).toEqual([
      { replica: 0, organization: 'inmetro', release: RELEASE },
      { replica: 2, organization: 'body', release: '0.11.0' },
    ])
  })

  it('are not reported for an expired proposal', () => {
    const chain = proposed()
    chain.timeMs = 1_000_001
    expect(seenBy(chain).missingVersions).toEqual([])
  })

  it('are reported for a member that has sent no status, but only until the approved version takes effect', () => {
    const chain = proposed()
    approve(chain)
    const statuses = [statusWith(UNREADY)]
    const lacking = () => seenBy(chain, ...statuses).missingVersions.map((it) => [it.approved, it.lacking.length])
    expect(lacking()).toEqual([[true, 2]])
    while (chain.height < FROM) chain.block()
    expect(lacking()).toEqual([[true, 1]])
    expect(seenBy(chain).contractVersions.filter(({ name, inForce }) => name === 'logbook' && inForce)).toEqual([
      { ...VERSION, inForce: true },
    ])
  })

  it('are still reported by a replica that cannot execute because a version is missing', () => {
    const chain = proposed([])
    approve(chain)
    while (chain.height < FROM - 1) chain.block()
    expect(() => chain.runtime.inForce(FROM, chain.state)).toThrow('no logbook 99.0.0')
    expect(seenBy(chain, statusWith(READY), statusWith(READY)).missingVersions).toMatchObject([
      { lacking: [{ replica: 0 }] },
    ])
  })
})

describe('the list of members without a sandbox', () => {
  const WITHOUT: Release = { version: '0.9.0', contracts: [], lacksSandbox: true }
  const lacking = [{ replica: 2, organization: 'body', release: '0.9.0' }]

  it('includes only members that report a missing sandbox, not those that sent no status', () => {
    const chain = new Chain(BUILT_IN_CONTRACTS, genesisOf({ replicas: VIEW }))
    expect(seenBy(chain, statusWith(READY), statusWith(WITHOUT))).toMatchObject({
      withoutSandbox: lacking,
      missingVersions: [],
    })
    expect(seenBy(chain, statusWith(UNREADY)).withoutSandbox).toEqual([])
  })
})

describe('the release information in a status', () => {
  const sent = (release: Release) =>
    decodeFrame(nativeSuite.sha256, encodeFrame({ kind: 'status', status: statusWith(release) }))

  it('round-trips unchanged, up to its size limit', () => {
    const full = { ...READY, contracts: Array(256).fill(VERSION) }
    for (const release of [UNREADY, READY, full, { ...READY, lacksSandbox: true as const }])
      expect(sent(release)).toEqual({ kind: 'status', status: statusWith(release) })
  })

  it.each([
    { version: '0.2.0\n\u001b[31m' },
    { version: '1'.repeat(65) },
    { contracts: [{ ...VERSION, name: '<b>' }] },
    { contracts: [{ ...VERSION, version: 'x' }] },
    { contracts: [{ ...VERSION, code: '00' }] },
    { contracts: Array(257).fill(VERSION) },
  ])('is rejected if it is malformed: %#', (wrong) => {
    expect(sent({ ...READY, ...wrong })).toBeUndefined()
  })
})
