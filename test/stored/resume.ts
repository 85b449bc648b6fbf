import { expect, vi } from 'vitest'
import type { EtalonClient } from '../../src/entries/client.ts'
import { RealNetwork } from '../support/real-network.ts'
import type { Place } from './support.ts'

/** Starts the four replicas, finalizes a transaction, runs a task, and stops them. Returns the height of the transaction. */
export async function resume(
  at: Place,
  folder: string,
  task: (client: EtalonClient, urls: readonly string[]) => Promise<void>,
): Promise<number> {
  vi.stubEnv('ETALON_PASSPHRASE_FILE', at('files/passphrase.txt'))
  const network = await RealNetwork.found(4, { folder: at(folder) })
  let hasFailed = true
  try {
    await network.start()
    const client = network.client()
    const { status, height } = await client.submit('logbook', 'append', {
      category: 'note',
      subject: 'new',
      payload: 'x',
    })
    expect(status).toBe('done')
    for (const node of network.running()) await node.reaches(height)
    await task(client, network.urls())
    hasFailed = false
    return height
  } finally {
    await network.close(hasFailed)
    vi.unstubAllEnvs()
  }
}
