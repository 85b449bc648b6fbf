import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { checkLedger, withLedger } from '../../../../src/apps/operations/index.ts'
import { assert } from '../../../../src/base/assert.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { createRuntime } from '../../../../src/contracts/index.ts'
import type { NodeConfig } from '../../../../src/node/config/index.ts'
import { openConfiguredLedger } from '../../../../src/node/storage/index.ts'
import { isRecovery, type RecoveryLink } from '../../../../src/protocol/chain/index.ts'
import type { Ledger } from '../../../../src/protocol/ports.ts'
import { contextOf } from '../../../../src/replica/index.ts'
import { testRecovery } from '../../../support/recovery.ts'
import type { Member } from './member.ts'
import type { World } from './world.ts'

const heightOf = ({ network }: World, { id }: Member): Promise<number> =>
  network.withLedger(id, (ledger) => ledger.tip().header.height)

async function apply(ledger: Ledger, link: RecoveryLink): Promise<void> {
  checkLedger(ledger, link)
  await ledger.recover(link)
}

/**
 * Applies a recovery to an empty data folder as `etalon recovery apply` does, with the config of an embedded replica,
 * which names no contract modules. Returns the recovery that the replica finds there when it starts.
 */
async function throughEmptyFolder({ network }: World, link: RecoveryLink): Promise<RecoveryLink> {
  const { contracts, folder, genesis } = network
  const config = { data: mkdtempSync(join(folder, 'data-')), genesisDocument: genesis, sync: false }
  await withLedger(config as NodeConfig, (ledger) => apply(ledger, link))
  const ledger = await openConfiguredLedger(config, {
    runtime: createRuntime({ contracts, suite: nativeSuite, genesis }),
  })
  const [found] = ledger.recoveries()
  await ledger.close()
  assert(found !== undefined && isRecovery(found), 'the replica must find the recovery that was applied')
  return found
}

/** Returns a recovery that continues from the newest block on any voter's disk. */
async function agree(world: World): Promise<RecoveryLink> {
  const { network, voters } = world
  const heights = await Promise.all(voters.map((member) => heightOf(world, member)))
  const newest = voters[heights.indexOf(Math.max(...heights))] as Member
  return await network.withLedger(newest.id, (ledger) => {
    const { networkId, views } = contextOf(network.genesis, { id: newest.id, organization: '' }, nativeSuite)
    views.load(ledger, ledger.tip().header.height + 1, ledger.recoveries())
    const old = views.current.view
    const keys = new Map(old.replicas.map(({ id }) => [id, network.keys(id).forRecovery()]))
    return testRecovery({ networkId, ledger, old, keys, signers: [...keys.keys()] })
  })
}

/** Follows the guide to the loss of a quorum. All members must be stopped, and run afterwards. */
export async function recover(world: World): Promise<void> {
  const { network } = world
  const link = await agree(world)
  const base = link.sealed.header.height
  world.model.dropAbove(base)
  for (const member of world.members) {
    if ((member.backup?.height ?? 0) > base) member.backup = undefined
    if ((member.database.position?.height ?? 0) > base) member.useDatabase('empty')
    if ((await heightOf(world, member)) > base) member.loseDisk()
    const isEmpty = (await heightOf(world, member)) === 0
    const own = isEmpty ? await network.clock.stoppedFor(throughEmptyFolder(world, link)) : link
    await network.withLedger(member.id, (ledger) => apply(ledger, own))
  }
  await world.startAll()
  await network.until(() => world.height > base, 'the new view has a block')
}
