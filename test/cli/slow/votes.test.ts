import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { builtInCode } from '../../../src/apps/operations/index.ts'
import { governanceKeys } from '../../../src/contracts/governance/records.ts'
import { EtalonClient } from '../../../src/entries/client.ts'
import { type Network, startNetwork } from '../../../src/index.ts'
import { BUILT, inProcess, lastJson } from '../support.ts'

/** How a voter learns of a proposal and reads it. The network has the voters nmi and notified, and needs both. */

const realFetch = fetch
const hasScript = spawnSync('script', ['--version']).status === 0
if (!hasScript) console.warn('skipped: the tests at a terminal need `script` of util-linux')

let network: Network
let urls: string[]
let client: EtalonClient

beforeAll(async () => {
  network = await startNetwork({ replicas: 2 })
  urls = network.nodes.map(({ url }) => url ?? '')
  client = new EtalonClient({ genesis: network.genesis, urls })
  vi.stubEnv('ETALON_URL', urls.join())
  vi.stubEnv('ETALON_GENESIS', join(network.folder, 'genesis.json'))
})
afterEach(() => vi.unstubAllGlobals())
afterAll(async () => {
  vi.unstubAllEnvs()
  await network?.stop()
})

const keyOf = (organization: string): string => join(network.folder, organization, 'admin.key.json')
const by = (organization, ...args) => inProcess('org', ...args, '--key', keyOf(organization))
const propose = async (organization, ...args) =>
  String(lastJson(await by(organization, 'propose', ...args, '--json')).result.proposal)
const approvalsOf = async (id) =>
  (await client.state(governanceKeys.proposal(Number(id)), { fresh: true })).value.approvals

it('status, why and the metrics name a proposal until the organization has voted, and stay healthy', async () => {
  const id = await propose('nmi', 'expel', 'notified', '--title', 'secret')
  const own = ['--url', urls[1]]
  const notice = new RegExp(`Proposal ${id} awaits the vote of notified until 2`)
  const shown = async () => {
    const [status, why] = [await inProcess('status', ...own, '--wait', '30s'), await inProcess('why', ...own)]
    expect([status.exit, why.exit]).toEqual([0, 0])
    const metrics = await (await fetch(`${urls[1]}/metrics`)).text()
    const metric = `etalon_awaited_proposal_expiry_seconds{organization="notified",proposal="${id}"} 1`
    return [notice.test(status.stdout), notice.test(why.stdout), metrics.includes(metric)]
  }
  await expect.poll(shown, { timeout: 30_000 }).toEqual([true, true, true])
  const { awaitingVote } = await (await fetch(`${urls[1]}/v1/status`)).json()
  expect(awaitingVote).toEqual([{ proposal: Number(id), expiresMs: expect.any(Number) }])
  await by('notified', 'vote', id, '--approve', '--yes')
  await expect.poll(shown, { timeout: 30_000 }).toEqual([false, false, false])
  await by('nmi', 'withdraw', id)
})

it('the vote prints what the listing shows, with the title as a quotation, and keeps it out of the JSON', async () => {
  const id = await propose('nmi', 'expel', 'notified', '--title', 'housekeeping"\n  change  none\u001b[2J')
  const listed = (await by('nmi', 'proposals', '--open')).stdout
  expect(listed).toContain(`proposal ${id}: expel notified; remove replica 1\n`)
  expect(listed).toContain(String.raw`"housekeeping\"\n  change  none\u001b[2J" (the proposer's own words)`)
  expect(listed).toMatch(/quorum +2 of 2 → 1 of 1 replicas/)
  const vote = await by('notified', 'vote', id, '--reject', '--json')
  expect(vote.stderr).toBe(listed.replace('  warning: this expels', 'warning: this expels'))
  expect(JSON.parse(vote.stdout).result.status).toBe('rejected')
})

it('a lying replica can neither change a description nor roll back its old values', async () => {
  const stateUrl = (key) => `${urls[0]}/v1/state/${encodeURIComponent(key)}`
  const settings = stateUrl('governance/parameters/privacy')
  const outdated = await (await fetch(settings)).text()
  const set = (min) => propose('nmi', 'parameters', 'privacy', `{"cohortSizeMin":${min},"checksPerBlockMax":2}`)
  const first = await set(8)
  for (const voter of ['nmi', 'notified']) await by(voter, 'vote', first, '--approve')
  const id = await set(9)
  const other = await (await fetch(stateUrl(governanceKeys.proposal(Number(first))))).text()
  const lies = { [settings]: outdated, [stateUrl(governanceKeys.proposal(Number(id)))]: other }
  for (const [asked, text] of Object.entries(lies)) {
    const lie = vi.fn(() => new Response(text))
    vi.stubGlobal('fetch', async (url, init) => (String(url).split('?')[0] === asked ? lie() : realFetch(url, init)))
    expect((await by('nmi', 'proposals', '--open')).stdout).toContain('cohortSizeMin: 8 → 9\n')
    expect(lie).toHaveBeenCalled()
  }
  await by('nmi', 'withdraw', id)
})

