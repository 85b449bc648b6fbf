import { nobleSuite } from '../../../base/crypto/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import { type Contract, createRuntime, type Warning } from '../../../contracts/index.ts'
import { warningText } from '../../../contracts/taken-names.ts'
import { refuseReplicaIds } from '../../../node/checkup/index.ts'
import { parseGenesis } from '../../../protocol/codec/genesis.ts'
import type { Genesis } from '../../../protocol/types/index.ts'
import type { Say } from '../../reporting/index.ts'
import type { Founder } from './founder.ts'

/** Builds the genesis for these founders. The result does not depend on their order. */
export function assemble(
  founders: readonly Founder[],
  { network, createdMs, parameters }: Pick<Genesis, 'network' | 'createdMs' | 'parameters'>,
): Genesis {
  const organizations = founders
    .map(({ organization: { id, name, roles, members } }) => ({
      id,
      name,
      roles,
      members: members.map(({ name, keyType, publicKey, kind }) => ({ name, keyType, publicKey, kind })),
    }))
    .sort((a, b) => (a.id < b.id ? -1 : 1))
  const replicas = founders
    .flatMap(({ organization, replica }) => {
      if (replica === undefined) return []
      const { id, consensusKey, peerId, addresses } = replica
      return [{ id, organization: organization.id, consensusKey, peerId, addresses }]
    })
    .sort((a, b) => a.id - b.id)
  return { format: 'etalon-genesis-1', network, createdMs, organizations, replicas, parameters }
}

/**
 * Refuses ids that could never be corrected, and runs the checks that a replica would run at its first start.
 * @throws EtalonError `cli/usage`, `init/founders-disagree`
 */
export function checkGenesis(text: string, contracts: readonly Contract[], say: Say): void {
  refuseReplicaIds((JSON.parse(text) as Genesis).replicas)
  try {
    const genesis = parseGenesis(text)
    const onWarning = (warning: Warning): void => say(`warning: ${warningText(warning)}`)
    createRuntime({ contracts, suite: nobleSuite, genesis, onWarning }).genesisState()
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    const remedy =
      'Pass each file once. Each organization and replica needs its own id and keys, and the network needs a replica.'
    throw new EtalonError('init/founders-disagree', error.message, { remedy, cause: error })
  }
}
