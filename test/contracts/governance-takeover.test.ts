import { describe, expect, it } from 'vitest'
import { toHex, utf8 } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { ed25519Signer, p256Signer } from '../../src/client/keys.ts'
import { BUILT_IN_CONTRACTS, codeHashOf, foundingVersions } from '../../src/contracts/index.ts'
import { REPLICA_CLIENT } from '../../src/protocol/types/index.ts'
import { Chain, ed25519Key, genesisOf, VIEW } from './support.ts'

/** Votes give `grid` a new admin. Four organizations operate replicas, so three decide, and one may lie. */

const REPLICAS = [
  ...VIEW,
  { id: 3, organization: 'grid', consensusKey: ed25519Key(14), peerId: 'peer3', addresses: [] },
]
const DELAY_MS = 60_000
const start = (versions = {}) =>
  new Chain(BUILT_IN_CONTRACTS, genesisOf({ replicas: REPLICAS, contracts: { ...foundingVersions(), ...versions } }))
const KEEP = { kind: 'keep-admins', organization: 'grid' }

const signerOf = (seed, make = ed25519Signer) => make(new Uint8Array(32).fill(seed))
const NEW = signerOf(7)
const THIEF = signerOf(8)
const keyIn = ({ keyType, publicKey }) => ({ keyType, publicKey })
const signedBy = (signer, from = 'grid') => ({ from, authentication: { mode: 'signed', ...keyIn(signer) } })

async function replacement(signer = NEW, statement = `etalon governance takeover 1\ngrid\nadmin\n${signer.publicKey}`) {
  const possession = toHex(await signer.sign(utf8(statement)))
  const admin = { name: 'admin', ...keyIn(signer) }
  return { kind: 'replace-admin', organization: 'grid', admin, possession, delayMs: DELAY_MS }
}

const propose = (chain, ...changes) =>
  chain.send('governance.propose', { from: 'maker', args: { title: 't', changes, expiresMs: chain.timeMs + 1e6 } })
function decide(chain, ...changes) {
  const { code, value } = propose(chain, ...changes)
  expect(code).toBe('')
  const args = { proposal: value.proposal, approve: true }
  const votes = VIEW.map(({ organization: from }) => chain.send('governance.vote', { from, args }))
  expect(votes[2].value.status).toBe('approved')
}

const enroll = (chain, name, signer, sent = { from: 'grid' }, kind = 'admin') =>
  chain.send('identity.enroll', { ...sent, args: { name, kind, ...keyIn(signer) } }).code
const acts = (chain, sent) =>
  chain.send('logbook.append', { ...sent, args: { category: 'a', subject: 'b', payload: 'c' } }).code === ''
const retireKeys = (chain, from, members, more = {}) =>
  chain.send('governance.retireKeys', {
    from,
    client: REPLICA_CLIENT,
    args: { organization: 'grid', proposal: 0, members, isLast: true, ...more },
  })
const record = async (chain, id = 'grid') => (await chain.ask('identity.organization', { id })).value

function takeOver(chain, members = ['admin', 'operator'], more = {}) {
  chain.timeMs += DELAY_MS
  retireKeys(chain, 'inmetro', members, more)
  return retireKeys(chain, 'ptb', [], more)
}

