// Records test/fixtures/RELEASE.tar.br with the build of that release: `node scripts/release/record-fixtures.mjs RELEASE`.
// A release is recorded once. All keys in its files are throw-away keys.

import { execFileSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { brotliCompressSync, constants } from 'node:zlib'
import { archives, bills, timestamps } from './fixtures/archives.mjs'
import { checkpoints } from './fixtures/checkpoints.mjs'
import { codeFiles, deployExamples, lifeOfCode } from './fixtures/code.mjs'
import { damage } from './fixtures/damage.mjs'
import { gap } from './fixtures/gap.mjs'
import { log } from './fixtures/log.mjs'
import { observers } from './fixtures/observers.mjs'
import { profile } from './fixtures/profile.mjs'
import { calibrations, expiredVerification, programs, retiredParameter } from './fixtures/programs.mjs'
import { recall } from './fixtures/recall.mjs'
import { register } from './fixtures/register.mjs'
import { benchmark, gateways, tables } from './fixtures/services.mjs'
import { firstView, legalLife, secondView } from './fixtures/story.mjs'
import { Studio } from './fixtures/studio.mjs'
import { club, nozzles, pumps, surveys } from './fixtures/surveys.mjs'
import { RELEASES, releasedBuild } from './releases.mjs'

/** @typedef {(studio: Studio) => Promise<void>} Step */

const FOUR = ['nmi', 'notified', 'maker', 'utility']
const QUORUM = FOUR.slice(0, 3)
/**
 * Every start creates the reserve of the log, 17 MB of random bytes, and removes the ledger's checkpoints, which are hard
 * links. The checkpoints of services are kept.
 */
const LEFT_OUT = ['/scratch', '/wal.reserve', '/ledger/checkpoints']

/** @type {(studio: Studio, replicas: number) => Promise<void>} */
async function found({ json, pruning, run, write }, replicas) {
  const port = randomInt(20_000, 30_000)
  await run(`init --dev --replicas ${replicas} --out network --p2p-port ${port} --api-port ${port + 10}`)
  for (const { organization } of json('network/genesis.json').replicas) {
    const path = `network/${organization}/config.json`
    // Only the first replica keeps all blocks.
    const retention = organization === 'nmi' ? {} : pruning
    const config = { ...json(path), logLevel: 'error', verifyWorkers: 0, snapshotEveryBlocks: 10, ...retention }
    write(path, `${JSON.stringify(config, undefined, 2)}\n`)
  }
}

/** @type {(studio: Studio, proposal: string, voters: readonly string[]) => Promise<void>} */
async function changeView({ as, status, until }, proposal, voters) {
  await as('nmi', `org propose ${proposal} --out receipts/governance.json`)
  for (const organization of voters) await as(organization, 'org vote 0 --approve')
  await until('the second view', async () => (await status('nmi')).view === 1)
}

/** Returns a client of the release that signs for the institute. @param {Studio} studio */
async function clientOf({ library, read, url }) {
  const { EtalonClient, parseGenesis, readMemberKey } = await library()
  const genesis = parseGenesis(read('network/genesis.json'))
  const identity = readMemberKey(read('network/nmi/admin.key.json'))
  // A busy machine needs more than the usual time for hundreds of transactions at once.
  return new EtalonClient({ genesis, identity, urls: [url('nmi')], timeoutMs: 120_000 })
}

/** Returns a function that appends to the logbook, and returns the receipt file. @param {Studio} studio */
async function appender(studio) {
  const client = await clientOf(studio)
  /** @type {(payload: string) => Promise<{ file: string, proven: unknown }>} */
  return (payload) => client.submit('logbook', 'append', { category: 'note', subject: 'filler', payload })
}

/** Makes blocks until a replica has pruned those of the first view. @param {Studio} studio */
async function prune(studio) {
  const { as, json, status, until } = studio
  await until('pruning', async () => {
    await as('nmi', 'log append note filler text --unlisted')
    const [notified, maker] = await Promise.all([status('notified'), status('maker')])
    return Math.min(notified.oldest, maker.oldest) > json('receipts/pki.json').height
  })
  const append = await appender(studio)
  await Promise.all(['a', 'b', 'c', 'd', 'e'].map(append))
  await studio.level()
}

/** Keeps what the release itself prints about its files. @param {Studio} studio */
async function print({ at, run, write }) {
  write('printed/genesis.json', await run('genesis --json'))
  for (const name of readdirSync(at('receipts')))
    write(`printed/receipt-${name}`, await run(`verify receipts/${name} --json`))
  for (const name of FOUR)
    write(`printed/ledger-${name}.json`, await run(`ledger verify --data network/${name}/data --json`))
}

/** Ends with four ledgers: a whole one, two pruned ones, and one that began with a snapshot. @param {Studio} studio */
async function record138621a(studio) {
  const { level, remove, start, stop, stopAll } = studio
  await found(studio, 5)
  studio.env.ETALON_URL = studio.url('nmi')
  await Promise.all([...FOUR, 'nmi-2'].map((name) => start(name)))
  await firstView(studio)
  await changeView(studio, 'remove-replica 4', FOUR)
  await stop('nmi-2')
  remove('network/nmi-2')
  await secondView(studio)
  await prune(studio)
  await Promise.all([stop('nmi'), stop('utility')])
  remove('network/utility/data')
  await start('utility')
  await level()
  await stopAll()
  await print(studio)
}

/**
 * Ends with a network that was stopped in order, and an earlier copy of it after a crash.
 * @param {Studio} studio
 * @param {{ beforePruning?: Step[], beforeCrash?: Step[] }} added what a later release records besides
 */
async function record1e5742b(studio, { beforePruning = [], beforeCrash = [] } = {}) {
  const { copy, level, run, start, stopAll, write } = studio
  await found(studio, 4)
  studio.env.ETALON_URL = studio.url('nmi')
  write('files/passphrase.txt', 'throw-away passphrase\n')
  await run('keys encrypt network/maker/keys.json')
  await Promise.all(FOUR.map((name) => start(name)))
  await firstView(studio)
  await changeView(studio, 'bounds --cost-max 3000', QUORUM)
  await secondView(studio)
  await run('keys encrypt files/anna.key.json')
  await run('state identity/organizations/maker --out files/state.json')
  for (const step of beforePruning) await step(studio)
  await prune(studio)
  for (const step of beforeCrash) await step(studio)
  await crash(studio)
  await Promise.all(FOUR.map((name) => start(name)))
  await studio.as('nmi', 'log append note filler resumed')
  await level()
  await run('export --out files/blocks.jsonl')
  await stopAll()
  await run('backup --config network/notified/config.json --out backup')
  await run('snapshot export files/snapshot.bin --config network/nmi/config.json')
  copy('network', 'scratch/network')
  await recover(studio)
  // A context holds absolute paths. This one names no folder of this machine.
  await run('context add old --url http://127.0.0.1:8001 --genesis /proc/self/cwd/network/genesis.json')
  await print(studio)
}

/** Adds gateways and tables. The crashed ledgers have format 6. @param {Studio} studio */
const record33160e8 = (studio) => record1e5742b(studio, { beforePruning: [gateways, tables], beforeCrash: [journal] })

/** Adds the legal life, archives with their series, and time stamps. @param {Studio} studio */
const recordF2da1a4 = (studio) =>
  record1e5742b(studio, {
    beforePruning: [() => gateways(studio, '1s'), legalLife, archives, tables, timestamps],
    beforeCrash: [() => journal(studio, 400)],
  })

/**
 * Adds surveys, a billing run and the results of a benchmark.
 * @param {Studio} studio @param {Step[]} added what a later release records besides
 */
async function record26fc2e1(studio, added = []) {
  benchmark(studio)
  await record1e5742b(studio, {
    beforePruning: [
      () => gateways(studio, '1s'),
      legalLife,
      surveys,
      ...added,
      () => archives(studio, bills),
      tables,
      timestamps,
    ],
    beforeCrash: [() => journal(studio, 400)],
  })
}

/**
 * Adds code files and deployed code. The longer history of deployments has a network of its own, because the release's
 * `ledger verify` wrongly rejects it, and the main network keeps what that command printed.
 * @param {Studio} studio @param {Step[]} added what a later release records besides
 */
async function record7129efe(studio, added = []) {
  const { copy, level, remove, start, stopAll } = studio
  await codeFiles(studio)
  await found(studio, 4)
  studio.env.ETALON_URL = studio.url('nmi')
  await Promise.all(FOUR.map((name) => start(name)))
  await lifeOfCode(studio, QUORUM)
  await level()
  await stopAll()
  copy('network', 'deployed/network')
  remove('network')
  await record26fc2e1(studio, [() => deployExamples(studio, QUORUM, 'code'), ...added])
}

/**
 * Adds attested results, a club's survey, and observers. The observers have a network of their own, whose voters end up
 * certifying a wrong result.
 * @param {Studio} studio @param {Step[]} added what a later release records besides
 */
async function record5a07349(studio, added = []) {
  await found(studio, 4)
  studio.env.ETALON_URL = studio.url('nmi')
  await Promise.all(FOUR.map((name) => studio.start(name)))
  await observers(studio, FOUR)
  studio.remove('network')
  await record7129efe(studio, [() => programs(studio, FOUR), club, ...added])
}

/**
 * Adds profile 1, a recalibrated instrument, and a network with a gap in one ledger.
 * @param {Studio} studio @param {Step[]} measuring the steps that calibrate instruments
 */
async function record7b6623d(studio, measuring = [() => calibrations(studio, FOUR)]) {
  // By default, this release keeps blocks for replicas that are offline.
  studio.pruning.pruneWaitMs = 0
  await profile(studio)
  await found(studio, 4)
  await gap(studio, FOUR, await appender(studio))
  studio.remove('network')
  await record5a07349(studio, measuring)
}

/**
 * Adds a network with a damaged ledger, a calibration from a counter, and a result with a finding.
 * @param {Studio} studio @param {Step[]} added what a later release records besides
 */
async function record86d0d8d(studio, added = []) {
  await found(studio, 4)
  await damage(studio, FOUR, await appender(studio))
  studio.remove('network')
  await record7b6623d(studio, [
    () => calibrations(studio, FOUR, ' --from-counter 3'),
    () => expiredVerification(studio, FOUR),
    ...added,
  ])
}

/**
 * Adds a network with a log of commands, surveys of pumps in Windows-1252, and a recalled type.
 * @param {Studio} studio @param {Step[]} added what a later release records besides
 */
async function recordF575f63(studio, added = []) {
  await log(studio)
  await record86d0d8d(studio, [pumps, ...added, recall])
}

/** Adds a pruned network with checkpoints, a register, a survey of nozzles, and a retired parameter. @type {Step} */
async function record63e3b76(studio) {
  await checkpoints(studio)
  await recordF575f63(studio, [register, nozzles, () => retiredParameter(studio, FOUR)])
}

/** Changes so many keys at once that each ledger begins a journal of pages. @param {Studio} studio */
async function journal(studio, keys = 160) {
  const client = await clientOf(studio)
  const record = (_, i) => client.submit('logbook', 'record', { category: 'note', subject: `s-${i}`, payload: '' })
  await Promise.all(Array.from({ length: keys }, record))
  // The ledger writes final blocks later, and no route shows when.
  await pause(5_000)
}

/** Freezes all replicas right after a receipt, lets a transaction time out, and kills them. @param {Studio} studio */
async function crash(studio) {
  const { formatReceiptCode, LightClient, parseGenesis } = await studio.library()
  const append = await appender(studio)
  for (const payload of ['f', 'g', 'h']) await append(payload)
  const { file, proven } = await append('last before the crash')
  for (const child of studio.replicas.values()) child.kill('SIGSTOP')
  studio.write('receipts/before-crash.json', file)
  const { networkId } = new LightClient(parseGenesis(studio.read('network/genesis.json')))
  studio.write('files/receipt-code.txt', await formatReceiptCode(networkId, proven))
  await studio.as('nmi', 'log append note filler unanswered', [], 3)
  await studio.stopAll('SIGKILL')
  studio.copy('network', 'crashed')
}

/** Recovers a copy of the network, and keeps the files of the recovery and a receipt after it. @param {Studio} studio */
async function recover({ as, run, start, stopAll }) {
  const config = (/** @type {string} */ name) => `--config scratch/network/${name}/config.json`
  const candidate = (/** @type {string} */ name) => `files/candidate-${name}.json`
  for (const name of FOUR) await run(`recovery key ${config(name)} --out ${candidate(name)}`)
  await run(`recovery draft ${FOUR.map(candidate).join(' ')} --reason exercise --out scratch/0.json`)
  const statements = ['scratch/0.json', 'scratch/1.json', 'scratch/2.json', 'scratch/3.json', 'files/recovery.json']
  for (const [i, name] of FOUR.entries()) await as(name, `recovery sign ${statements[i]} --out ${statements[i + 1]}`)
  for (const name of FOUR) await run(`recovery apply files/recovery.json ${config(name)} --yes`)
  await Promise.all(FOUR.map((name) => start(name, 'scratch/network')))
  await as('nmi', 'log append note filler recovered --out receipts/after-recovery.json')
  await stopAll()
}

/** @type {(studio: Studio, target: string) => void} */
function keep({ build, folder }, target) {
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name)
    const content = entry.isFile() ? readFileSync(path) : Buffer.alloc(0)
    if (content.includes(folder) || content.includes(build)) throw new Error(`${path} contains a path of this machine`)
  }
  cpSync(folder, target, { recursive: true, filter: (path) => !LEFT_OUT.some((end) => path.endsWith(end)) })
}

