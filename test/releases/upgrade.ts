import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { RELEASE } from '../../src/base/release.ts'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'
import type * as Client from '../../src/entries/client.ts'
import { EtalonClient, readMemberKey } from '../../src/entries/client.ts'
import type * as Node from '../../src/index.ts'
import { generateMemberKey } from '../../src/node/config/index.ts'
import { lastJson, spawned } from '../cli/support.ts'
import { testKey } from '../contracts/pki-support.ts'
import { eventually } from '../support/eventually.ts'
import { testReplica } from '../support/in-process.ts'
import { pcdfRecord } from '../support/meter-records.ts'
import { RealNetwork } from '../support/real-network.ts'
import { etalonStart } from '../support/real-node.ts'
import { wasiProgram } from '../support/wasi-program.ts'
import { importReleased, PREVIOUS, releaseFolder } from './builds.ts'
import { expectWholeChains } from './upgrade-chains.ts'
import { AllContractsLoad } from './upgrade-load.ts'

/** Upgrades a running network of the previous release one replica at a time, and then switches contracts by votes. */

const MODULE = resolve('test/support/next-logbook.mjs')
const FLOODER = [process.execPath, resolve('dist/bench/byzantine-node.js'), 'costly-input']
const FOUNDERS = [0, 1, 2, 3]
/** Keeps every block. */
const ARCHIVE = 0
const JOINER = 4
/** Starts after code is deployed, and only follows. */
const LATE_JOINER = 5

/** The state of the one upgrade that runs in this process. */
let folder: string
/** The version of the release. */
let old: string
/** The command line of its replicas. */
let released: readonly string[]
let processes: RealNetwork
let load: AllContractsLoad

const etalon = (args: readonly string[]) => load.slowedUntil(spawned(args))
const status = (id: number) => processes.node(id).status()
const organization = (id: number): string => processes.genesis.organizations[id]?.id ?? ''
const configOf = (id: number): string => join(folder, organization(id), 'config.json')

/** Waits for a condition, and fails at once if the load has failed. */
async function until(condition: () => boolean | Promise<boolean>, what: string): Promise<void> {
  await eventually(async () => load.failure !== undefined || (await condition()), what)
  if (load.failure !== undefined) throw load.failure
}

/** Waits until all running replicas vote, and every contract has been called again. */
async function settle(members = 5): Promise<void> {
  const ids = processes.running().flatMap(({ id }) => (id < members ? [id] : []))
  await until(
    async () => (await Promise.all(ids.map(status))).every((it) => it.voting === ids.length && !it.silent),
    'all vote',
  )
  const { rounds } = load
  await until(() => load.rounds >= rounds + 2, 'a whole round of the load')
}

/** Ends a stopped replica's pruning, without bringing its old blocks back. Newcomers must need a snapshot. */
async function stopPruning(id: number): Promise<void> {
  if ('retainBlocks' in processes.node(id).config()) {
    const pruned = await etalon(['ledger', 'prune', '--keep', '1', '--config', configOf(id)])
    expect(pruned.exit, pruned.stderr).toBe(0)
  }
  processes.node(id).configure({ retainBlocks: undefined })
}

function useRelease(id: number, release: string): void {
  processes.node(id).program = release === old ? released : etalonStart()
}

/** Starts a stopped replica on a release. This build also gets the next version of logbook. */
async function startOn(id: number, release: string): Promise<void> {
  useRelease(id, release)
  await stopPruning(id)
  processes.node(id).configure({ contracts: release === old ? undefined : [MODULE] })
  await processes.start(id)
  expect((await status(id)).release).toBe(release)
}

async function replace(id: number, release: string): Promise<void> {
  await processes.stop(id)
  await startOn(id, release)
  await settle()
}

