import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { RELEASE } from '../../../src/base/release.ts'
import { CODE_HASHES } from '../../../src/contracts/code-hashes.ts'
import { EtalonClient } from '../../../src/entries/client.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { inProcess, lastJson, type Outcome, temporaryFolder } from '../support.ts'

/**
 * Runs `etalon org` against one replica, that of nmi, whose vote decides alone. test/contracts/governance.test.ts
 * covers the counting of votes.
 */

const at = temporaryFolder()
let cluster: RealNetwork

beforeAll(async () => {
  cluster = await RealNetwork.start(1, { folder: at('up'), organizations: 4 })
  const [replica] = cluster.nodes
  vi.stubEnv('ETALON_URL', replica?.url ?? '')
  vi.stubEnv('ETALON_GENESIS', at('up', 'genesis.json'))
})
afterAll(async () => {
  vi.unstubAllEnvs()
  await cluster?.stop()
})

const adminKey = (organization: string) => join(at('up'), organization, 'admin.key.json')
const org = (...args: readonly string[]) => inProcess('org', ...args)
const by = (organization: string, ...args: readonly string[]) => org(...args, '--key', adminKey(organization))
const append = (key: string) =>
  inProcess('tx', 'submit', 'logbook', 'append', '{"category":"a","subject":"b","payload":"c"}', '--key', key)

interface Answer {
  readonly result: Readonly<Record<string, unknown>>
  readonly events: readonly { readonly name: string }[]
}

async function done(organization: string, ...args: readonly string[]): Promise<Answer> {
  const outcome = await by(organization, ...args, '--json')
  expect([outcome.exit, outcome.stderr], args.join(' ')).toEqual([0, expect.any(String)])
  return lastJson(outcome) as unknown as Answer
}

const proposed = async (organization: string, ...args: readonly string[]) =>
  String((await done(organization, 'propose', ...args)).result.proposal)

async function decided(...args: readonly string[]): Promise<void> {
  const vote = await done('nmi', 'vote', await proposed('maker', ...args), '--approve', '--yes')
  expect(vote.result).toMatchObject({ status: 'approved', approvals: 1, needed: 1 })
}

function expectRefused(outcome: Outcome, exit: number, text: string): void {
  expect([outcome.exit, outcome.stderr]).toEqual([exit, expect.stringContaining(text)])
}

/** The key file of a member and its public part. */
async function member(organization: string, name: string, file: string) {
  const files = { key: at(`${file}.key.json`), public: at(`${file}.json`) }
  const args = ['--organization', organization, '--name', name, '--out', files.key, '--public', files.public]
  expect((await inProcess('keys', 'member', ...args)).exit).toBe(0)
  return files
}

async function founder(id: string, ...more: readonly string[]) {
  const args = ['--id', id, '--name', `${id} of the test`, '--roles', 'laboratory', '--out', at(id), ...more]
  expect((await inProcess('init', 'organization', ...args)).exit).toBe(0)
  return { public: at(id, 'public.json'), key: at(id, 'admin.key.json') }
}

const REPLICA = ['--replica-id', '1', '--address', '/ip4/127.0.0.1/tcp/4001'] as const

function edited(path: string, name: string, edit: (document: Record<string, unknown>) => void): string {
  const document = JSON.parse(readFileSync(path, 'utf8')) as Record<string, unknown>
  edit(document)
  writeFileSync(at(name), JSON.stringify(document))
  return at(name)
}

