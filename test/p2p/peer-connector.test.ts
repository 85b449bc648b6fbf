import { expect, it } from 'vitest'
import { systemClock } from '../../src/node/machine/system-clock.ts'
import { TransportCounters } from '../../src/p2p/counters.ts'
import { DEFAULT_LIMITS, perClass } from '../../src/p2p/limits.ts'
import { PeerConnector } from '../../src/p2p/peer-connector.ts'
import { observerId } from '../../src/protocol/types/observer.ts'
import { silentLogger, until } from './harness.ts'

/** Returns the warnings of a connector whose peer never answers, after some attempts. */
async function warnings(unreachableMsMax: number): Promise<readonly string[]> {
  const warned: string[] = []
  let dials = 0
  const peer = { id: 1, peerId: 'key', addresses: ['/ip4/127.0.0.1/tcp/1'] }
  const connector = new PeerConnector(peer as never, {
    dial: async () => {
      dials += 1
      throw new Error('nobody is there')
    },
    inbound: () => undefined,
    protocols: {} as never,
    limits: { ...DEFAULT_LIMITS, backoffMsMin: 1, backoffMsMax: 1, unreachableMsMax },
    counters: new TransportCounters(),
    logger: { ...silentLogger, warn: (_, text) => warned.push(text) },
    clock: systemClock,
  })
  connector.start()
  await until('some attempts failed', () => dials > 5)
  connector.stop()
  return warned
}

it('the peer connector gives a peer time to start before it warns that the peer is unreachable', async () => {
  expect(await warnings(600_000)).toEqual([])
  expect(await warnings(0)).toEqual(['cannot reach the peer; retrying'])
})

it.each([
  ['an observer', observerId('key'), 1],
  ['a voter', 1, 19],
])('the peer connector limits the size of the send queue for %s', (_, id, mebibytes) => {
  const modules = { limits: DEFAULT_LIMITS, counters: new TransportCounters(), clock: { soon: () => undefined } }
  const { link } = new PeerConnector({ id, peerId: 'key', addresses: [] } as never, modules as never)
  link.open(perClass(() => ({ onDrain: () => undefined })) as never)
  let accepted = 0
  while (link.send('transfer', new Uint8Array(1024 * 1024))) accepted += 1
  expect(accepted).toBe(mebibytes)
})