/** A network that the previous release founds and runs, under a load from the client of that release. */
async function found(): Promise<void> {
  const { LocalCluster } = await importReleased<typeof Node>(PREVIOUS, '.')
  const { EtalonClient: ReleasedClient } = await importReleased<typeof Client>(PREVIOUS, './client')
  // A short window lets replicas prune early.
  await LocalCluster.prepare({ folder, replicas: 4, organizations: 6, parameters: { dedupWindowMs: 20_000 } })
  released = etalonStart(join(releaseFolder(PREVIOUS), 'dist/bundle/cli/main.js'))
  const config = { snapshotEveryBlocks: 20 }
  processes = await RealNetwork.found(4, { folder, organizations: 6, processes: true, config })
  for (const node of processes.nodes) useRelease(node.id, old)
  for (const id of [1, 2, 3]) processes.node(id).configure({ retainBlocks: 1 })
  await processes.start()
  const { genesis } = processes
  const clients = FOUNDERS.map((id) => {
    const urls = [id, ...FOUNDERS.filter((other) => other !== id)].map((it) => processes.node(it).url)
    return [organization(id), new ReleasedClient({ genesis, urls, identity: processes.identity(id) })]
  })
  load = new AllContractsLoad(Object.fromEntries(clients))
}

/** The client of this build reads freshly from these replicas, whichever release they run. */
async function expectFreshRead(ids: readonly number[]): Promise<void> {
  const urls = ids.map((id) => processes.node(id).url)
  const client = new EtalonClient({ genesis: processes.genesis, urls, timeoutMs: 200_000 })
  const acknowledged = Math.max(...load.acknowledged.map(({ receipt }) => receipt.height))
  const { height, value } = await client.confirmedQuery('identity', 'organization', { id: 'nmi' }, { fresh: true })
  expect(value).toMatchObject({ id: 'nmi' })
  expect(height).toBeGreaterThanOrEqual(acknowledged)
}

/** Both releases go on serving while a member floods them, and replica 1, which runs this build, throttles it. */
async function floodFrom(id: number): Promise<void> {
  await processes.stop(id)
  processes.node(id).program = FLOODER
  // The attacker runs this build, where removing the setting later would bring the pruned blocks back.
  await stopPruning(id)
  await processes.start(id)
  const metrics = async () => (await fetch(`${processes.node(1).url}/metrics`)).text()
  await until(async () => /kind="throttled\.pulls"\} [1-9]/.test(await metrics()), 'the attacker is throttled')
  const { length } = load.acknowledged
  await until(() => load.acknowledged.length >= length + 10, 'service during the flood')
}

async function changeLeader(): Promise<void> {
  const { leader, regency } = await status(1)
  const witness = leader === 1 ? 2 : 1
  await processes.kill(leader)
  await until(async () => (await status(witness)).regency > regency, 'another leader')
  await settle()
  await startOn(leader, processes.node(leader).program === released ? old : RELEASE)
  await settle()
}

/** The status has the height of a snapshot a moment before its installation is complete and counted. */
async function expectSnapshotInstalled(id: number): Promise<void> {
  const metrics = async () => (await fetch(`${processes.node(id).url}/metrics`)).text()
  await until(async () => /snapshot_total\{kind="installed"\} [1-9]/.test(await metrics()), 'an installed snapshot')
}

/** The archive is stopped meanwhile, because the new replica would take its blocks instead of a snapshot. */
async function joinBySnapshot(): Promise<void> {
  const changes = [{ kind: 'add', ...(await processes.publicInfo(JOINER)) }]
  const proposed = await load.submit('notified', 'governance', 'propose', {
    title: 'join',
    changes,
    expiresMs: Date.now() + 3_600_000,
  })
  const { proposal } = proposed.result as { proposal: number }
  for (const id of [1, 2, 3]) await load.submit(organization(id), 'governance', 'vote', { proposal, approve: true })
  await processes.stop(ARCHIVE)
  await startOn(JOINER, RELEASE)
  await until(async () => (await status(JOINER)).finalized > proposed.height, 'the new replica has caught up')
  await expectSnapshotInstalled(JOINER)
  await startOn(ARCHIVE, old)
  await until(async () => (await status(JOINER)).oldest === 1, 'the release has served the oldest blocks')
  await until(async () => (await status(JOINER)).view === 1, 'the next view')
  await replace(ARCHIVE, RELEASE)
  // No voter but the archive may have block 1 when the late replica joins.
  await processes.stop(JOINER)
  expect((await etalon(['ledger', 'prune', '--keep', '1', '--config', configOf(JOINER)])).exit).toBe(0)
  await startOn(JOINER, RELEASE)
  await settle()
}

