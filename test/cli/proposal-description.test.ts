import { expect, it } from 'vitest'
import { describeProposal } from '../../src/apps/proposals/describe.ts'
import { phraseText } from '../../src/apps/proposals/phrases.ts'
import { defaultSettings } from '../../src/apps/proposals/settings-changes.ts'
import { voteSentences } from '../../src/cli/status/vote-text.ts'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'

const replica = (id, addresses = [`/dns/org${id}.example/tcp/4001`]) => ({
  id,
  organization: `org${id}`,
  consensusKey: `key${id}`,
  peerId: `peer${id}`,
  addresses,
})
const admin = { name: 'eve', keyType: 'ed25519', publicKey: 'ab' }
const factsOf = (n) => ({
  view: {
    replicas: Array.from({ length: n }, (_, id) => replica(id)),
    bounds: { transactionsMax: 512, bytesMax: 524_288, costMax: 100 },
  },
  observers: [{ organization: 'org2', peerId: 'watcher' }],
  takeovers: [{ organization: 'org1', admin }],
  organizations: new Map([['org1', { name: 'One', roles: ['nmi'] }]]),
  contracts: new Map([
    ['privacy', { version: '1.0.0', pending: [{ version: '1.1.0', from: 900 }] }],
    ['fuel', { version: '1.3.0', pending: [] }],
    ['own', { version: '1.0.0', settings: { a: 1, b: { c: [1, 2] } }, pending: [] }],
    ['unset', { version: '1.0.0', pending: [] }],
  ]),
})

function described(changes, facts = factsOf(4)) {
  const it = describeProposal({ organization: 'org0', changes }, facts ?? undefined)
  return {
    lines: it.changes.flatMap(({ summary, details }) => [summary, ...details]).map((line) => phraseText(line)),
    quorum: it.quorum && phraseText(it.quorum),
    warnings: it.warnings.map((warning) => phraseText(warning)),
  }
}

const ONE = 'organization: org1 (One)'
const EVE = 'its admin is eve with ed25519 key ab'
const PENDING = 'already approved: version 1.1.0 from height 900'
const parameters = (contract, values) => ({ kind: 'parameters', contract, values })
const observer = (organization) => parameters('governance', { addObserver: { organization, peerId: 'p' } })
const remove = (id) => ({ kind: 'remove', replica: id })
const rotate = (id) => ({ kind: 'rotate', replica: id, consensusKey: 'new' })
const add = { kind: 'add', replica: replica(7) }
const admit = { kind: 'admit', organization: 'org7', name: 'Seven', roles: [], admin }
const takeover = (organization) => ({ kind: 'replace-admin', organization, admin, possession: '', delayMs: 7_200_000 })

it.each([
  [add, ['organization: org7', 'address: /dns/org7.example/tcp/4001', 'consensus key: key7', 'peer id: peer7']],
  [remove(1), [ONE, 'address: /dns/org1.example/tcp/4001']],
  [rotate(1), [ONE, 'consensus key: key1 → new']],
  [{ kind: 'bounds', transactionsMax: 512, costMax: 7 }, ['costMax: 100 → 7']],
  [{ kind: 'bounds', costMax: 100 }, ['no value changes']],
  [admit, [EVE]],
  [{ kind: 'expel', organization: 'org1' }, [ONE]],
  [{ kind: 'roles', organization: 'org1', roles: [] }, [ONE, 'roles: nmi → no role']],
  [parameters('privacy', { cohortSizeMin: 9, checksPerBlockMax: 2 }), ['cohortSizeMin: 5 → 9']],
  [parameters('fuel', { ...defaultSettings('fuel', '1.0.0'), samplesMin: 40 }), ['samplesMin: 31 → 40']],
  [parameters('own', { b: { c: [1, 3] }, d: '1' }), ['a: 1 → not set', 'b.c[1]: 2 → 3', 'd: not set → "1"']],
  [parameters('unset', { a: 1 }), ['a: default → 1']],
  [observer('org1'), ['peer id: p', 'it receives the whole ledger']],
  [parameters('governance', { removeObserver: { peerId: 'watcher' } }), ['organization: org2', 'peer id: watcher']],
  [
    { kind: 'contract', contract: 'privacy', version: '2.0.0', code: 'cd', from: 0 },
    ['version: 1.0.0 → 2.0.0', 'code: cd', PENDING],
  ],
  [{ kind: 'code', contract: 'own', version: '1.1.0', code: 'cd' }, ['version: 1.0.0 → 1.1.0', 'code: cd']],
  [{ kind: 'retire', contract: 'own' }, ['running now: version 1.0.0']],
  [{ kind: 'cancel-switch', contract: 'privacy' }, ['running now: version 1.0.0', PENDING]],
  [takeover('org1'), [ONE, EVE, 'takes effect 2 h after the approval']],
  [{ kind: 'keep-admins', organization: 'org1' }, [ONE, 'the cancelled admin is eve with ed25519 key ab']],
])('shows addresses, keys, and the old and new values of only what changes: %j', (change, details) => {
  expect(described([change]).lines.slice(1)).toEqual(details)
})

