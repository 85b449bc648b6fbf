import type { ProgramOutcome } from '../../src/apps/measuring/browser.ts'
import { provenFile } from '../../src/apps/measuring/browser.ts'
import { nobleSuite } from '../../src/base/crypto/index.ts'
import type { CoreClient } from '../../src/client/client.ts'
import { encodeCanonical } from '../../src/contracts/engine/canonical.ts'
import type { Json } from '../../src/contracts/engine/contract.ts'
import type { ProgramKind, SoftwareRecord } from '../../src/contracts/measuring/model.ts'
import { type Evaluated, findingHash, findingWith, profileOf } from '../../src/contracts/measuring/model.ts'
import type { Digest } from '../../src/protocol/types/index.ts'
import type { ProgramTask } from './program-worker.ts'
import { fetchEngine } from './sandbox.ts'
import { t } from './texts.ts'

/** The highest time limit that a replica can have. */
const PROGRAM_MINUTES_MAX = 10

interface ProgramRun {
  readonly kind: ProgramKind
  readonly rawData: Uint8Array
  readonly inputHash: Digest
  readonly signal: AbortSignal
  /** Looks for a NaN, which takes a second run. */
  readonly diagnose?: boolean
}

/**
 * Computes a finding with the ledger's copy of a program. This module is loaded on demand.
 * @throws Error after a trap or a limit, because neither shows that the recorded result is wrong
 */
export async function evaluateProgram(
  client: CoreClient,
  record: SoftwareRecord,
  { kind, rawData, inputHash, signal, diagnose = false }: ProgramRun,
): Promise<Evaluated & { readonly sawNaN?: boolean | undefined }> {
  const file = await provenFile(client, record.organization, record.codeHash)
  const engine = kind === 'js' ? await fetchEngine() : undefined
  const input = {
    rawData,
    parameters: encodeCanonical(record.parameters as Json),
    surroundings: 'usual',
    diagnose,
  } as const
  const outcome = await runInWorker({ kind, file, profile: profileOf(record), input, engine }, signal)
  if ('failed' in outcome) throw new Error(t('programFailed', { reason: outcome.failed }))
  const { sawNaN } = outcome
  if ('rejected' in outcome) return { problem: outcome.rejected, sawNaN }
  const finding = findingWith(record, inputHash, outcome.result)
  return { finding, hash: findingHash(nobleSuite, finding), sawNaN }
}

/** Each run has its own worker, because only terminating it stops a program that loops. */
function runInWorker(task: ProgramTask, signal: AbortSignal): Promise<ProgramOutcome> {
  signal.throwIfAborted()
  const worker = new Worker(new URL('./program-worker.ts', import.meta.url), { type: 'module' })
  let timer: ReturnType<typeof setTimeout>
  return new Promise<ProgramOutcome>((resolve, reject) => {
    const timeOut = (): void => resolve({ failed: t('programTooSlow', { minutes: PROGRAM_MINUTES_MAX }) })
    timer = setTimeout(timeOut, PROGRAM_MINUTES_MAX * 60_000)
    signal.addEventListener('abort', () => reject(signal.reason))
    worker.onmessage = ({ data }) => resolve(data)
    // The event has no message if the worker's script did not load.
    worker.onerror = ({ message }) => resolve({ failed: message ?? t('workerNotLoaded') })
    worker.postMessage(task)
  }).finally(() => {
    clearTimeout(timer)
    worker.terminate()
  })
}