/** Proposes a change, and lets a quorum of the founders approve it. */
async function decide(...args: string[]): Promise<void> {
  const proposed = await org(1, 'propose', ...args, '--json')
  expect(proposed.exit, proposed.stderr).toBe(0)
  const { proposal } = lastJson(proposed).result as { proposal: number }
  for (const id of FOUNDERS) {
    const voted = await org(id, 'vote', String(proposal), '--approve', '--yes', '--json')
    if ((lastJson(voted).result as { status: string }).status === 'approved') return
  }
  expect.fail(`proposal ${proposal} is not approved`)
}

/** Builds a source of the example, and returns the path of the file. */
async function built(source: string): Promise<string> {
  const out = join(folder, `${source}.js`)
  expect((await etalon(['code', 'build', `examples/own-contract/${source}.ts`, '--out', out])).exit).toBe(0)
  return out
}

/** Deploys the example as the release built it. The load calls it from then on, through the whole upgrade. */
async function deployReleasedWeights(): Promise<void> {
  await decide('code', resolve('test/fixtures', PREVIOUS, 'code/weights-1.0.0.js'))
  const { height } = await load.submit('nmi', 'logbook', 'append', { category: 'load', subject: 'code', payload: '' })
  for (const id of FOUNDERS) await processes.node(id).reaches(height)
  load.callsWeights = true
}

/** Calls the deployed example, and replaces it. No replica gets a file or restarts for that. */
async function replaceWeights(): Promise<void> {
  const maker = processes.client(1, 2)
  const register = (id: string) => maker.submit('weights', 'register', { id, nominalGram: 1_000, accuracyClass: 'F1' })
  expect((await register('kg-1')).result).toEqual({ id: 'kg-1' })
  await decide('code', await built('upgrade'))
  expect((await register('kg-2')).result).toEqual({ id: 'kg-2' })
  expect(await maker.query('weights', 'ownedBy', { owner: 'maker' })).toEqual(['kg-2'])
}

async function measure(id: number, ...args: string[]): Promise<string> {
  const outcome = await asAdmin(id, 'measure', ...args)
  expect(outcome.exit, outcome.stderr).toBe(0)
  return outcome.stdout
}

/** Approves and runs an algorithm as code, while the client of the release goes on with a built-in one. */
async function measureWithCode(): Promise<void> {
  const code = join(folder, 'taximeter.js')
  expect((await etalon(['code', 'build', 'examples/taximeter/algorithm.ts', '--out', code])).exit).toBe(0)
  const tariff = '@examples/taximeter/tariff.json'
  await measure(2, 'propose', 'city-fare', '1.0.0', tariff, '--code', code, '--certificate', 'DE-26-M-0107')
  await measure(1, 'approve', 'city-fare', '1.0.0', '--code', code)
  await measure(3, 'register', 'taxi-7', 'city-fare')
  expect(await measure(3, 'run', 'taxi-7', '1.0.0', '@examples/taximeter/trip.json')).toContain('24.17 EUR')
}

