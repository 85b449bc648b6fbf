import { accessSync, constants, existsSync } from 'node:fs'
import { createServer } from 'node:net'
import { dirname, join } from 'node:path'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { MIB } from '../../base/units.ts'
import { wantedCode } from '../../contracts/governance/model.ts'
import type { Runtime } from '../../contracts/index.ts'
import { decodeTransportKey, peerIdOf } from '../../p2p/keys.ts'
import { isOwnFile } from '../../platform/private-files.ts'
import type { Ledger } from '../../protocol/ports.ts'
import { ViewSchedule } from '../../replica/index.ts'
import { loadContracts, type NodeConfig } from '../config/index.ts'
import { checkVoter } from '../forwarding/index.ts'
import { checkIdentity, currentKeyFile, loadViews, refuseReadOnlyKeys, replicaInfo } from '../identity/index.ts'
import { readReplicaKeys } from '../keys/index.ts'
import { diskOf, divideOpenFiles } from '../machine/index.ts'
import {
  configuredRuntime,
  hasContractsOf,
  lacksCustomContracts,
  missingContractsText,
  openComparedLedger,
  partialRuntime,
  refuseUnreadable,
} from '../storage/index.ts'
import { blockTimeFindings } from './block-time-checkup.ts'
import { buildFinding } from './build-checkup.ts'
import { checkCertificate } from './certificate-checkup.ts'
import { contractNameFindings } from './contract-names.ts'
import { deploymentFindings } from './deployment-checkup.ts'
import type { Finding } from './finding.ts'
import { forwardingFindings } from './forwarding-checkup.ts'
import { foundingKeyFindings } from './founding-keys.ts'
import { storedMembers } from './member-checkup.ts'
import { storedNextKey } from './next-key-checkup.ts'
import { checkReads } from './open-reads.ts'
import { checkPeers } from './peer-checkup.ts'
import { platformFindings } from './platform-checkup.ts'
import { replicaIdFindings } from './replica-ids.ts'
import { sandboxFindings, sandboxProblem } from './sandbox-test.ts'
import { selfTest, slowCurvesText } from './self-test.ts'
import { tokenFindings } from './token-checkup.ts'
import { unknownPeersText } from './unknown-peers.ts'

/**
 * Checks that this machine meets the replica's requirements. Read-only, and safe to call while the replica is running.
 */
export async function checkMachine(
  config: NodeConfig,
  freeBytesMin: number,
  views = new ViewSchedule(nativeSuite.sha256, config.genesisDocument),
  hasCode = false,
): Promise<readonly Finding[]> {
  return [
    await found('keys', 'the key file belongs to this replica', async () => {
      const keys = readReplicaKeys(currentKeyFile(config))
      refuseReadOnlyKeys(config)
      replicaInfo(config.genesisDocument, config, keys)
      checkIdentity(config, views, peerIdOf(await decodeTransportKey(keys.transportSeed)))
    }),
    buildFinding(),
    selfTestFinding(),
    ...sandboxFindings(sandboxProblem(), hasCode),
    await contractsFinding(config),
    ...(await contractNameFindings(config)),
    await found('files', 'the open-file limit is high enough', () => void divideOpenFiles()),
    await diskFinding(config, freeBytesMin),
    ...platformFindings(),
    ...unknownPeers(config, views),
    ...foundingKeyFindings(config),
    ...replicaIdFindings(config.genesisDocument.replicas),
    ...deploymentFindings(config),
    ...checkReads(config),
    ...tokenFindings(config),
    ...checkCertificate(config),
  ]
}

/** Runs all checks for a replica that is not running: machine, ledger, peers and ports. */
export async function checkStart(config: NodeConfig, freeBytesMin: number): Promise<readonly Finding[]> {
  const { finding, views, isLocked, hasCode, blockMs, nextKey = [], members = [] } = await readLedger(config)
  const machine = await checkMachine(config, freeBytesMin, views, hasCode)
  const { forwardTo = [] } = config.observer ?? {}
  const voters = await Promise.all(forwardTo.map((url) => checkVoter(url, config.genesisDocument.network)))
  const peers = [...(await checkPeers(config, views)), ...forwardingFindings(voters)]
  const time = blockMs === undefined ? [] : blockTimeFindings(blockMs, Date.now())
  // Skip the port check if the ledger is locked, because the process that locked it is also using the ports.
  const ports = isLocked ? [] : [await checkPorts(config)]
  return [...machine, finding, ...nextKey, ...members, ...time, ...peers, ...ports]
}

