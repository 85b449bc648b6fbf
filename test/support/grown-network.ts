import { InProcessNetwork, PATIENT, testReplica, until } from './in-process.ts'

/** Starts a network with one founder, and three more organizations that have no replica yet. */
export async function foundAlone(): Promise<InProcessNetwork> {
  const network = new InProcessNetwork(1, PATIENT, { window: 2 }, 4)
  await network.start(0)
  return network
}

/** Adds three voters, one per view. The genesis then says f = 0, although the network tolerates one liar. */
export async function growToFour(network: InProcessNetwork): Promise<void> {
  for (const id of [1, 2, 3]) {
    const voters = Array.from({ length: id }, (_, voter) => voter)
    await network.start(id)
    await network.changeView([{ kind: 'add', ...testReplica(id) }], voters)
    await until(() => [...voters, id].every((it) => network.get(it).replica.status().view === id), `view ${id}`)
  }
  await network.append(0, 'in the last view')
  await network.settled([0, 1, 2, 3])
}
