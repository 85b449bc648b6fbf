/** Logs, counters, traces and the watchdog of contracts. */

export { BlockClock } from './block-times.ts'
export { contractReports } from './contract-reports.ts'
export { ContractWatchdog } from './contract-watchdog.ts'
export { CounterMap } from './counters.ts'
export { LedgerGrowth } from './ledger-growth.ts'
export { type AdjustableLogger, adjustableLogger, createLogger, shieldLogger } from './logger.ts'
export { type MetricFamily, registryOfFamilies } from './metric-families.ts'
export { droppedLines, guardStandardStreams } from './standard-streams.ts'
export { createTracing } from './tracing.ts'
