import type { CryptoSuite } from '../../base/crypto/index.ts'
import { SerialQueue } from '../../base/serial-queue.ts'
import { isValidSignature } from '../../protocol/chain/index.ts'
import type { SignatureJob, SignatureVerifier } from '../../protocol/ports.ts'

/** Number of signatures after which a `verify` call yields to the event loop. */
const SLICE = 16

/** Verifies on the event loop. Large batches are split into slices, so that votes can be handled in between. */
export function inlineVerifier(suite: CryptoSuite): SignatureVerifier {
  const queue = new SerialQueue()
  async function run(jobs: readonly SignatureJob[]): Promise<boolean[]> {
    const verdicts: boolean[] = []
    for (let i = 0; i < jobs.length; i += SLICE) {
      if (i > 0) await new Promise<void>((resolve) => setImmediate(resolve))
      for (const job of jobs.slice(i, i + SLICE)) verdicts.push(isValidSignature(suite, job))
    }
    return verdicts
  }
  return {
    verify: (jobs) => queue.run(() => run(jobs)),
    close: async () => undefined,
  }
}
