import { connect } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { TransportCounters } from '../../src/p2p/counters.ts'
import { PeerHosts } from '../../src/p2p/peer-hosts.ts'
import { silentLogger, until } from './harness.ts'
import { Libp2pFabric } from './libp2p-fabric.ts'

function setup(records: Map<string, readonly string[]>) {
  const timers = new Set<() => void>()
  const seen = { addresses: [] as string[] }
  const counters = new TransportCounters()
  const warned: unknown[] = []
  const hosts = new PeerHosts({
    onChange(addresses) {
      seen.addresses = [...addresses]
    },
    resolve: async (name) => (name === 'silent.example' ? new Promise(() => {}) : (records.get(name) ?? [])),
    counters,
    logger: { ...silentLogger, warn: (fields) => warned.push(fields) },
    limits: { dialAddressesMax: 3, resolveIntervalMs: 1 },
    clock: {
      after(_, callback) {
        timers.add(callback)
        return () => void timers.delete(callback)
      },
    },
  })
  /** Lets the interval pass, and returns the addresses. */
  const later = async (): Promise<string[]> => {
    for (const timer of [...timers]) {
      timers.delete(timer)
      timer()
    }
    await setImmediate()
    return seen.addresses
  }
  return { hosts, timers, later, counters, warned }
}

describe('PeerHosts', () => {
  it("follows changes to a host name's DNS records, and keeps the last known addresses while lookups fail", async () => {
    const records = new Map([['a.example', ['192.0.2.1', '2001:DB8:0:0::1']]])
    const { hosts, later } = setup(records)
    hosts.replace([['missing.example'], ['a.example'], ['192.0.2.9']])
    hosts.start()
    expect(await later()).toEqual(['192.0.2.1', '2001:db8::1', '192.0.2.9'])
    records.set('a.example', ['192.0.2.2'])
    expect(await later()).toEqual(['192.0.2.2', '192.0.2.9'])
    records.clear()
    expect(await later()).toEqual(['192.0.2.2', '192.0.2.9'])
    hosts.replace([['192.0.2.9']])
    expect(await later()).toEqual(['192.0.2.9'])
  })

  it("warns once about a host name that fails to resolve and counts each failure, even while another name's lookup hangs", async () => {
    const records = new Map([['a.example', ['192.0.2.1']]])
    const { hosts, later, counters, warned } = setup(records)
    hosts.replace([['silent.example'], ['a.example']])
    hosts.start()
    expect(await later()).toEqual(['192.0.2.1'])
    records.clear()
    await later()
    await later()
    expect(warned).toEqual([{ host: 'a.example', addresses: '192.0.2.1' }])
    expect(counters.snapshot().lookupFailures).toBe(2)
  })

  it('limits the number of addresses per peer', async () => {
    const { hosts, later } = setup(new Map([['a.example', [1, 2, 3, 4].map((n) => `192.0.2.${n}`)]]))
    hosts.start()
    hosts.replace([['192.0.2.9', 'a.example'], ['192.0.2.8']])
    expect(await later()).toEqual(['192.0.2.9', '192.0.2.1', '192.0.2.2', '192.0.2.8'])
  })

  it('leaves no timer behind if it stops during a lookup', async () => {
    const { hosts, timers, later } = setup(new Map())
    hosts.replace([['a.example']])
    hosts.start()
    hosts.stop()
    await later()
    expect(timers.size).toBe(0)
  })
})

it('a transport that refuses all unknown hosts still accepts a connection from a peer that is configured by DNS name', async () => {
  const fabric = new Libp2pFabric('both', { strangersPerSecondMax: 0 })
  onTestFinished(() => fabric.close())
  const [a, b] = [await fabric.open(1), await fabric.open(2)]
  const port = Number(a.info().addresses[0]?.split('/')[4])
  await new Promise((closed) => connect(port, '127.0.0.1').on('error', closed).on('close', closed).resume())
  expect(a.transport.counters()['refused.socketRate']).toBe(1)
  // Nothing listens on port 0, so only a connection that b dials can join the two.
  a.transport.setPeers([{ ...b.info(), addresses: ['/dns4/localhost/tcp/0'] }])
  b.transport.setPeers([a.info()])
  await until('b is connected', () => b.transport.connected().includes(1))
})
