import os from 'node:os'
import { vi } from 'vitest'

/**
 * Advances the wall clock as if the machine had slept, until the mocks are restored. Running replicas would doubt a
 * plain jump (rule L7).
 */
export function sleepMachine(ms: number): void {
  const offsetMs = Date.now() + ms - performance.now()
  const uptimeMs = os.uptime() * 1_000 + ms - performance.now()
  vi.spyOn(Date, 'now').mockImplementation(() => Math.round(performance.now() + offsetMs))
  vi.spyOn(os, 'uptime').mockImplementation(() => (performance.now() + uptimeMs) / 1_000)
}
