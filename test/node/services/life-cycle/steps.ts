import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { readText } from '../../../../src/contracts/engine/block-state.ts'
import { stateOf } from '../../../../src/contracts/engine/system-contracts.ts'
import { contractVersions, GOVERNANCE } from '../../../../src/contracts/governance/model.ts'
import { codeHashOf } from '../../../../src/contracts/index.ts'
import { testReplica } from '../../../support/in-process.ts'
import { addObserver } from '../../../support/observed-network.ts'
import { backUp, restore } from './backups.ts'
import { type Chunks, chunksOf, damage } from './chunk-files.ts'
import { Member } from './member.ts'
import { LOG, VERSIONS } from './model.ts'
import type { Ending, Kind, Step } from './plan.ts'
import { recover } from './recovery.ts'
import type { World } from './world.ts'

type Action<K extends Kind> = (world: World, step: Step & { readonly kind: K }) => Promise<unknown>

/** Runs an action while the other members write. */
async function underLoad(world: World, member: Member, afterMs: number, action: () => Promise<void>): Promise<void> {
  await Promise.all([world.write(3, member), world.network.clock.pause(afterMs).then(action)])
}

const endAll = (world: World, how: Ending): Promise<unknown> =>
  Promise.all(world.members.map((member) => member.end(how)))

async function vote(world: World, change: object): Promise<void> {
  await world.network.changeView(
    [change],
    world.voters.filter(({ isUp }) => isUp).map(({ id }) => id),
  )
}

const replaceDatabase: Action<'repair' | 'rebuild'> = async (world, { node, database, restartsAfterMs }) => {
  const member = world.member(node)
  const restart = (): Promise<void> => member.end('stop-service').then(() => member.start())
  await world.secureCopies([member])
  await member.end('stop-service')
  member.useDatabase(database)
  await member.start()
  if (restartsAfterMs !== undefined) await world.network.clock.pause(restartsAfterMs).then(restart)
  await world.settle()
  // If the node remembers anything of the old database, the next start shows it.
  await restart()
}

const replaceDisk: Action<'wipe' | 'restore'> = async (world, { kind, node, database }) => {
  const member = world.member(node)
  await world.secureCopies([member])
  await member.end('crash')
  if (kind === 'wipe') member.loseDisk()
  else await restore(world.network, member)
  member.useDatabase(database)
  await underLoad(world, member, 0, () => member.start())
  await world.caughtUp()
  const isKnown = ({ silent, silentUntil } = member.replica.status()) => silent !== 'lost' || silentUntil > 0
  await world.network.until(() => isKnown(), `node ${node} knows how long it abstains`)
  // Leaders would end the abstention with empty blocks, but only once a minute.
  const { silentUntil } = member.replica.status()
  await world.writeUntil(() => world.height > silentUntil, member)
}

const join: Action<'join' | 'observe'> = async (world, { kind, node }) => {
  await world.secureCopies([])
  const member = new Member(world, node)
  member.useDatabase('empty')
  await member.start()
  await vote(world, kind === 'join' ? { kind: 'add', ...testReplica(node) } : addObserver(node))
  world.members.push(member)
  if (kind === 'join') await world.network.until(() => member.replica.hasLane(), `node ${node} votes`)
}

async function upgrade(world: World): Promise<void> {
  const { model } = world
  const current = VERSIONS.findIndex(({ version }) => version === model.versionAt(world.height))
  const next = VERSIONS[current + 1] as (typeof VERSIONS)[number]
  const { version } = next
  await vote(world, { kind: 'contract', contract: LOG, version, code: codeHashOf(next, nativeSuite), from: 0 })
  await world.settle()
  const governance = stateOf((key) => readText(world.member(0).ledger, key), GOVERNANCE)
  const from = contractVersions.get(governance, LOG)?.at(-1)?.from as number
  model.switchVersion(from, version)
  await world.writeUntil(() => world.height > from)
}

/** Ages the blocks so far, and adds what pruning needs above them: a snapshot, and two stable checkpoints. */
async function prune(world: World): Promise<void> {
  const { network, plan } = world
  const { dedupWindowMs, window } = network.genesis.parameters
  // Pruning keeps this many of the old blocks too.
  const margin = 2 * window
  await world.writeUntil(() => world.height > margin + 1)
  const kept = world.height - margin
  network.clock.sleepMachine(dedupWindowMs + 1_000)
  await world.checkpoint()
  await world.checkpoint()
  const pruning = world.members.filter(({ id }) => plan.pruning.includes(id))
  await network.until(() => pruning.every(({ ledger }) => ledger.oldest() >= kept), `blocks below ${kept} are pruned`)
}

const ACTIONS: { readonly [K in Kind]: Action<K> } = {
  write: (world, { count }) => world.write(count),
  async checkpoint(world) {
    await world.checkpoint()
    // No further checkpoint follows, so a diverged service must halt again because of what it saved before.
    for (const member of world.members.filter(({ halt }) => halt !== undefined)) {
      await member.end('stop-node')
      await member.start()
    }
  },
  start: (world, { node }) => underLoad(world, world.member(node), 0, () => world.member(node).start()),
  stop: (world, { node, how, afterMs }) =>
    underLoad(world, world.member(node), afterMs, () => world.member(node).end(how)),
  restart(world, { node, how, afterMs }) {
    const member = world.member(node)
    return underLoad(world, member, afterMs, () => member.end(how).then(() => member.start()))
  },
  async 'restart-all'(world, { how }) {
    await endAll(world, how)
    await world.startAll()
  },
  async diverge(world, { node }) {
    world.member(node).database.edit()
  },
  repair: replaceDatabase,
  rebuild: replaceDatabase,
  wipe: replaceDisk,
  restore: replaceDisk,
  async damage(world, { node, file, how, whileStopped }) {
    const member = world.member(node)
    await world.secureCopies([member])
    while (chunksOf(member) === undefined) await world.checkpoint()
    const chunks = chunksOf(member) as Chunks
    if (whileStopped) await member.end('stop-node')
    member.survivors = damage(member, chunks, file, how)
    await member.start()
  },
  prune,
  async backup(world) {
    await world.secureCopies([])
    for (const member of world.members) member.backup = await backUp(world.network, member)
  },
  async 'restore-all'(world, { database }) {
    await endAll(world, 'crash')
    for (const member of world.members) {
      await restore(world.network, member)
      member.useDatabase(database)
    }
    await recover(world)
  },
  async recover(world, { lost, database }) {
    const members = lost.map((id) => world.member(id))
    await world.secureCopies(members)
    await endAll(world, 'stop-node')
    for (const member of members) {
      member.loseDisk()
      member.useDatabase(database)
    }
    await recover(world)
  },
  join,
  observe: join,
  upgrade,
}

export const KINDS = Object.keys(ACTIONS) as readonly Kind[]

export const takeStep = (world: World, step: Step): Promise<unknown> =>
  (ACTIONS[step.kind] as Action<Kind>)(world, step)
