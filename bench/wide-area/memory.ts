import { totalmem } from 'node:os'
import { READING_BYTES } from '../../src/base/payloads.ts'
import { limitOf } from '../../src/sim/wide-area/figures.ts'
import type { Settings } from '../../src/sim/wide-area/settings.ts'

/** Rough size of a transaction without its payload, and of the record of a call, bytes. */
const OVERHEAD_BYTES = 300

/**
 * Simulated ledgers are in memory, so this rejects an open loop that certainly cannot fit. A closed loop's rate is not
 * known in advance.
 */
export function memoryProblem(settings: Settings): string | undefined {
  const { rate, replicas, content, payloadBytes, warmUpSeconds, seconds } = settings
  const transactionBytes = (content === 'readings' ? READING_BYTES : payloadBytes) + OVERHEAD_BYTES
  const tps = Math.min(rate, limitOf(settings, transactionBytes))
  const bytes = (warmUpSeconds + seconds) * (rate * OVERHEAD_BYTES + tps * transactionBytes * replicas)
  if (bytes <= totalmem()) return undefined
  return `this run would keep about ${Math.round(bytes / 1e9)} GB in memory; lower --seconds, --rate or --replicas`
}
