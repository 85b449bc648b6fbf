import { X509Certificate } from 'node:crypto'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { generateTransportKey, peerIdOf } from '../../src/p2p/keys.ts'
import { certificateOwner, createCertificate } from '../../src/p2p/tls/certificate.ts'

const derOf = (pem: string): Uint8Array => new X509Certificate(pem).raw

describe('a TLS handshake certificate', () => {
  afterEach(() => void vi.useRealTimers())

  it('identifies its owner by the peer id of the transport key that it was created with', async () => {
    const key = await generateTransportKey()
    const { cert } = await createCertificate(key)
    expect((await certificateOwner(derOf(cert))).toString()).toBe(peerIdOf(key))
  })

  it.each([-200, 200])('is accepted even if it was created with a clock that is off by %i years', async (years) => {
    const key = await generateTransportKey()
    vi.useFakeTimers({ now: Date.now() + years * 365 * 24 * 3_600_000, toFake: ['Date'] })
    const { cert } = await createCertificate(key)
    vi.useRealTimers()
    expect((await certificateOwner(derOf(cert))).toString()).toBe(peerIdOf(key))
  })

  it('is refused after a bit flip, tested at every seventh byte', async () => {
    const { cert } = await createCertificate(await generateTransportKey())
    const der = derOf(cert)
    for (let at = 0; at < der.length; at += 7) {
      const changed = Uint8Array.from(der)
      changed[at] = (changed[at] as number) ^ 1
      await expect(certificateOwner(changed), `byte ${at}`).rejects.toThrow()
    }
  })
})
