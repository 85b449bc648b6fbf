import { describe, expect, it } from 'vitest'
import { TransportCounters } from '../../src/p2p/counters.ts'
import { DEFAULT_LIMITS } from '../../src/p2p/limits.ts'
import { PendingGate, type PendingSocket } from '../../src/p2p/pending-gate.ts'

const LIMITS = {
  ...DEFAULT_LIMITS,
  pendingStrangersMax: 3,
  pendingPerPeerHostMax: 2,
  strangersPerSecondMax: 10,
  strangerHostPerSecondMax: 5,
}

function setup() {
  const counters = new TransportCounters()
  const time = { nowMs: 0 }
  const gate = new PendingGate(LIMITS, counters, () => time.nowMs)
  const cut: PendingSocket[] = []
  const socket = (host: string): PendingSocket => {
    const made: PendingSocket = {
      host,
      abort() {
        cut.push(made)
        gate.closed(made)
      },
    }
    return made
  }
  return {
    gate,
    counters,
    time,
    cut,
    socket,
    count: (name: 'socketRate' | 'pendingSocket' | 'handshake') => counters.snapshot()[`refused.${name}`],
  }
}

describe('PendingGate', () => {
  it('closes the oldest unauthenticated socket to make room for a new one', () => {
    const { gate, cut, socket, count } = setup()
    const sockets = ['a', 'b', 'c', 'd', 'e'].map(socket)
    expect(sockets.map((s) => gate.admit(s))).toEqual([true, true, true, true, true])
    expect(cut).toEqual(sockets.slice(0, 2))
    expect([count('pendingSocket'), count('handshake')]).toEqual([2, 0])
  })

  it("gives each known peer's host its own handshake slots, which unknown hosts cannot take", () => {
    const { gate, cut, socket } = setup()
    gate.setPeerHosts(new Set(['p', 'q']))
    const peers = [socket('p'), socket('p'), socket('q')]
    for (const peer of peers) gate.admit(peer)
    for (let i = 0; i < 5; i++) gate.admit(socket(`s${i}`))
    expect(cut.map(({ host }) => host)).toEqual(['s0', 's1'])
    gate.admit(socket('p'))
    expect(cut.at(-1)).toBe(peers[0])
  })

  it('records no eviction or failed handshake for sockets that authenticate and then close', () => {
    const { gate, cut, socket, count } = setup()
    for (let i = 0; i < 9; i++) {
      const stranger = socket(`s${i}`)
      gate.admit(stranger)
      gate.settled(stranger)
      gate.closed(stranger)
    }
    expect(cut).toEqual([])
    expect(count('handshake')).toBe(0)
  })

  it('frees the slot of a socket that authenticates and stays open', () => {
    const { gate, cut, socket } = setup()
    const sockets = ['a', 'b', 'c', 'd', 'e'].map(socket)
    for (const stranger of sockets.slice(0, 3)) gate.admit(stranger)
    gate.settled(sockets[0])
    gate.admit(sockets[3])
    expect(cut).toEqual([])
    gate.admit(sockets[4])
    expect(cut).toEqual([sockets[1]])
  })

  it('counts sockets that close without authenticating', () => {
    const { gate, socket, count } = setup()
    const stranger = socket('s')
    gate.admit(stranger)
    gate.closed(stranger)
    gate.closed(stranger)
    expect(count('handshake')).toBe(1)
  })

  it('P4: rate-limits handshakes per peer host, and does not reset the limit when the host list is updated', () => {
    const { gate, time, socket } = setup()
    const admitted = (host: string): number => {
      gate.setPeerHosts(new Set(['p', 'q']))
      return Array.from({ length: 300 }, () => gate.admit(socket(host))).filter(Boolean).length
    }
    expect(['p', 'p', 'q'].map(admitted)).toEqual([256, 0, 256])
    time.nowMs = 1_000
    expect(admitted('p')).toBe(8)
  })

  it('rate-limits unknown hosts individually and in total, and exempts peer hosts from those limits', () => {
    const { gate, time, socket, count } = setup()
    const admitted = (host: string, times: number): number =>
      Array.from({ length: times }, () => gate.admit(socket(host))).filter(Boolean).length
    expect(admitted('a', 8)).toBe(5)
    expect(admitted('b', 4)).toBe(4)
    expect(admitted('c', 4)).toBe(1)
    gate.setPeerHosts(new Set(['p']))
    expect(admitted('p', 20)).toBe(20)
    expect(count('socketRate')).toBe(6)
    time.nowMs = 1_000
    expect(admitted('a', 8)).toBe(5)
  })
})