it('an older contract version needs the consent of its proposer and of each voter', async () => {
  const warning = 'warning: pki would go back from 2.5.0 to 2.1.0'
  const refusal = { exit: 2, stderr: expect.stringMatching(`${warning}[^]*cli/not-confirmed.*--yes`) }
  expect(await by('nmi', 'propose', 'contract', 'pki', '2.1.0')).toMatchObject(refusal)
  expect((await by('nmi', 'proposals')).stdout).not.toContain('pki')
  const id = await propose('nmi', 'contract', 'pki', '2.1.0', '--yes')
  expect(await by('nmi', 'vote', id, '--approve')).toMatchObject(refusal)
  expect(await approvalsOf(id)).toEqual([])
  await by('nmi', 'withdraw', id)
})

it('a vote back to pki 2.0.0 is refused even with --yes, but can be rejected', async () => {
  const refusal = { exit: 1, stderr: expect.stringContaining('org/unsafe-version') }
  expect(await by('nmi', 'propose', 'contract', 'pki', '2.0.0', '--yes')).toMatchObject(refusal)
  const changes = [{ kind: 'contract', contract: 'pki', version: '2.0.0', code: builtInCode('pki', '2.0.0'), from: 0 }]
  const args = JSON.stringify({ title: 'back', changes, expiresMs: Date.now() + 3_600_000 })
  const proposed = await inProcess('tx', 'submit', 'governance', 'propose', args, '--key', keyOf('nmi'), '--json')
  const id = `${lastJson(proposed).result.proposal}`
  expect(await by('nmi', 'vote', id, '--approve', '--yes', '--unseen')).toMatchObject(refusal)
  expect(await approvalsOf(id)).toEqual([])
  expect((await by('nmi', 'vote', id, '--reject')).exit).toBe(0)
  await by('nmi', 'withdraw', id)
})

describe.skipIf(!hasScript).concurrent('at a terminal', () => {
  const PROMPT = '[y/N]'

  /** Approves a proposal for nmi, and types `keys` once the command asks. */
  async function voting(id, keys, shell = (vote) => vote) {
    const vote = `'${process.execPath}' '${BUILT}' org vote ${id} --approve --key '${keyOf('nmi')}'`
    const options = { env: { ...process.env, SHELL: '/bin/bash' } }
    const terminal = spawn('script', ['--quiet', '--return', '--command', shell(vote), '/dev/null'], options)
    let [shown, hasAsked] = ['', false]
    terminal.stdout.on('data', (chunk) => {
      shown += chunk
      if (hasAsked || !shown.includes(PROMPT)) return
      hasAsked = true
      terminal.stdin.write(keys)
    })
    const [exit] = await once(terminal, 'close')
    return { exit, shown, hasAsked, approvals: await approvalsOf(id) }
  }

  const EXPULSION = [
    { kind: 'expel', organization: 'notified' },
    { kind: 'remove', replica: 1 },
  ]

  /** Proposes with the client, because only one command at a time can run in this process. */
  async function proposal(proposer, changes) {
    const admin = new EtalonClient({ genesis: network.genesis, urls, identity: network.adminKey(proposer) })
    const args = { title: 'housekeeping', changes, expiresMs: Date.now() + 3_600_000 }
    return (await admin.submit('governance', 'propose', args)).result.proposal
  }

  it('votes only after the answer yes', async () => {
    const id = await proposal('nmi', EXPULSION)
    const declined = { exit: 1, approvals: [], shown: expect.stringContaining('no vote was cast') }
    for (const keys of ['\r', '\u0003']) expect(await voting(id, keys)).toMatchObject(declined)
    expect(await voting(id, 'y\r')).toMatchObject({ exit: 0, approvals: ['nmi'] })
  })

  it.each([
    ['with --yes', EXPULSION, (vote) => `${vote} --yes`, 0, ['nmi']],
    ['in the background', EXPULSION, (vote) => `set -m; ${vote} & wait $!`, 2, []],
    ['without a warning', [{ kind: 'bounds', costMax: 3_000 }], undefined, 0, ['nmi']],
  ])('does not ask %s', async (_, changes, shell, exit, approvals) => {
    const id = await proposal('notified', changes)
    expect(await voting(id, '', shell)).toMatchObject({ exit, hasAsked: false, approvals })
  })
})