describe('an admin takeover', () => {
  it.each([ed25519Signer, p256Signer])(
    'takes effect after the delay, and the old keys can no longer act',
    async (make) => {
      const chain = start()
      const signer = signerOf(7, make)
      expect(enroll(chain, 'thief', THIEF)).toBe('')
      decide(chain, await replacement(signer))
      expect((await record(chain)).frozen).toEqual({ proposal: 0, untilMs: chain.timeMs + DELAY_MS })
      const old = [{ from: 'grid' }, { from: 'grid', kind: 'operator' }, signedBy(THIEF)]
      expect([...old, signedBy(signer)].map((it) => acts(chain, it))).toEqual([true, true, true, false])

      const { events } = takeOver(chain, ['admin', 'operator', 'thief'])
      expect(events).toEqual([
        {
          name: 'governance/admin-replaced',
          data: { organization: 'grid', proposal: 0, name: 'admin', ...keyIn(signer) },
        },
      ])
      expect([...old, signedBy(signer)].map((it) => acts(chain, it))).toEqual([false, false, false, true])
      // A recovery accepts an admin key by this field alone.
      expect(JSON.parse(Buffer.from(chain.state.get(`identity/keys/${THIEF.publicKey}`))).retired).toBe(true)
      expect(await record(chain)).toEqual({ id: 'grid', name: expect.any(String), roles: ['utility'], admins: 1 })
      expect(enroll(chain, 'clerk', signerOf(9), signedBy(signer))).toBe('')
      expect(retireKeys(chain, 'body', ['clerk', 'admin']).code).toBe('governance/not-due')
    },
  )

  it('blocks enrolments and key rotations in the affected organization only, until it is cancelled', async () => {
    const chain = start()
    decide(chain, await replacement())
    const rotate = (kind) =>
      chain.send('identity.rotate', { from: 'grid', kind, args: { name: kind, ...keyIn(THIEF) } })
    expect([enroll(chain, 'thief', THIEF), rotate('admin').code, rotate('operator').code]).toEqual(
      Array(3).fill('identity/keys-frozen'),
    )
    expect(enroll(chain, 'other', signerOf(9), { from: 'maker' })).toBe('')
    decide(chain, KEEP)
    expect(enroll(chain, 'second', THIEF)).toBe('')
    expect(takeOver(chain).code).toBe('governance/not-due')
    expect(propose(chain, KEEP).receipt.detail).toBe('no new admin is approved for grid')
  })

  it('cannot be cancelled once due, but can be replaced by a vote for another admin, with a new delay', async () => {
    const chain = start()
    decide(chain, await replacement(THIEF))
    chain.timeMs += DELAY_MS
    expect(propose(chain, KEEP).receipt.detail).toBe('the delay for grid is over')
    decide(chain, await replacement())
    for (const proposal of [0, 1]) expect(retireKeys(chain, 'ptb', [], { proposal }).code).toBe('governance/not-due')
    expect(takeOver(chain, undefined, { proposal: 1 }).value.isReplaced).toBe(true)
    expect([THIEF, NEW].map((it) => acts(chain, signedBy(it)))).toEqual([false, true])
  })

  it('completes only after all old admins are retired and more than f replicas confirm that no old members remain', async () => {
    const chain = start()
    enroll(chain, 'thief', THIEF)
    decide(chain, await replacement())
    chain.timeMs += DELAY_MS
    const isReplaced = (...call) => retireKeys(chain, ...call).value.isReplaced
    expect([isReplaced('grid', ['admin', 'thief']), isReplaced('grid', [])]).toEqual([false, false])
    expect(isReplaced('ptb', ['operator'], { isLast: false })).toBe(false)
    expect(isReplaced('ptb', [])).toBe(true)

    const other = start()
    enroll(other, 'thief', THIEF)
    decide(other, await replacement())
    expect(takeOver(other).value.isReplaced).toBe(false)
  })

  it('does not count the confirmation of an organization whose replica has since been removed', async () => {
    const chain = start()
    decide(chain, await replacement())
    chain.timeMs += DELAY_MS
    expect(retireKeys(chain, 'grid', ['admin', 'operator']).value.isReplaced).toBe(false)
    // Three replicas tolerate no fault, so one confirmation is enough from now on.
    decide(chain, { kind: 'remove', replica: 3 })
    expect(retireKeys(chain, 'ptb', [], { isLast: false }).value.isReplaced).toBe(false)
    expect(retireKeys(chain, 'ptb', []).value.isReplaced).toBe(true)
  })

  it.each([
    [-1, '', 'governance/not-due'],
    [0, 'governance/bad-takeover', ''],
  ])(
    'can be cancelled only before its delay ends, and completed only from then on (offset from the end: %i ms)',
    async (offsetMs, ...expected) => {
      const codes = []
      for (const act of [(chain) => propose(chain, KEEP), (chain) => retireKeys(chain, 'ptb', [])]) {
        const chain = start()
        decide(chain, await replacement())
        // The next block is a second later.
        chain.timeMs += DELAY_MS + offsetMs - 1_000
        codes.push(act(chain).code)
      }
      expect(codes).toEqual(expected)
    },
  )

  it("retires each old member only once, even if several replicas request that member's retirement", async () => {
    const chain = start()
    decide(chain, await replacement())
    chain.timeMs += DELAY_MS
    const retire = (from, members) => retireKeys(chain, from, members, { isLast: false })
    expect(retire('ptb', ['operator', 'operator', 'nobody']).value.retired).toBe(1)
    expect(retire('body', ['operator'])).toMatchObject({ value: { retired: 0 }, events: [] })
  })

  it('can be pending for at most 32 organizations, counting earlier changes in the same proposal', async () => {
    const chain = start()
    const changes = []
    for (let i = 0; i < 33; i++) {
      const [organization, signer] = [`late-${i}`, signerOf(100 + i)]
      const admin = { name: 'admin', ...keyIn(signerOf(50 + i)) }
      decide(chain, { kind: 'admit', organization, name: 'Late', roles: [], admin })
      const statement = `etalon governance takeover 1\n${organization}\nadmin\n${signer.publicKey}`
      changes.push({ ...(await replacement(signer, statement)), organization })
    }
    for (const change of changes.slice(0, 31)) decide(chain, change)
    expect(propose(chain, ...changes.slice(31)).receipt.detail).toBe('32 organizations wait for a new admin')
    decide(chain, changes[31])
    expect([changes[32], changes[0]].map((it) => propose(chain, it).code)).toEqual(['governance/bad-takeover', ''])
  })

  it('cannot be completed by a client, or by an organization that has no replica in the current view', async () => {
    const chain = start()
    decide(chain, await replacement())
    chain.timeMs += DELAY_MS
    const args = { organization: 'grid', proposal: 0, members: [], isLast: true }
    for (const sent of [{ from: 'ptb' }, { from: 'ptb', client: 'c' }, { from: 'maker', client: REPLICA_CLIENT }])
      expect(chain.send('governance.retireKeys', { ...sent, args }).code).toBe('governance/no-vote')
  })

  it.each(['grid', 'rival'])(
    'installs the new admin\'s key even if the organization "%s" has already enrolled that key',
    async (from) => {
      const chain = start()
      expect(enroll(chain, 'squatter', NEW, { from })).toBe('')
      decide(chain, await replacement())
      expect(takeOver(chain, ['admin', 'operator', 'squatter']).value.isReplaced).toBe(true)
      expect(chain.send('identity.retire', { from: 'rival', args: { name: 'squatter' } }).code).not.toBe('')
      expect(acts(chain, signedBy(NEW))).toBe(true)
      expect([(await record(chain)).admins, (await record(chain, 'rival')).admins]).toEqual([1, 1])
    },
  )

  it.each([
    ["the organization's admission, which is public", `etalon governance admission 1\ngrid\n${NEW.publicKey}`],
    ['another organization', `etalon governance takeover 1\nrival\nadmin\n${NEW.publicKey}`],
  ])("is refused if the new key's proof of possession was signed for %s", async (_, statement) => {
    expect(propose(start(), await replacement(NEW, statement)).code).toBe('governance/bad-takeover')
  })

  it('is refused if its delay is too short, the same proposal cancels it, or the organization is unknown', async () => {
    const [chain, change] = [start(), await replacement()]
    expect(propose(chain, { ...change, delayMs: 9_999 }).code).toBe('runtime/invalid-arguments')
    expect(propose(chain, change, KEEP).code).toBe('governance/bad-takeover')
    expect(propose(chain, { ...change, organization: 'nobody' }).code).toBe('governance/unknown-organization')
  })

  it('is cancelled when the organization is expelled', async () => {
    const chain = start()
    decide(chain, await replacement())
    decide(chain, { kind: 'expel', organization: 'grid' }, { kind: 'remove', replica: 3 })
    expect(takeOver(chain).code).toBe('governance/not-due')
  })
})