describe('members', () => {
  it('can be enrolled, can replace their own key, and can be retired', async () => {
    const first = await member('maker', 'anna', 'anna')
    await done('maker', 'enroll', 'anna', '--public', first.public, '--kind', 'operator')
    expect(await append(first.key)).toMatchObject({ exit: 0 })
    const second = await member('maker', 'anna', 'anna-2')
    expect((await org('rotate', 'anna', '--public', second.public, '--key', first.key)).exit).toBe(0)
    expectRefused(await append(first.key), 1, 'identity/unknown-key')
    expect(await append(second.key)).toMatchObject({ exit: 0 })
    const { publicKey } = JSON.parse(readFileSync(second.public, 'utf8')) as { publicKey: string }
    const shown = await org('show', 'maker', '--members')
    expect(shown.stdout).toMatch(/^ {2}anna +operator +ed25519 [0-9a-f]{64} +active +every call except an admin's$/m)
    expect(shown.stdout).toContain(publicKey)
    await done('maker', 'retire', 'anna')
    expectRefused(await append(second.key), 1, 'identity/unknown-key')
    expect((await org('show', 'maker', '--members')).stdout).toMatch(/^ {2}anna .* retired at height \d+ +none$/m)
    expectRefused(await by('maker', 'retire', 'anna'), 1, 'identity/already-retired')
  })

  it('are enrolled with the public part of a key file', async () => {
    const { key } = await member('maker', 'carl', 'carl')
    expect((await inProcess('keys', 'show', key, '--public', at('carl-shown.json'))).exit).toBe(0)
    await done('maker', 'enroll', 'carl', '--public', at('carl-shown.json'), '--kind', 'client')
  })

  it('cannot be enrolled if the public key file is invalid or belongs to another member', async () => {
    const files = await member('maker', 'bert', 'bert')
    const enroll = (organization: string, name: string, path: string, kind = 'operator') =>
      by(organization, 'enroll', name, '--public', path, '--kind', kind)
    expectRefused(await enroll('nmi', 'bert', files.public), 1, 'org/bad-public')
    expectRefused(await enroll('maker', 'berta', files.public), 1, 'it belongs to member bert, not to berta')
    expectRefused(await enroll('maker', 'bert', files.public, 'king'), 2, 'The kinds are: admin, operator, client')
    expectRefused(await enroll('maker', 'bert', files.key), 1, 'org/bad-public')
    writeFileSync(at('none.json'), 'no JSON')
    expectRefused(await enroll('maker', 'bert', at('none.json')), 1, 'it is not JSON')
    const small = edited(files.public, 'small.json', (it) => {
      it.publicKey = '0'.repeat(64)
    })
    expectRefused(await enroll('maker', 'bert', small), 1, 'not canonical or has a small order')
    expectRefused(await enroll('maker', 'bert', at('nowhere.json')), 2, 'cli/unreadable')
  })
})

describe('organizations', () => {
  it('are listed with roles and replicas', async () => {
    const { organizations } = lastJson(await org('list', '--json')) as { organizations: { id: string }[] }
    expect(organizations.map(({ id }) => id)).toEqual(['maker', 'nmi', 'notified', 'utility'])
    expect(organizations[1]).toMatchObject({ id: 'nmi', replica: 0 })
    expect((await org('list')).stdout).toMatch(/^nmi +replica 0 +nmi/m)
    expectRefused(await org('show', 'nobody'), 1, 'identity/unknown-organization')
  })

  it('can be admitted, given new roles, and expelled by vote', async () => {
    const late = await founder('late')
    expectRefused(await append(late.key), 1, 'identity/')
    await decided('admit', late.public)
    expect(await append(late.key)).toMatchObject({ exit: 0 })
    expect((await org('show', 'late')).stdout).toMatch(/^ {2}replica +none/m)
    await decided('roles', 'late', 'notified-body,nmi')
    expect(lastJson(await org('show', 'late', '--json'))).toMatchObject({
      roles: ['nmi', 'notified-body'],
      replica: null,
    })
    await decided('expel', 'late')
    expectRefused(await append(late.key), 1, 'identity/organization-expelled')
    expect((await org('show', 'late')).stdout).toMatch(/^ {2}status +expelled at height \d+/m)
    const did = await org('did', 'late')
    expect([JSON.parse(did.stdout), did.stderr]).toEqual([
      expect.objectContaining({ verificationMethod: [] }),
      expect.stringContaining('deactivated'),
    ])
  })

  it('can be proposed for admission together with their replica', async () => {
    const { public: path } = await founder('both', ...REPLICA)
    const { result } = await done('utility', 'propose', 'admit', path, '--with-replica', '--title', 'a new one')
    expect(result).toMatchObject({ replicas: [expect.any(Number)] })
    const { proposals } = lastJson(await org('proposals', '--open', '--json')) as { proposals: object[] }
    expect(proposals.at(-1)).toMatchObject({
      title: 'a new one',
      changes: [{ kind: 'admit', possession: expect.any(String) }, { kind: 'add' }],
    })
    await done('utility', 'withdraw', String(result.proposal))
  })

  it('cannot be proposed for admission if their public file has an extra member, or has no replica although --with-replica is given', async () => {
    const { public: path } = await founder('bare')
    expectRefused(await by('maker', 'propose', 'admit', path, '--with-replica'), 1, 'bare has no replica')
    const two = edited(path, 'two.json', (it) => {
      const { members } = it.organization as { members: object[] }
      members.push({ ...members[0], name: 'second' })
    })
    expectRefused(await by('maker', 'propose', 'admit', two), 1, 'org/bad-public')
    expectRefused(await by('maker', 'propose', 'admit', at('up', 'genesis.json')), 1, 'init/bad-founder')
  })

  it('cannot be expelled if that would also remove the only replica', async () => {
    // The network has only this replica, so its removal is refused. Without the removal, the error would be
    // governance/runs-a-replica.
    expectRefused(await by('maker', 'propose', 'expel', 'nmi'), 1, 'governance/no-view')
  })

  it('can have only known roles', async () => {
    expectRefused(await by('maker', 'propose', 'roles', 'utility', 'emperor'), 2, 'there is no role emperor')
  })
})

describe('replicas', () => {
  it("can be proposed with either the organization's or the replica's public file", async () => {
    const { public: path } = await founder('third', ...REPLICA)
    await decided('admit', path)
    const first = await proposed('maker', 'add-replica', path)
    await done('maker', 'withdraw', first)
    const keys = ['--out', at('r.keys.json'), '--organization', 'third', '--public', at('r.json')]
    expect((await inProcess('keys', 'replica', ...keys)).exit).toBe(0)
    expectRefused(await by('maker', 'propose', 'add-replica', at('r.json')), 2, 'the replica has no address')
    const wrong = await by('maker', 'propose', 'add-replica', at('r.json'), '--address', 'localhost')
    expectRefused(wrong, 2, 'localhost is not an address')
    const second = await by('maker', 'propose', 'add-replica', at('r.json'), '--address', '/dns4/r.example/tcp/4001')
    expect(second.stdout).toMatch(/^set this in the new replica's config: "replica": \d+$/m)
    const { proposals } = lastJson(await org('proposals', '--open', '--json')) as { proposals: { id: number }[] }
    await done('maker', 'withdraw', String(proposals.at(-1)?.id))
    const peer = edited(at('r.json'), 'peer.json', (it) => {
      it.peerId = 'nobody'
    })
    expectRefused(await by('maker', 'propose', 'add-replica', peer), 1, 'org/bad-public')
  })

  it("cannot be removed if only one is left, and cannot switch to another replica's key file or to a key that is already in use", async () => {
    expectRefused(await by('maker', 'propose', 'remove-replica', 'nmi'), 2, 'invalid replica id "nmi"')
    expectRefused(await by('maker', 'propose', 'remove-replica', '0'), 1, 'governance/no-view')
    // The key file of another replica cannot connect as this one.
    expectRefused(await by('maker', 'propose', 'rotate-replica', '0', at('r.json')), 1, 'org/bad-public')
    const { value } = lastJson(await inProcess('query', 'governance', 'view', '--json')) as {
      value: { replicas: { consensusKey: string; peerId: string }[] }
    }
    const [member] = value.replicas
    const used = edited(at('r.json'), 'used.json', (it) => {
      Object.assign(it, { consensusKey: member?.consensusKey, peerId: member?.peerId })
    })
    expectRefused(await by('maker', 'propose', 'rotate-replica', '0', used), 1, 'governance/key-used')
  })
})

describe('a governance proposal', () => {
  it("to change a contract's settings takes effect once approved, and is refused if its value is empty or not an object", async () => {
    writeFileSync(at('values.json'), '{ "cohortSizeMin": 7, "checksPerBlockMax": 2 }')
    await decided('parameters', 'privacy', `@${at('values.json')}`)
    const { stdout } = await inProcess('query', 'governance', 'parameters', '{"contract":"privacy"}', '--json')
    expect(stdout).toContain('"cohortSizeMin":7')
    expectRefused(await by('maker', 'propose', 'parameters', 'privacy', '{}'), 1, 'governance/bad-parameters')
    expectRefused(await by('maker', 'propose', 'parameters', 'privacy', '7'), 2, 'cli/bad-arguments')
  })

  it('to switch contract versions uses the code hash from this release by default', async () => {
    const { stderr } = await by('maker', 'propose', 'contract', 'privacy', '9.0.0', '--from', '1')
    expect(stderr).toContain('this release has no privacy 9.0.0')
    const [shipped, code = ''] = Object.entries(CODE_HASHES).find(([name]) => name.startsWith('privacy@')) ?? []
    const version = String(shipped).split('@')[1] ?? ''
    const known = await by('maker', 'propose', 'contract', 'privacy', version, '--from', '100000')
    expect([known.exit, known.stderr]).toEqual([0, expect.stringMatching(/^height 100000 is \d+ blocks away, .*\n$/)])
    const named = ['contract', 'privacy', '9.0.0', '--from', '100000', '--code', '0'.repeat(64)]
    expect((await by('maker', 'propose', ...named)).stderr).toContain('this release does not include the version')
    expectRefused(await by('maker', 'propose', ...named.slice(0, -1), 'x'), 2, 'invalid --code "x"')
    const { stdout } = await org('proposals', '--open')
    expect(stdout).toMatch(new RegExp(`run privacy ${version} from height 100000\\n.*\\n +code: ${code}\\n`))
    expect((await inProcess('contracts', 'privacy')).stdout).toContain(`code ${code}`)
    const { proposals } = lastJson(await org('proposals', '--open', '--json')) as { proposals: { id: number }[] }
    for (const { id } of proposals) await done('maker', 'withdraw', String(id))
    expect((await org('proposals', '--open')).stdout).toBe('no proposals\n')
  })
})

describe('etalon org', () => {
  it('prints the vote command after making a proposal', async () => {
    const { stdout } = await by('maker', 'propose', 'roles', 'maker', 'manufacturer')
    expect(stdout).toMatch(/; vote with: etalon org vote \d+ --approve --key ADMIN-KEY\n/)
  })

  it('lets a voter reject a proposal, and refuses malformed or unauthorized votes', async () => {
    expectRefused(await by('nmi', 'vote', '0'), 2, 'Use either --approve or --reject')
    expectRefused(await by('nmi', 'vote', '0', '--approve', '--reject'), 2, 'Use either --approve or --reject')
    expectRefused(await by('nmi', 'vote', 'first', '--approve'), 2, 'cli/usage')
    const id = await proposed('maker', 'roles', 'utility', 'owner')
    expectRefused(await by('maker', 'vote', id, '--approve'), 1, 'governance/no-vote')
    const vote = await by('nmi', 'vote', id, '--reject')
    expect(vote.stdout).toContain(`proposal ${id} is rejected: 0 for, 1 against; 1 needed`)
    expectRefused(await by('maker', 'withdraw', id), 1, 'governance/not-open')
    const { stdout } = await org('proposals')
    expect(stdout).toMatch(
      new RegExp(`^proposal ${id}: change the roles of utility to owner\\n {2}status +rejected$`, 'm'),
    )
  })

  it.each([
    { kind: 'hand-over', organization: 'utility' },
    { kind: 'constructor' },
    { kind: 'roles', organization: 'utility', roles: [], votes: 2 },
  ])(
    'displays a proposed change that this release does not recognize (%j), and approves it only with --unseen',
    async (change) => {
      const [first, second] = [
        await proposed('maker', 'roles', 'maker', 'manufacturer'),
        await proposed('maker', 'bounds', '--bytes-max', '2097152'),
      ]
      const { state } = EtalonClient.prototype
      const spy = vi.spyOn(EtalonClient.prototype, 'state').mockImplementation(async function (...args) {
        const { height, value } = await state.apply(this, args)
        if (!args[0].startsWith('governance/proposals/')) return { height, value }
        return { height, value: { ...value, changes: [...value.changes, change] } }
      })
      onTestFinished(() => spy.mockRestore())
      const shown = `unknown to this release: ${JSON.stringify(change)}`
      expect((await org('proposals', '--open')).stdout).toContain(shown)
      const refused = await by('nmi', 'vote', first, '--approve')
      for (const text of ['org/change-unseen', shown]) expectRefused(refused, 1, text)
      expect((await by('nmi', 'vote', first, '--reject')).stdout).toContain('is rejected')
      expect(await by('nmi', 'vote', second, '--approve', '--unseen', '--yes')).toMatchObject({
        stdout: expect.stringContaining('is approved'),
        stderr: expect.stringContaining(shown),
      })
    },
  )

  it('requires --unseen to approve a contract version that this release lacks', async () => {
    const unseen = ['contract', 'privacy', '9.0.0', '--from', '99999999', '--code', '0'.repeat(64)]
    const id = await proposed('maker', ...unseen)
    expectRefused(await by('nmi', 'vote', id, '--approve'), 1, 'org/version-unseen')
    expect((await by('nmi', 'vote', id, '--reject')).stdout).toContain('is rejected')
    const again = await proposed('maker', ...unseen)
    expect((await by('nmi', 'vote', again, '--approve', '--unseen', '--yes')).stdout).toContain('is approved')
    expectRefused(await by('nmi', 'vote', '9999', '--approve'), 1, 'governance/unknown-proposal')
  })

  it('refuses to advance towards a contract switch that `etalon status` warns would stop the network, and can cancel the switch', async () => {
    const stop = `is missing at nmi (${RELEASE}); without a quorum that has it, the network stops there`
    const { stdout } = await inProcess('status')
    expect(stdout).toMatch(/^pending: proposal \d+ runs privacy 9.0.0 from height 99999999 on, in \d+ blocks$/m)
    expect(stdout).toContain(stop)
    expectRefused(await by('nmi', 'advance', '99999990'), 1, stop)
    const { stderr } = await by('maker', 'propose', 'contract', 'privacy', '1.0.0')
    expect(stderr).toContain('approving this replaces the switch to privacy 9.0.0 at height 99999999\n')
    await decided('cancel-switch', 'privacy')
    expect((await inProcess('status')).stdout).not.toContain('privacy')
  })

  it('can start and cancel an admin takeover, and shows a pending one in the status, list and metrics', async () => {
    const files = ['--out', at('new.key.json'), '--public', at('new.json')]
    const { publicKey } = lastJson(await inProcess('keys', 'admin', '--organization', 'utility', ...files, '--json'))
    const propose = (...args) => by('notified', 'propose', 'replace-admin', ...args)
    expectRefused(await propose('maker', at('new.json')), 1, 'it belongs to utility, not to maker')
    expectRefused(await propose('utility', (await member('utility', 'plain', 'plain')).public), 1, 'etalon keys admin')
    expectRefused(await propose('utility', at('new.json'), '--delay', '9s'), 2, 'invalid --delay "9s"')
    const id = await proposed('notified', 'replace-admin', 'utility', at('new.json'))
    const vote = await by('nmi', 'vote', id, '--approve', '--yes')
    expect(vote.stderr).toMatch(
      new RegExp(`admin with ed25519 key ${publicKey}\\n +takes effect 3 d after the approval`),
    )
    const shown = async () => {
      const metrics = await (await fetch(`${process.env.ETALON_URL}/metrics`)).text()
      return [
        (await inProcess('status')).stdout.includes(`warning: proposal ${id} retires all keys of utility at 2`),
        (await org('list')).stdout.includes(`keys frozen by proposal ${id}`),
        metrics.includes('etalon_takeover_due_seconds{organization="utility"} 1'),
      ]
    }
    expect(await shown()).toEqual([true, true, true])
    const enrolment = ['enroll', 'plain', '--public', at('plain.json'), '--kind', 'admin']
    expectRefused(await by('utility', ...enrolment), 1, 'identity/keys-frozen')
    await done('nmi', 'vote', await proposed('utility', 'keep-admins', 'utility'), '--approve')
    expect(await shown()).toEqual([false, false, false])
    await done('utility', ...enrolment)
  })

  it('rejects an --expires duration that is malformed or too long', async () => {
    const propose = (expires: string) => by('maker', 'propose', 'roles', 'utility', 'owner', '--expires', expires)
    expectRefused(await propose('soon'), 2, 'soon is not a duration')
    expectRefused(await propose('91d'), 1, 'governance/bad-expiry')
  })
})

describe('the CLI', () => {
  it('shows how much ledger space each organization has used, in agreement with the metrics', async () => {
    const added = async () => lastJson(await inProcess('status', '--json')).replicas[0].added.bytes
    const before = await added()
    const args = JSON.stringify({ category: 'a', subject: 'b', payload: 'c'.repeat(3_000) })
    await inProcess('tx', 'submit', 'logbook', 'append', args, '--key', adminKey('notified'))
    const after = await added()
    expect(after.notified - (before.notified ?? 0)).toBeGreaterThan(3_000)
    expect(after.maker).toBe(before.maker)
    const metrics = await (await fetch(`${process.env.ETALON_URL}/metrics`)).text()
    expect(metrics).toContain(`etalon_added_bytes{organization="notified"} ${after.notified}\n`)
    expect((await inProcess('status')).stdout).toMatch(/^ledger space used: maker \d+\.\d kB, /m)
  })

  it('lists identity events, governance events, or both with `org audit`', async () => {
    const events = async (...log: string[]) => {
      const { entries } = lastJson(await org('audit', ...log, '--json')) as { entries: { event: string }[] }
      return new Set(entries.map(({ event }) => event.split('/')[0]))
    }
    expect([...(await events('identity'))]).toEqual(['identity'])
    expect([...(await events('governance'))]).toEqual(['governance'])
    expect([...(await events())].sort()).toEqual(['governance', 'identity'])
    expect((await org('audit')).stdout).toMatch(/maker\/admin +identity\/enrolled .*kind operator, name anna/)
    expectRefused(await org('audit', 'logbook'), 2, 'there is no log of logbook')
  })

  it('resolves a DID from either its full form or a short name', async () => {
    const { did } = lastJson(await org('show', 'maker', '--json')) as { did: string }
    const full = lastJson(await org('did', `${did}:admin`, '--json'))
    expect(full).toMatchObject({ didDocument: { controller: did }, didDocumentMetadata: { deactivated: false } })
    expect(lastJson(await org('did', 'maker:admin', '--json'))).toEqual(full)
    expect(JSON.parse((await org('did', 'maker')).stdout)).toMatchObject({ id: did })
    expectRefused(await org('did', 'did:web:example.org'), 1, 'identity/bad-did')
    expectRefused(await org('did', 'maker:nobody'), 1, 'identity/unknown-member')
  })
})
