import type { RecoveryLink } from '../../protocol/chain/index.ts'
import { recoveryBytes, recoveryDigest } from '../../protocol/codec/recovery.ts'
import type { Ledger } from '../../protocol/ports.ts'
import type { ProvenRecord, RecoverySignature } from '../../protocol/types/index.ts'
import { quorumOf } from '../../protocol/types/quorum.ts'
import { memberKeyName, organizationName } from '../genesis.ts'
import type { Machine, Running } from '../machine.ts'
import { EPOCH_MS } from '../process.ts'
import type { World } from '../world.ts'

/**
 * `IDLE_MS_MAX` is the maximum time to wait until no vote is in flight. `LOST_MS` is how long the network then stays
 * without a quorum.
 */
const IDLE_MS_MAX = 90_000
const LOST_MS = 5_000

/**
 * Erases so many disks at once that no quorum can vote. The operators then start a new view with a recovery statement
 * (rule T3). One survivor stores the statement, and the others receive it from their peers. The disks are erased while
 * all replicas are idle and caught up, so nothing final is lost and all checks still hold. Does nothing if the replicas
 * do not become idle within `IDLE_MS_MAX`.
 */
export async function loseQuorum(world: World, lost: readonly Machine[]): Promise<void> {
  const { scheduler } = world
  await scheduler.runUntil(scheduler.nowMs + IDLE_MS_MAX, () => isIdle(world.machines))
  const survivor = world.machines.find((machine) => !lost.includes(machine))
  if (!isIdle(world.machines) || survivor?.running === undefined) return
  const { running } = survivor
  for (const machine of lost) {
    world.loseDisk(machine)
    world.start(machine)
  }
  await scheduler.runUntil(scheduler.nowMs + LOST_MS)
  recoverAt(world, survivor, running)
}

/** Signs a recovery statement based on a survivor's ledger tip. The survivor stores the statement and restarts. */
export function recoverAt(world: World, survivor: Machine, running: Running): RecoveryLink {
  const { address } = survivor
  const link = signedRecovery(world, running)
  world.note(address, 'operator', `recovers at height ${link.sealed.header.height}`)
  running.process.run(() => {
    running.ledger.recover(link).then(
      () => {
        world.kill(survivor)
        world.start(survivor)
      },
      (error: unknown) => world.violate('crash', address, String(error)),
    )
  })
  world.count('recoveries')
  return link
}

/**
 * Returns whether all the machines are correct, are voting, have no open instance, and have finalized and written the
 * same height, which must be above 0.
 */
export function isIdle(machines: readonly Machine[]): boolean {
  const heights = new Set<number>()
  for (const { faulty, running } of machines) {
    const status = running?.replica.status()
    if (faulty || status === undefined || status.silent !== undefined || status.openInstances > 0) return false
    heights.add(status.finalized).add(running?.ledger.tip().header.height ?? 0)
  }
  return heights.size === 1 && !heights.has(0)
}

/** Creates the statement as `etalon recovery` does, with new keys, and signs it for a quorum of organizations. */
function signedRecovery({ crypto, machines }: World, { context, ledger }: Running): RecoveryLink {
  const { networkId, views } = context
  const old = views.current.view
  const sealed = ledger.tip()
  const certificate = ledger.certificate(sealed.header.height)
  if (certificate === undefined) throw new Error('the tip of a ledger has no certificate')
  const replicas = old.replicas.map((info) => {
    const keys = machines.find(({ id }) => id === info.id)?.keys
    return { ...info, consensusKey: keys?.forRecovery() ?? info.consensusKey, addresses: [] }
  })
  const unsigned: RecoveryLink = {
    view: { id: old.id + 1, replicas },
    sealed,
    certificate,
    recovery: { reason: 'disks were lost', timeMs: EPOCH_MS, signatures: [] },
  }
  const statement = recoveryBytes(recoveryDigest(crypto.suite.sha256, networkId, unsigned))
  const signers = machines.slice(0, quorumOf(old.replicas.length).votes)
  const signatures = signers.map((signer): RecoverySignature => {
    const { publicKey, sign } = crypto.ed25519(memberKeyName(signer.organization, 'admin'))
    const organization = organizationName(signer.organization)
    const key = provenRecord(ledger, `identity/keys/${publicKey}`)
    const standing = provenRecord(ledger, `identity/organizations/${organization}`)
    return { organization, keyType: 'ed25519', publicKey, key, standing, signature: sign(statement) }
  })
  return { ...unsigned, recovery: { ...unsigned.recovery, signatures } }
}

function provenRecord(ledger: Ledger, key: string): ProvenRecord {
  const { value, proof } = ledger.prove(key)
  if (value === undefined) throw new Error(`the state lacks ${key}`)
  return { value, siblings: proof.siblings }
}