const ROLES = { kind: 'roles', organization: 'maker', roles: [] }
const vote = (chain, sent, proposal, approve = true) =>
  chain.send('governance.vote', { ...sent, args: { proposal, approve } })
const approve = (chain, id) => VIEW.map(({ organization: from }) => vote(chain, { from }, id))[2].value.status
const proposalOf = async (chain, id) => (await chain.ask('governance.proposal', { id })).value

describe("after a takeover, the old admin's open proposals and votes", () => {
  /** The thief approves proposal 1, rejects proposal 2, and opens proposal 3, all during the delay. */
  async function afterTheft(governance) {
    const chain = start({ governance })
    decide(chain, await replacement())
    for (const isFor of [true, false]) vote(chain, { from: 'grid' }, propose(chain, ROLES).value.proposal, isFor)
    vote(chain, { from: 'ptb' }, 1)
    const changes = [{ kind: 'rotate', replica: 3, consensusKey: ed25519Key(15) }]
    chain.send('governance.propose', { from: 'grid', args: { title: 't', changes, expiresMs: chain.timeMs + 1e6 } })
    return { chain, events: takeOver(chain).events }
  }

  it('are discarded, so the new admin can vote afresh', async () => {
    const { chain, events } = await afterTheft('2.5.0')
    expect(events.slice(1)).toEqual([{ name: 'governance/closed', data: { proposal: 3, status: 'withdrawn' } }])
    expect((await chain.ask('governance.candidates', {})).value).toEqual([])
    expect(vote(chain, { from: 'ptb' }, 3).code).toBe('governance/not-open')
    expect(vote(chain, { from: 'body' }, 1).value).toMatchObject({ status: 'open', approvals: 2 })
    expect(vote(chain, signedBy(NEW), 2).value).toMatchObject({ approvals: 1, rejections: 0 })
  })

  it('remain valid under governance 2.4.0', async () => {
    const { chain } = await afterTheft('2.4.0')
    expect((await proposalOf(chain, 3)).status).toBe('open')
    expect(vote(chain, { from: 'body' }, 1).value.status).toBe('approved')
  })
})