/** Runs a program, whose result a voter of each release attests. The algorithms approved before go on working. */
async function measureWithProgram(): Promise<void> {
  const [code, raw] = [join(folder, 'heat.wasm'), join(folder, 'raw-data')]
  writeFileSync(code, wasiProgram())
  writeFileSync(raw, '1 2 3')
  const files = ['--code', code, '--vector', raw, '--source', raw]
  await measure(2, 'propose', 'heat', '1.0.0', '{}', ...files, '--certificate', 'X')
  await measure(1, 'approve', 'heat', '1.0.0', '--code', code)
  await measure(3, 'register', 'flat-7', 'heat')
  const attested = 'replica 1 of notified, replica 3 of utility;'
  expect(await measure(3, 'run', 'flat-7', '1.0.0', `@${raw}`, '--url', processes.node(3).url)).toContain(attested)
  expect(await measure(3, 'log', 'flat-7')).toContain(`attested by ${attested}`)
  expect(await measure(3, 'run', 'taxi-7', '1.0.0', '@examples/taximeter/trip.json')).toContain('24.17 EUR')
  await settle()
}

/** A further replica gets the code in a snapshot. The archive is stopped meanwhile, so its ledger can be replayed. */
async function joinWithCode(): Promise<void> {
  const deployed = await processes.height()
  for (const id of [1, 2, 3, JOINER]) await until(async () => (await status(id)).snapshot > deployed, 'a snapshot')
  // It lacks the proposed key, so it is served after the vote, but never joins.
  const { consensusKey } = testReplica(LATE_JOINER)
  const changes = [{ kind: 'add', ...(await processes.publicInfo(LATE_JOINER)), consensusKey }]
  const expiresMs = Date.now() + 3_600_000
  const proposed = await load.submit('notified', 'governance', 'propose', { title: 'join', changes, expiresMs })
  const { proposal } = proposed.result as { proposal: number }
  for (const id of FOUNDERS) await load.submit(organization(id), 'governance', 'vote', { proposal, approve: true })
  await processes.stop(ARCHIVE)
  await startOn(LATE_JOINER, RELEASE)
  await until(async () => (await status(LATE_JOINER)).finalized > proposed.height, 'the late replica has caught up')
  await expectSnapshotInstalled(LATE_JOINER)
  const { height } = await processes.client(1, 2).submit('weights', 'migrate', { ids: ['kg-1'] })
  await processes.node(LATE_JOINER).reaches(height)
  expect(await processes.client(LATE_JOINER).query('weights', 'ownedBy', { owner: 'maker' })).toEqual(['kg-1', 'kg-2'])
  const network = ['--url', processes.node(LATE_JOINER).url, '--genesis', join(folder, 'genesis.json')]
  await etalon(['code', 'show', 'weights', '--out', join(folder, 'shown.js'), ...network])
  expect(readFileSync(join(folder, 'shown.js'), 'utf8')).toBe(readFileSync(join(folder, 'upgrade.js'), 'utf8'))
  await processes.stop(LATE_JOINER)
  await load.submit('notified', 'governance', 'withdraw', { proposal })

  processes.node(ARCHIVE).configure({ contracts: undefined })
  const replay = lastJson(await etalon(['ledger', 'verify', '--replay', '--config', configOf(ARCHIVE), '--json']))
  expect(replay).toMatchObject({ holds: true, replayed: true, oldest: 1, problems: [] })
  expect(replay.blocks).toBeGreaterThan(deployed)
  await startOn(ARCHIVE, RELEASE)
  await settle()
}

/** Runs a command of this build as the admin of an organization. */
function asAdmin(id: number, ...args: string[]) {
  const network = ['--url', processes.node(1).url, '--genesis', join(folder, 'genesis.json')]
  return etalon([...args, ...network, '--key', processes.adminKeyFile(organization(id))])
}

const org = (id: number, ...args: string[]) => asAdmin(id, 'org', ...args)

