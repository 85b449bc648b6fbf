import { dirname } from 'node:path'
import { FREE_BYTES_MIN, PRUNE_WAIT_MS, SNAPSHOT_EVERY_BLOCKS } from '../../replica/index.ts'
import { ATTESTATION_DEFAULTS, type AttestationOptions, REQUESTS_PER_SECOND_MAX } from '../api/index.ts'
import { memoryLimitBytes, usableCores, workersWithin } from '../machine/index.ts'
import { type NodeConfig, type NodeConfigFile, PROGRAM_MEMORY_BYTES_MIN } from './config.ts'

/** The defaults that are constants, and do not depend on the machine or on other options. */
export const DEFAULTS = {
  contracts: [],
  checkContracts: false,
  peers: {},
  security: 'both',
  clients: [],
  sync: true,
  pruneWaitMs: PRUNE_WAIT_MS,
  snapshotEveryBlocks: SNAPSHOT_EVERY_BLOCKS,
  diskFreeBytesMin: FREE_BYTES_MIN,
  logLevel: 'info',
} as const satisfies Partial<NodeConfigFile>

/**
 * Returns the default number of workers: one per core, less one for the main thread. It is capped at four, and by the
 * available memory.
 * @param replicas number of replicas that share the cores and the memory
 */
export const verifyWorkersDefault = (replicas = 1, cores = usableCores(), memoryBytes = memoryLimitBytes()): number =>
  Math.max(0, Math.min(4, Math.floor(cores / replicas) - 1, workersWithin(memoryBytes / replicas)))

/**
 * Returns the attestation options with defaults filled in. By default, measuring programs together may use at most half
 * of the memory, because Kubernetes kills the whole container if it exceeds its limit. However, each process is allowed
 * at least `PROGRAM_MEMORY_BYTES_MIN`.
 */
export function attestationOptions(
  given: NodeConfigFile['attestation'],
  memoryBytes = memoryLimitBytes(),
): AttestationOptions {
  const share = Math.floor(memoryBytes / 2 / (given?.processes ?? ATTESTATION_DEFAULTS.processes))
  const memoryBytesMax = Math.max(PROGRAM_MEMORY_BYTES_MIN, Math.min(ATTESTATION_DEFAULTS.memoryBytesMax, share))
  return { ...ATTESTATION_DEFAULTS, memoryBytesMax, ...given }
}

/** Returns the config with defaults filled in. `null` means none, or no limit. */
export function withDefaults({ genesisDocument, ...config }: NodeConfig) {
  const founder = genesisDocument.replicas.find(({ id }) => id === config.replica)
  return {
    ...DEFAULTS,
    organization: founder?.organization ?? null,
    foundingAdminKey: null,
    stateDir: dirname(config.keys),
    firstStartBefore: null,
    verifyWorkers: verifyWorkersDefault(),
    retainBlocks: null,
    tracing: null,
    observer: null,
    ...config,
    attestation: attestationOptions(config.attestation),
    api: {
      tls: null,
      reads: 'members',
      publicInstruments: false,
      origins: [],
      trustedProxies: [],
      accessLog: null,
      requestsPerSecond: REQUESTS_PER_SECOND_MAX,
      ...config.api,
    },
  }
}