function switchTo(version, from = 0) {
  const contract = BUILT_IN_CONTRACTS.find((it) => it.name === 'governance' && it.version === version)
  return { kind: 'contract', contract: 'governance', version, code: codeHashOf(contract, nativeSuite), from }
}

describe.each(['2.2.0', '2.3.0', '2.4.0'])('a switch back to governance %s', (version) => {
  const REFUSED = 'governance/bad-takeover'

  it('is refused until a pending takeover is complete, even if the switch is scheduled far ahead', async () => {
    const chain = start()
    const early = propose(chain, switchTo(version)).value.proposal
    decide(chain, await replacement())
    expect(propose(chain, switchTo(version, 1e6)).code).toBe(REFUSED)
    expect(approve(chain, early)).toBe('void')
    decide(chain, { ...switchTo(version, 1e6), contract: 'absent' })
    takeOver(chain, undefined, { proposal: 1 })
    decide(chain, switchTo(version))
  })

  it('voids open takeover proposals, and blocks new ones until the switch is cancelled', async () => {
    const [chain, change] = [start(), await replacement()]
    for (const it of [change, ROLES]) propose(chain, it)
    decide(chain, switchTo(version, 1_000), switchTo('2.5.0', 2_000))
    expect([(await proposalOf(chain, 0)).status, (await proposalOf(chain, 1)).status]).toEqual(['void', 'open'])
    expect(propose(chain, change).code).toBe(REFUSED)
    decide(chain, change, { kind: 'cancel-switch', contract: 'governance' })
  })

  it('can share a proposal with the cancellation of a takeover, but not with the start of one', async () => {
    const [back, change] = [switchTo(version), await replacement()]
    expect([propose(start(), back, change).code, propose(start(), change, back).code]).toEqual([REFUSED, REFUSED])
    const expulsion = [
      { kind: 'expel', organization: 'grid' },
      { kind: 'remove', replica: 3 },
    ]
    for (const ending of [[KEEP], expulsion]) {
      const chain = start()
      decide(chain, change)
      decide(chain, back, ...ending)
    }
  })

  it('no longer blocks takeovers after the network has switched to 2.5.0 again', async () => {
    const chain = start()
    decide(chain, switchTo(version, 20), switchTo('2.5.0', 21))
    while (chain.height < 21) chain.block()
    decide(chain, await replacement())
  })

  it('does not block unrelated proposals, even if governance 2.4.0 approved both the switch and a takeover', async () => {
    const chain = start({ governance: '2.4.0' })
    decide(chain, await replacement(), switchTo('2.5.0'), switchTo(version, 1_000))
    while (chain.height < 20) chain.block()
    expect(propose(chain, switchTo(version)).code).toBe(REFUSED)
    decide(chain, ROLES)
  })
})