/** Proposes the next version while replica 3 still runs the old release. */
async function proposeVersion(): Promise<string> {
  const proposed = await org(1, 'propose', 'contract', 'logbook', '99.0.0', '--from', '0')
  const [, proposal = ''] = /^proposal (\d+):/.exec(proposed.stdout) ?? []
  const warning = `logbook 99.0.0, which proposal ${proposal} would run as soon as possible, is missing at utility (${old})`
  await until(async () => (await status(1)).missingVersions.length === 1, 'the warning')
  const shown = await etalon(['status', '--url', processes.node(1).url, '--url', processes.node(3).url])
  expect(shown.stdout).toContain(warning)
  expect(shown.stdout).toMatch(new RegExp(`notified .* ${RELEASE}\\n.*utility .* ${old}\\n`))
  expect((await etalon(['doctor', configOf(1)])).stdout).toMatch(/WARNING +contracts +logbook 99\.0\.0/)
  const early = await org(1, 'vote', proposal, '--approve')
  expect(early.stderr).toContain(warning)
  expect(early.stderr).toContain('org/version-unseen')
  return proposal
}

async function switchVersion(proposal: string): Promise<number> {
  await until(async () => (await status(1)).missingVersions.length === 0, 'all have the version')
  for (const id of FOUNDERS) expect((await org(id, 'vote', proposal, '--approve')).exit).toBe(0)
  const inForce = async () =>
    (await status(JOINER)).contractVersions.filter((it) => it.name === 'logbook' && it.inForce)
  await until(async () => (await inForce())[0]?.version === '99.0.0', 'the new version')
  await settle()
  const [approved] = await processes.client(1).query('governance', 'versions', { contract: 'logbook' })
  return approved?.from ?? 0
}

/** Switches to each later version of a built-in contract, while the client of the release goes on calling it. */
async function switchBuiltIn(contract: string): Promise<void> {
  const inForce = async () =>
    (await status(1)).contractVersions.find((it) => it.name === contract && it.inForce)?.version
  const first = processes.genesis.contracts?.[contract]
  expect(await inForce()).toBe(first)
  const versions = BUILT_IN_CONTRACTS.flatMap(({ name, version }) => (name === contract ? [version] : []))
  for (const version of versions.slice(versions.indexOf(first ?? '') + 1)) {
    const proposed = await org(1, 'propose', 'contract', contract, version, '--from', '0')
    const [, proposal = ''] = /^proposal (\d+):/.exec(proposed.stdout) ?? []
    for (const id of FOUNDERS) await org(id, 'vote', proposal, '--approve')
    await until(async () => (await inForce()) === version, `${contract} ${version}`)
  }
}

/** Switches the built-in contracts. Members and tokens keep their rights, and a member can be limited only afterwards. */
async function switchBuiltIns(): Promise<void> {
  const { url } = processes.node(1)
  const network = ['--url', url, '--genesis', join(folder, 'genesis.json')]
  const admin = processes.client(1)
  const key = generateMemberKey(organization(1), 'anna')
  await admin.submit('identity', 'enroll', {
    name: 'anna',
    keyType: 'ed25519',
    publicKey: key.publicKey,
    kind: 'client',
  })
  const anna = new EtalonClient({
    genesis: processes.genesis,
    urls: [url],
    identity: readMemberKey(JSON.stringify(key)),
  })
  const note = { category: 'note', subject: 'upgrade', payload: 'checked' }
  const headers = { authorization: `Bearer ${processes.token(organization(1))}`, 'content-type': 'application/json' }
  const expectUsable = async () => {
    const verified = await etalon(['meter', 'verify', 'absent', pcdfRecord(testKey('p256', 1)), ...network])
    expect(verified.stderr).toContain('pki/unknown-instrument')
    expect((await anna.submit('logbook', 'append', note)).status).toBe('done')
    const vouched = await fetch(`${url}/v1/calls/logbook/append`, {
      method: 'POST',
      headers,
      body: JSON.stringify(note),
    })
    expect(vouched.status).toBe(200)
  }
  const limit = () => admin.submit('identity', 'limit', { name: 'anna', allow: [] })
  await expectUsable()
  await expect(limit()).rejects.toMatchObject({ code: 'runtime/unknown-method' })
  for (const contract of ['pki', 'fuel', 'identity']) await switchBuiltIn(contract)
  await settle()
  await expectUsable()
  expect((await limit()).status).toBe('done')
  await expect(anna.submit('logbook', 'append', note)).rejects.toMatchObject({ code: 'identity/not-authorized' })
}

