import { toHex } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { createSigner } from '../../src/node/keys/signer.ts'
import { administratorsOf } from '../../src/node/storage/administrators.ts'
import type { RecoveryLink } from '../../src/protocol/chain/index.ts'
import { viewHash } from '../../src/protocol/codec/block.ts'
import { recoveryBytes, recoveryDigest } from '../../src/protocol/codec/recovery.ts'
import type { Ledger } from '../../src/protocol/ports.ts'
import type { FinalityCertificate, RecoverySignature, View } from '../../src/protocol/types/index.ts'
import { testSeed } from './in-process.ts'

const { sha256 } = nativeSuite

export interface RecoveryPlan {
  readonly networkId: Uint8Array
  /** Ledger whose tip is the base of the recovery. */
  readonly ledger: Ledger
  /** The view that the recovery replaces. */
  readonly old: View
  /** Consensus key of each replica of the new view, by id. */
  readonly keys: ReadonlyMap<number, string>
  /** Indexes of the organizations whose admins sign. */
  readonly signers: readonly number[]
  readonly reason?: string
}

/** A recovery of a network of `testGenesis`, with the same content as one made by the commands. */
export async function testRecovery(plan: RecoveryPlan): Promise<RecoveryLink> {
  const { networkId, ledger, old, keys, signers, reason = 'two disks were lost' } = plan
  const sealed = ledger.tip()
  const replicas = old.replicas.flatMap((replica) => {
    const consensusKey = keys.get(replica.id)
    return consensusKey === undefined ? [] : [{ ...replica, consensusKey, addresses: [] }]
  })
  const unsigned: RecoveryLink = {
    view: { id: old.id + 1, replicas },
    sealed,
    certificate: ledger.certificate(sealed.header.height) as FinalityCertificate,
    recovery: { reason, timeMs: 1_800_000_000_000, signatures: [] },
  }
  return await signedRecovery(networkId, ledger, unsigned, signers)
}

/** The same statement with signatures of the admins of the given organizations. */
export async function signedRecovery(
  networkId: Uint8Array,
  ledger: Ledger,
  link: RecoveryLink,
  signers: readonly number[],
): Promise<RecoveryLink> {
  const statement = recoveryBytes(recoveryDigest(sha256, networkId, link))
  const administrators = await administratorsOf(
    ledger,
    signers.map((number) => `org${number}`),
  )
  const signatures = administrators.map(({ name: _, ...administrator }): RecoverySignature => {
    const number = administrator.organization.slice('org'.length)
    return { ...administrator, signature: createSigner(testSeed(`admin ${number}`)).sign(statement) }
  })
  return { ...link, recovery: { ...link.recovery, signatures } }
}

export const hashOfView = (view: View): string => toHex(viewHash(sha256, view))
