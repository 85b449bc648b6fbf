import { generateKeyPairSync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { TlsFiles } from '../../src/node/api/tls-certificate.ts'
import { certificate } from './x509.ts'

const DAY_MS = 86_400_000

/** Writes a self-signed certificate for a host name, and its throw-away key. */
export function writeCertificate(folder: string, name: string, validForMs = DAY_MS): TlsFiles {
  const party = { name, keys: generateKeyPairSync('ec', { namedCurve: 'P-256' }) }
  const times = { fromMs: Date.now() - DAY_MS, toMs: Date.now() + validForMs }
  const files = { certificate: join(folder, `${name}.pem`), key: join(folder, `${name}.key`) }
  const made = certificate({ ...party, ...times, serial: 1, hash: 'sha256', extensions: {} }, party)
  writeFileSync(files.certificate, made.toString())
  writeFileSync(files.key, party.keys.privateKey.export({ type: 'pkcs8', format: 'pem' }))
  return files
}