async function expectNothingLost(): Promise<void> {
  const ids = [...FOUNDERS, JOINER]
  const height = await processes.height()
  for (const id of ids) await processes.node(id).reaches(height)
  const tips = await Promise.all(ids.map((id) => processes.node(id).block(height)))
  expect(new Set(tips.map(({ hash }) => hash)).size).toBe(1)
  for (const id of ids) expect(await processes.node(id).evidence()).toEqual([])
  const heights = new Set(load.acknowledged.map(({ receipt }) => receipt.height))
  for (const height of heights) {
    const { hash, receipts } = await processes.node(ARCHIVE).block(height)
    for (const { receipt } of load.acknowledged.filter(({ receipt }) => receipt.height === height)) {
      expect(receipt.proven.sealed.hash).toBe(hash)
      expect(receipts.map(({ transaction }) => transaction)).toContain(receipt.transaction)
    }
  }
}

/** Runs the whole upgrade. Call it in a test. */
export async function upgrade(): Promise<void> {
  folder = mkdtempSync(join(tmpdir(), 'etalon-upgrade-'))
  old = JSON.parse(readFileSync(join(releaseFolder(PREVIOUS), 'package.json'), 'utf8')).version
  onTestFinished(async ({ task }) => {
    await processes?.close(task.result?.state === 'fail')
    await load?.finish()
    rmSync(folder, { recursive: true, force: true })
  })
  await found()
  await deployReleasedWeights()
  for (const id of [1, 2, 3]) await until(async () => (await status(id)).oldest > 1, `replica ${id} has pruned`)
  await replace(1, RELEASE)
  await expectFreshRead([0, 2, 3])
  await expectFreshRead([0, 1, 2])
  await floodFrom(2)
  await replace(2, RELEASE)
  await until(
    async () => (await status(1)).peers.map(({ release }) => release).join() === [old, RELEASE, old].join(),
    'releases of peers',
  )
  await changeLeader()
  await joinBySnapshot()
  await replace(2, old)
  await replace(2, RELEASE)
  // Replica 3 still runs the release, and must agree on the files that this build makes.
  await replaceWeights()
  await measureWithCode()
  await settle()
  await measureWithProgram()
  const proposal = await proposeVersion()
  await replace(3, RELEASE)
  await joinWithCode()
  const from = await switchVersion(proposal)
  await switchBuiltIns()
  await load.finish()
  expect(load.failure).toBeUndefined()

  const stamps = load.acknowledged.filter(({ method }) => method === 'stamp').map(({ receipt }) => receipt)
  expect(load.unknownStamps).toBeGreaterThan(10)
  expect(stamps.length).toBeGreaterThan(0)
  expect(Math.min(...stamps.map(({ height }) => height))).toBeGreaterThanOrEqual(from)
  expect(new Set(load.acknowledged.map(({ contract }) => contract)).size).toBe(8)
  expect(load.acknowledged.some(({ method }) => method === 'reportSurvey')).toBe(true)
  await expectNothingLost()
  await expectWholeChains(processes, load, join(folder, 'genesis.json'))

  await processes.stop()
  const replay = lastJson(await etalon(['ledger', 'verify', '--replay', '--config', configOf(ARCHIVE), '--json']))
  expect(replay).toMatchObject({ holds: true, replayed: true, oldest: 1, attestedResults: 1, problems: [] })
  expect(replay.transactions).toBeGreaterThanOrEqual(load.acknowledged.length)
  process.stderr.write(`replayed ${replay.blocks} blocks with ${replay.transactions} transactions; switch at ${from}\n`)
}