it('compares a second change of a value with the first, so that it cannot hide as "no value changes"', () => {
  const set = (cohortSizeMin) => parameters('privacy', { cohortSizeMin, checksPerBlockMax: 2 })
  expect(described([set(9), set(5)]).lines.at(-1)).toBe('cohortSizeMin: 9 → 5')
  expect(described([add, rotate(7)]).lines.at(-1)).toBe('consensus key: key7 → new')
})

const confirm = (id) => expect.stringContaining(`org0 proposes a key or replica for ${id}.`)

it.each([
  ['an admission with a replica, once', [admit, add], [confirm('org7')]],
  ["another organization's key", [rotate(1)], [confirm('org1')]],
  ["another organization's observer", [observer('org1')], [confirm('org1')]],
  ["the proposer's own key and observer, not at all", [rotate(0), observer('org0')], []],
  ['a new admin, even for the proposer', [takeover('org0')], [expect.stringContaining('would control org0')]],
  ['an expulsion', [{ kind: 'expel', organization: 'org9' }], [expect.stringContaining('expels org9')]],
  ['fewer tolerated faults', [remove(0)], ['the network would tolerate 0 faulty replicas of 3, instead of 1 of 4']],
  ['an unknown change', [{ kind: 'remove', replica: 1, more: 1 }], [expect.stringContaining('cannot tell')]],
])('warns about %s', (_, changes, warnings) => {
  expect(described(changes).warnings).toEqual(warnings)
})

it('states the effect on the quorum', () => {
  expect(described([add]).quorum).toBe('3 of 4 → 4 of 5 replicas; faulty ones tolerated: 1 → 1')
  expect(described([remove(0)], factsOf(28)).quorum).toBe('19 of 28 → 18 of 27 replicas; faulty ones tolerated: 9 → 8')
  expect(described([remove(0), add]).quorum).toBe('stays at 3 of 4 replicas, tolerating 1 faulty')
  expect(described([remove(0)], factsOf(1)).quorum).toContain('void')
  expect(described([rotate(0)]).quorum).toBeUndefined()
})

it('describes a closed proposal without old values or warnings', () => {
  expect(described([{ kind: 'bounds', costMax: 7 }, rotate(1)], null)).toEqual({
    lines: [
      'change the block size limits',
      'costMax: 7',
      'replace the consensus key of replica 1',
      'consensus key: new',
    ],
    quorum: undefined,
    warnings: [],
  })
})

it('treats names as text', () => {
  const [line] = described([{ ...admit, name: '{roles}$&\u202e\n' }]).lines
  expect(line).toBe('admit org7 ({roles}$&\\u202e\\u000a) as no role')
})

it('knows the default settings of every built-in contract version', () => {
  for (const { name, version, settings } of BUILT_IN_CONTRACTS)
    expect(defaultSettings(name, version), `${name} ${version}`).toEqual(settings?.defaults)
})

it('names at most eight awaited proposals, and keeps apart the deadlines that replicas report', () => {
  const state = (organization, expiresMs) => ({ organization, awaitingVote: [{ proposal: 3, expiresMs }] })
  expect(
    voteSentences([state('a', 0), state('b', 0), state('c', 1e300), { organization: 'old' }]).slice(0, -1),
  ).toEqual([
    'Proposal 3 awaits the votes of a, b until 1970-01-01T00:00:00.000Z.',
    'Proposal 3 awaits the vote of c until 1e+300 ms after 1970.',
  ])
  const many = voteSentences(Array.from({ length: 11 }, (_, at) => state('a', at)))
  expect(many.slice(8, -1)).toEqual(['Further proposals that await a vote: 3.'])
})
