import { EtalonError } from '../../base/errors.ts'
import { timeText } from '../../base/time-text.ts'
import { TlsCertificate } from '../api/index.ts'
import type { NodeConfig } from '../config/index.ts'
import type { Finding } from './finding.ts'

/** Checks the API's TLS certificate and key, if configured. */
export function checkCertificate({ api }: Pick<NodeConfig, 'api'>): readonly Finding[] {
  if (api.tls === undefined) return []
  const what = 'tls'
  try {
    const expiryMs = new TlsCertificate(api.tls, () => undefined).expirySeconds * 1_000
    const text = `the certificate matches its key, and is valid until ${timeText(expiryMs)}`
    if (expiryMs > Date.now()) return [{ what, isGood: true, text }]
    const remedy = 'Renew it. You do not need to restart the replica.'
    return [{ what, isGood: false, text: `the certificate expired at ${timeText(expiryMs)}`, remedy }]
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    return [{ what, isGood: false, text: `${error.code}: ${error.message}`, remedy: error.remedy }]
  }
}