interface LedgerCheck {
  readonly finding: Finding
  /** The views stored in the ledger, or only the genesis view if the ledger cannot be read. */
  readonly views: ViewSchedule
  /** Whether another process has opened the ledger. */
  readonly isLocked: boolean
  /** Whether the ledger has a deployed contract. */
  readonly hasCode?: boolean
  /** Time of the ledger's last block. */
  readonly blockMs?: number
  readonly nextKey?: readonly Finding[]
  readonly members?: readonly Finding[]
}

/** Opens the ledger, which checks that it belongs to the genesis, and loads its views. */
async function readLedger(config: NodeConfig): Promise<LedgerCheck> {
  const views = new ViewSchedule(nativeSuite.sha256, config.genesisDocument)
  const folder = join(config.data, 'ledger')
  const what = 'ledger'
  const unread = (text: string): LedgerCheck => ({ finding: { what, isGood: true, text }, views, isLocked: false })
  if (!existsSync(join(folder, 'CURRENT'))) return unread('not created yet')
  // Do not open another user's ledger. LevelDB creates files whenever it opens a database, and files owned by the
  // current user would keep the replica from starting.
  if (!isOwnFile(folder)) {
    return unread('not checked, because it belongs to another user; the peers below are taken from the genesis file')
  }
  try {
    await refuseUnreadable(config.data)
    // Another check reports modules that do not load.
    const runtime = partialRuntime(config.genesisDocument, await loadContracts(config.contracts).catch(() => undefined))
    const ledger = await openComparedLedger(config, runtime)
    try {
      loadViews(views, ledger)
      const text = `belongs to this network, at height ${ledger.tip().header.height} in view ${views.current.view.id}`
      const blockMs = ledger.tip().header.timeMs
      const hasCode = wantedCode(ledger, blockMs).some(({ approved }) => approved)
      const nextKey = storedNextKey(config, ledger, views)
      const finding = await withContracts({ what, isGood: true, text }, config, ledger, runtime)
      const members = await storedMembers(config, ledger)
      return { finding, views, isLocked: false, hasCode, blockMs, nextKey, members }
    } finally {
      await ledger.close()
    }
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    const isLocked = error.code === 'ledger/locked'
    return { finding: isLocked ? SILENT_PROCESS : problemOf(what, error), views, isLocked }
  }
}

/** A program that embeds a replica passes its contracts as objects, so its config names no modules. */
const mayBeEmbedded = ({ contracts = [] }: NodeConfig): boolean => contracts.length === 0
const UNLESS_EMBEDDED =
  'Nothing, if a program embeds this replica and passes its contracts. For `etalon start`, list their modules in `contracts`.'

async function contractsFinding(config: NodeConfig): Promise<Finding> {
  const what = 'contracts'
  try {
    if (mayBeEmbedded(config)) {
      const { versions } = partialRuntime(config.genesisDocument)
      const own = Object.keys(config.genesisDocument.contracts ?? {}).filter(
        (name) => !versions.some((it) => it.name === name),
      )
      const text = `the config names no module for ${own.join(', ')}`
      if (own.length > 0) return { what, isGood: true, isWarning: true, text, remedy: UNLESS_EMBEDDED }
    } else {
      await configuredRuntime(config)
    }
    return { what, isGood: true, text: 'all modules load, and every contract in the genesis file is available' }
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    return problemOf(what, error)
  }
}

