import { observerProposal } from '../../src/contracts/governance/observers/records.ts'
import { observerId } from '../../src/protocol/types/observer.ts'
import { InProcessNetwork, PATIENT, testReplica, until } from './in-process.ts'

export const VOTERS = [0, 1, 2, 3]

/** The number under which the voters know the observer of an organization. */
export const numberOf = (organization: number) => observerId(testReplica(organization).peerId)

export function addObserver(id: number) {
  const { organization, peerId } = testReplica(id)
  return observerProposal({ addObserver: { organization, peerId } })
}

export const removeObserver = (id: number) => observerProposal({ removeObserver: { peerId: testReplica(id).peerId } })

/** Returns four voters that have not started, and two further organizations. */
export function observableNetwork() {
  const network = new InProcessNetwork(4, PATIENT, {}, 6)
  Object.assign(network.genesis, { contracts: { governance: '2.5.0' } })
  return network
}

/** Starts four voters, and an admitted observer of organization 4 that has caught up. */
export async function observedNetwork(network = observableNetwork()) {
  await Promise.all(VOTERS.map((id) => network.start(id)))
  await network.changeView([addObserver(4)], VOTERS)
  await network.settled(VOTERS)
  await network.start(4, { observer: {} })
  await isLevel(network, 4)
  return network
}

/** Waits until a replica has written all that replica 0 has finalized, and reports no trouble. */
export async function isLevel(network: InProcessNetwork, id: number) {
  await network.written([0, id])
  const keepsUp = ({ advice, silent } = network.get(id).replica.network()) =>
    advice === undefined && silent.length === 0
  await until(() => keepsUp(), `replica ${id} keeps up`)
}