/**
 * Replicas store the same blocks, so the window must span the whole archive to find the copies.
 * @type {(folder: string) => Buffer}
 */
function pack(folder) {
  const args = ['--create', '--sort=name', '--owner=0', '--group=0', '--numeric-owner', '-C', folder, '.']
  const tar = execFileSync('tar', args, { maxBuffer: 2 ** 30 })
  const params = {
    [constants.BROTLI_PARAM_QUALITY]: 10,
    [constants.BROTLI_PARAM_LARGE_WINDOW]: 1,
    [constants.BROTLI_PARAM_LGWIN]: Math.ceil(Math.log2(tar.length)),
  }
  return brotliCompressSync(tar, { params })
}

const [, , release = ''] = process.argv
const record = {
  '138621a': record138621a,
  '1e5742b': record1e5742b,
  '33160e8': record33160e8,
  f2da1a4: recordF2da1a4,
  '26fc2e1': record26fc2e1,
  '7129efe': record7129efe,
  '5a07349': record5a07349,
  '7b6623d': record7b6623d,
  '86d0d8d': record86d0d8d,
  f575f63: recordF575f63,
  '63e3b76': record63e3b76,
}[release]
if (record === undefined) throw new Error(`name one of the releases ${RELEASES.join(', ')}`)
const target = fileURLToPath(new URL(`../../test/fixtures/${release}`, import.meta.url))
const recorded = [`${target}.tar.gz`, `${target}.tar.br`].find(existsSync)
if (recorded !== undefined) throw new Error(`${recorded} exists, and the files of a release are never recorded again`)
const studio = new Studio(releasedBuild(release))
try {
  await record(studio)
  keep(studio, target)
  writeFileSync(`${target}.tar.br`, pack(target))
} finally {
  await studio.stopAll('SIGKILL')
  studio.remove('.')
}
