import { generateKeyPair, privateKeyToProtobuf } from '@libp2p/crypto/keys'
import { describe, expect, it } from 'vitest'
import { backoffMs } from '../../src/p2p/backoff.ts'
import { decodeTransportKey, generateTransportKey, isTransportPeerId, peerIdOf } from '../../src/p2p/keys.ts'
import { DEFAULT_LIMITS } from '../../src/p2p/limits.ts'
import { protocolIds } from '../../src/p2p/protocol-ids.ts'

describe('a transport key', () => {
  it('can be restored from its protobuf form and from its seed', async () => {
    const key = await generateTransportKey()
    const seed = key.raw.slice(0, 32)
    for (const bytes of [privateKeyToProtobuf(key), seed]) {
      const decoded = await decodeTransportKey(bytes)
      expect(decoded.equals(key)).toBe(true)
      expect(peerIdOf(decoded)).toBe(peerIdOf(key))
    }
  })

  it('created from an all-zero seed has the expected libp2p peer id', async () => {
    const key = await decodeTransportKey(new Uint8Array(32))
    expect(peerIdOf(key)).toBe('12D3KooWDpJ7As7BWAwRMfu1VU2WCqNjvq387JEYKDBj4kx6nXTN')
  })

  it('cannot be read from arbitrary bytes or from other key types', async () => {
    const ecdsa = privateKeyToProtobuf(await generateKeyPair('ECDSA'))
    for (const bytes of [new Uint8Array(0), new Uint8Array(31), new Uint8Array(68).fill(0xff), ecdsa]) {
      await expect(decodeTransportKey(bytes)).rejects.toMatchObject({ code: 'p2p/bad-transport-key' })
    }
  })

  it('has a peer id that passes isTransportPeerId, while other strings do not', async () => {
    expect(isTransportPeerId(peerIdOf(await generateTransportKey()))).toBe(true)
    for (const text of ['', 'peer', '12D3KooW', 'QmdfTbBqBPQ7VNxZEYEj14VmRuZBkqFbiwReogJgS1zR1n']) {
      expect(isTransportPeerId(text)).toBe(false)
    }
  })
})

describe('protocol ids', () => {
  it('differ between networks and between traffic classes, and are short plain text', () => {
    const [a, b] = [protocolIds('network-1'), protocolIds('network-2')]
    expect(new Set([...Object.values(a), ...Object.values(b)]).size).toBe(10)
    expect(a.consensus).toMatch(/^\/etalon\/1\/[0-9a-f]{16}\/consensus$/)
  })
})

describe('back-off', () => {
  it('doubles from the shortest to the longest delay, with 50 % jitter', () => {
    const { backoffMsMin, backoffMsMax } = DEFAULT_LIMITS
    expect(backoffMs(DEFAULT_LIMITS, 0, 0)).toBe(backoffMsMin / 2)
    expect(backoffMs(DEFAULT_LIMITS, 1, 0)).toBe(backoffMsMin)
    expect(backoffMs(DEFAULT_LIMITS, 1, 0.5)).toBe(backoffMsMin * 1.5)
    expect(backoffMs(DEFAULT_LIMITS, 1_000, 0.999)).toBeLessThanOrEqual(backoffMsMax)
    expect(backoffMs(DEFAULT_LIMITS, 1_000, 0)).toBe(backoffMsMax / 2)
  })
})
