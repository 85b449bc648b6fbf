import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { type ConnectionOptions, connect, getCiphers } from 'node:tls'
import { expect, it, onTestFinished } from 'vitest'
import { httpServer, loggingCertificate } from '../../../src/node/api/index.ts'
import { temporaryFolder } from '../../cli/support.ts'
import { newSigner, RSA } from '../../support/signed-dcc.ts'
import { recordingLogger } from './trace/support.ts'

const at = temporaryFolder()
const files = { certificate: at('tls.pem'), key: at('tls.key') }

async function writeCertificate(name: string): Promise<void> {
  // Only an RSA key makes the suites without forward secrecy usable.
  const { certificate, privateKey } = await newSigner(name, { algorithm: RSA })
  writeFileSync(files.certificate, certificate.toString('pem'))
  writeFileSync(files.key, privateKey)
}

it.each([false, true])(
  'HTTPS offers only forward secrecy with authenticated encryption (renewed: %s)',
  async (isRenewed) => {
    await writeCertificate('first')
    const { logger, log } = recordingLogger()
    const server = httpServer(() => undefined, loggingCertificate(files, logger)).listen(0, '127.0.0.1')
    onTestFinished(() => void server.close())
    await once(server, 'listening')
    if (isRenewed) await writeCertificate('second')
    const { port } = server.address() as AddressInfo
    const accepts = (options: ConnectionOptions) =>
      new Promise<boolean>((resolve) => {
        const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false, ...options }, () => {
          socket.destroy()
          resolve(true)
        }).on('error', () => resolve(false))
      })

    expect(await accepts({ minVersion: 'TLSv1.3' })).toBe(true)
    const accepted: string[] = []
    for (const suite of getCiphers().filter((name) => !/^tls_|psk|srp/.test(name)))
      if (await accepts({ ciphers: suite.toUpperCase(), maxVersion: 'TLSv1.2' })) accepted.push(suite)
    expect(accepted).toEqual(Array(3).fill(expect.stringMatching(/^ecdhe-.*(gcm|poly1305)/)))
    expect(log.map(({ message }) => message)).toEqual(isRenewed ? ['reloaded the certificate'] : [])
  },
)