/** Returns the finding about a ledger that has opened, unless the runtime lacks its contracts. */
async function withContracts(sound: Finding, config: NodeConfig, ledger: Ledger, runtime: Runtime): Promise<Finding> {
  if (hasContractsOf(ledger, runtime)) return sound
  const missing = await missingContractsText(config.data, ledger, runtime)
  if (mayBeEmbedded(config) && (await lacksCustomContracts(config.genesisDocument, ledger, runtime)))
    return { ...sound, isWarning: true, text: `${sound.text}; ${missing}`, remedy: UNLESS_EMBEDDED }
  return problemOf(sound.what, new EtalonError('runtime/contract-missing', missing))
}

const SILENT_PROCESS: Finding = {
  what: 'replica',
  isGood: false,
  text: 'a process is using the data folder but is not responding as this replica: it is either starting or hung',
  remedy:
    'Wait a few seconds. If it still does not respond, check its log, then stop the process and start the replica.',
}

async function found(what: string, text: string, check: () => void | Promise<void>): Promise<Finding> {
  try {
    await check()
    return { what, isGood: true, text }
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    return problemOf(what, error)
  }
}

const problemOf = (what: string, { code, message, remedy }: EtalonError): Finding => ({
  what,
  isGood: false,
  text: `${code}: ${message}`,
  remedy,
})

function selfTestFinding(): Finding {
  const what = 'self-test'
  try {
    const curves = selfTest()
    if (curves.length === 0)
      return { what, isGood: true, text: 'signatures, hashes and receipts match the known answers' }
    const remedy = 'If many instruments use these curves, run an official build of Node.'
    return { what, isGood: true, isWarning: true, text: slowCurvesText(curves), remedy }
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    return problemOf(what, error)
  }
}

async function diskFinding({ data }: NodeConfig, freeBytesMin: number): Promise<Finding> {
  let folder = data
  while (!existsSync(folder)) folder = dirname(folder)
  const what = 'disk'
  try {
    accessSync(folder, constants.W_OK)
  } catch {
    const remedy = 'Give the user that runs the replica write access to it.'
    return { what, isGood: false, text: `${folder} is read-only for this user`, remedy }
  }
  const freeBytes = await diskOf(folder).freeBytes()
  const text = `${Math.floor(freeBytes / MIB)} MiB free for ${data} (${Math.ceil(freeBytesMin / MIB)} MiB needed)`
  return freeBytes >= freeBytesMin
    ? { what, isGood: true, text }
    : { what, isGood: false, text, remedy: 'Free up space or use a larger disk.' }
}

/** Warns about unknown replica ids in `peers`. It is only a warning, because the replica may join later. */
function unknownPeers(config: NodeConfig, views: ViewSchedule): readonly Finding[] {
  const text = unknownPeersText(config, views.peers())
  const remedy = 'Correct the replica id, unless that replica has yet to join.'
  return text === undefined ? [] : [{ what: 'config', isGood: true, isWarning: true, text, remedy }]
}

/** Checks that the replica's ports are free. Only call it while the replica is stopped. */
async function checkPorts({ api, listen }: NodeConfig): Promise<Finding> {
  const ofPeers = listen.map((address) => {
    const [, host = '127.0.0.1', port = 0] = /^(?:\/ip[46]\/([^/]+))?.*\/tcp\/([0-9]+)/.exec(address) ?? []
    return { host, port: Number(port) }
  })
  const ports = [...new Set([api, ...ofPeers].map(({ port }) => port))]
  const taken: number[] = []
  // Check one at a time, because an IPv4 and an IPv6 address may use the same port.
  for (const { host, port } of [api, ...ofPeers])
    if (!taken.includes(port) && (await isTaken(host, port))) taken.push(port)
  if (taken.length === 0) return { what: 'ports', isGood: true, text: `${ports.join(', ')} are free` }
  const text = `another program is using ${taken.join(', ')}`
  return { what: 'ports', isGood: false, text, remedy: 'Stop that program, or change `listen` or `api` in the config.' }
}

function isTaken(host: string, port: number): Promise<boolean> {
  const server = createServer()
  return new Promise((resolve) => {
    server.once('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'EADDRINUSE'))
    server.listen(port, host, () => server.close(() => resolve(false)))
  })
}
