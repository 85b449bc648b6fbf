import { isLoopback } from '../../platform/loopback.ts'
import type { NodeConfig } from '../config/index.ts'
import type { Finding } from './finding.ts'

/** Warns if the API is reachable from other machines and lets anyone read the ledger. */
export function checkReads({ api }: Pick<NodeConfig, 'api'>): readonly Finding[] {
  const { host, reads, trustedProxies = [] } = api
  if (reads !== 'open' || (isLoopback(host) && trustedProxies.length === 0)) return []
  const where = isLoopback(host) ? 'through its proxy' : `at ${host}`
  const text = `anyone who can reach the API ${where} can read all receipts, events and state, which may include personal data`
  const remedy = 'Set api.reads to "members" in the config, unless the ledger is meant to be public.'
  return [{ what: 'reads', isGood: true, isWarning: true, text, remedy }]
}
